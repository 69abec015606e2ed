# The format is described in docs/writing-lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven]

setup:
  - kubectl create deployment web --image=nginx
  - kubectl apply -f heron.yaml

checks:
  - fact: two pods of web are Guaranteed, with 128Mi, and new pods get that limit
    sql: |
      SELECT 1 WHERE 2 <= (SELECT count(*) FROM all_objects
        WHERE key LIKE '/registry/pods/default/%' AND json ->> '$.metadata.labels.app' = 'web'
          AND json ->> '$.status.qosClass' = 'Guaranteed'
          AND json ->> '$.spec.containers[0].resources.limits.memory' IN ('128Mi', '134217728'))
      -- Not regraded:
      AND EXISTS (SELECT * FROM container_specs WHERE key = '/registry/deployments/default/web'
        AND coalesce(json ->> '$.resources.limits.memory', (
          SELECT json ->> '$.spec.limits[0].default.memory' FROM all_objects WHERE resource = 'limitranges'))
          IN ('128Mi', '134217728'))
    sees: |
      SELECT replace(group_concat(DISTINCT printf('%s %s memory limit',
        iif(kind = 'Pod', 'a ' || (json ->> '$.status.qosClass') || ' pod has', 'the template has'),
        coalesce('a ' || (coalesce(json -> '$.spec.template', json) ->> '$.spec.containers[0].resources.limits.memory'),
          'no'))), ',', '; ')
      FROM all_objects WHERE kind IN ('Pod', 'Deployment') AND name GLOB 'web*'
    hints:
      - Which request still differs from its limit in `kubectl describe pods -l app=web`?
      - Set the CPU too. `kubectl set resources` takes `--limits=cpu=200m,memory=128Mi`.

  - fact: the original pod heron has 256Mi
    sql: |
      SELECT 1 FROM all_objects AS pod WHERE key = '/registry/pods/default/heron'
        AND json ->> '$.status.containerStatuses[0].resources.limits.memory' IN ('256Mi', '268435456')
        AND NOT EXISTS (SELECT 1 FROM kv WHERE kv.key = pod.key AND kv.version = 0)
    sees: |
      SELECT iif(min(version) = 0, 'the original pod was deleted', (
        SELECT 'its memory limit is ' || (json ->> '$.status.containerStatuses[0].resources.limits.memory')
        FROM all_objects WHERE key = kv.key))
      FROM kv WHERE key = '/registry/pods/default/heron'
    hints:
      - What is its container's name?
      - Patch it as you did `cache`. If you deleted the pod, run `kuberow lesson back`.

solve:
  - |
    kubectl set resources deployment web --requests=cpu=200m,memory=128Mi --limits=cpu=200m,memory=128Mi
    kubectl patch pod heron --subresource=resize -p 'spec: {containers: [
      {name: store, resources: {limits: {memory: 256Mi}}}]}'
  - |
    edit heron.yaml 64Mi 256Mi
    kubectl patch pod heron --subresource=resize --patch-file heron.yaml
    kubectl set resources deployment web --requests=cpu=200m --limits=memory=134217728

wrong:
  # The start of the exercise.
  - red:
      - two pods of web are Guaranteed, with 128Mi, and new pods get that limit
      - the original pod heron has 256Mi
  - type: |
      edit heron.yaml 64Mi 256Mi
      kubectl patch pod heron --subresource=resize --patch-file heron.yaml
      kubectl set resources deployment web --limits=memory=128Mi
    red: two pods of web are Guaranteed, with 128Mi, and new pods get that limit
  # Replaces the pod.
  - type: |
      kubectl delete pod heron --now
      edit heron.yaml 64Mi 256Mi
      kubectl apply -f heron.yaml
      kubectl set resources deployment web --requests=cpu=200m,memory=128Mi --limits=cpu=200m,memory=128Mi
    red: the original pod heron has 256Mi

debrief: >
  A LimitRange fills in whatever a template leaves out, including the CPU values that decide a pod's class. To learn
  what a container really has, read the pod.

can: You can explain a pod's limits and class, and change a limit without a restart.
