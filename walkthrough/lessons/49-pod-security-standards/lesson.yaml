# The format is described in docs/writing-lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven]

setup:
  - kubectl apply -f web.yaml
  - kubectl create secret docker-registry registry --docker-username=shop --docker-password=example

checks:
  - fact: the namespace enforces restricted, and heron has rolled out with pods admitted under it
    sql: |
      SELECT 1 FROM all_objects WHERE key = '/registry/namespaces/default'
        AND json ->> '$.metadata.labels."pod-security.kubernetes.io/enforce"' = 'restricted'
      -- Not regraded:
      -- Admission checks a pod only when it is created.
      AND NOT EXISTS (SELECT * FROM live JOIN kv AS pod USING (id)
        WHERE live.key GLOB '/registry/pods/default/heron-*' AND pod.value ->> '$.metadata.deletionTimestamp' IS NULL
        AND 'restricted' IS NOT (
          SELECT value ->> '$.metadata.labels."pod-security.kubernetes.io/enforce"' FROM kv
          WHERE key = '/registry/namespaces/default' AND mod_revision < pod.create_revision ORDER BY id DESC))
    run: kubectl rollout status deployment/heron --watch=false
    output: successfully
    sees: |
      SELECT coalesce((SELECT 'its pod was created while restricted was not enforced'
        FROM live JOIN kv AS pod USING (id)
        WHERE live.key GLOB '/registry/pods/default/heron-*' AND pod.value ->> '$.metadata.deletionTimestamp' IS NULL
        AND 'restricted' IS NOT (
          SELECT value ->> '$.metadata.labels."pod-security.kubernetes.io/enforce"' FROM kv
          WHERE key = '/registry/namespaces/default' AND mod_revision < pod.create_revision ORDER BY id DESC)),
        'the namespace enforces '
        || coalesce(max(json ->> '$.metadata.labels."pod-security.kubernetes.io/enforce"'), 'nothing'))
      FROM all_objects WHERE key = '/registry/namespaces/default'
    hints:
      - If there is no pod, read the events of the ReplicaSet. If there is one, read its own.
      - Drop all capabilities, add none, and use the default seccomp profile. The image also needs `runAsUser`.

  - fact: its pod has the pull Secret and no token
    sql: |
      SELECT 1 FROM all_objects WHERE key LIKE '/registry/pods/default/%' AND json ->> '$.metadata.labels.app' = 'heron'
        AND json ->> '$.spec.imagePullSecrets[0].name' = 'registry'
        AND coalesce(json ->> '$.spec.volumes', '') NOT LIKE '%serviceAccountToken%'
    sees: |
      SELECT 'pods: ' || coalesce(group_concat(
        printf('%s has the pull Secret %s and %s token', name,
          coalesce(json ->> '$.spec.imagePullSecrets[0].name', '<none>'),
          iif(json ->> '$.spec.volumes' LIKE '%serviceAccountToken%', 'a', 'no')),
        ', '), 'none')
      FROM all_objects WHERE key LIKE '/registry/pods/default/%' AND json ->> '$.metadata.labels.app' = 'heron'
    hints:
      - Set the two fields in the pod template, or use a service account that has them.

solve:
  - |
    kubectl apply -f heron.yaml
    edit heron.yaml Unconfined RuntimeDefault
    edit heron.yaml '{add: [NET_ADMIN]}' '{drop: [ALL]}
                runAsUser: 1000'
    edit heron.yaml 'serviceAccountName: default' 'automountServiceAccountToken: false
          imagePullSecrets: [{name: registry}]'
    kubectl apply -f heron.yaml
  - |
    edit heron.yaml 'seccompProfile: {type: Unconfined}' ''
    edit heron.yaml 'capabilities: {add: [NET_ADMIN]}' ''
    edit heron.yaml default web
    kubectl apply -f heron.yaml
    kubectl patch deployment heron --patch-file hardened.yaml

wrong:
  # The start of the exercise.
  - red:
      - the namespace enforces restricted, and heron has rolled out with pods admitted under it
      - its pod has the pull Secret and no token
  - type: |
      edit heron.yaml Unconfined RuntimeDefault
      edit heron.yaml 'add: [NET_ADMIN]' 'drop: [ALL]'
      edit heron.yaml default web
      kubectl apply -f heron.yaml
    red: the namespace enforces restricted, and heron has rolled out with pods admitted under it
  # The pod runs, but its replacement would be rejected.
  - type: |
      edit heron.yaml 'runAsNonRoot: true' 'runAsUser: 1000'
      edit heron.yaml default web
      kubectl label namespace default pod-security.kubernetes.io/enforce-
      kubectl apply -f heron.yaml
      kubectl label namespace default pod-security.kubernetes.io/enforce=restricted
    red: the namespace enforces restricted, and heron has rolled out with pods admitted under it
  # The pod has the pull Secret, but a token too.
  - type: |
      edit heron.yaml Unconfined RuntimeDefault
      edit heron.yaml '{add: [NET_ADMIN]}' '{drop: [ALL]}
                  runAsUser: 1000'
      edit heron.yaml 'serviceAccountName: default' 'imagePullSecrets: [{name: registry}]'
      kubectl apply -f heron.yaml
    red: its pod has the pull Secret and no token

debrief: >
  A pod passes two checks. Admission reads its spec, and the kubelet later refuses an image that would run as root.
  That is why busybox needs `runAsUser`.

can: You can make a pod meet the restricted standard, and decide which credentials it gets.
