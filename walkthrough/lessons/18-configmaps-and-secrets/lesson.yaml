# The format is described in docs/lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven, ibex]
  marigold: [marigold, foxglove, larkspur]

setup:
  - kubectl create configmap heron --from-literal=REGION=eu-north
  - kubectl create secret generic heron --from-literal=PASSWORD=marigold
  - kubectl apply -f web.yaml -f heron.yaml

checks:
  - fact: the pod of heron is ready
    sql: |
      SELECT 1 FROM live JOIN kv USING (id) WHERE live.key = '/registry/deployments/default/heron'
        AND json_extract(value, '$.status.readyReplicas') = json_extract(value, '$.status.replicas')
    sees: SELECT name || ' is in ' || status FROM pods WHERE name LIKE 'heron-%' AND status <> 'Running'
    hints:
      - What do the events in `kubectl describe pod -l app=heron` say is missing?
      - Keys are case-sensitive. `kubectl describe configmap/heron secret/heron` lists them.

  # The queries accept a reference in env or envFrom, and reject a copy of the value.
  - fact: the pod gets REGION from the ConfigMap, and the Deployment has no copy
    sql: |
      SELECT 1 FROM live JOIN kv USING (id), json_tree(kv.value, '$.spec') AS ref
      WHERE live.key = '/registry/deployments/default/heron'
        AND ref.fullkey LIKE '%.configMap%Ref.name' AND ref.atom = 'heron'
        AND json_extract(kv.value, '$.spec') NOT LIKE '%eu-north%'
    run: kubectl exec deployment/heron -- printenv REGION
    output: (?m)^eu-north$
    sees: |
      SELECT 'its source is ' || coalesce(group_concat(
        coalesce('the ' || source || ' ' || source_name, 'a value in the manifest'),
        ', '), 'missing')
      FROM container_env WHERE key = '/registry/deployments/default/heron' AND variable IN ('REGION', '*')
    hints:
      - What does `printenv REGION` print in the container, and where does the manifest get that value?
      - Refer to a key that the ConfigMap has. An optional reference to a missing key leaves the variable unset.

  - fact: the pod gets PASSWORD from the Secret, and the Deployment has no copy
    sql: |
      SELECT 1 FROM live JOIN kv USING (id), json_tree(kv.value, '$.spec') AS ref
      WHERE live.key = '/registry/deployments/default/heron'
        AND ref.fullkey LIKE '%.secret%Ref.name' AND ref.atom = 'heron'
        AND json_extract(kv.value, '$.spec') NOT LIKE '%marigold%'
    run: kubectl exec deployment/heron -- printenv PASSWORD
    output: (?m)^marigold$
    sees: |
      SELECT 'its source is ' || coalesce(group_concat(
        coalesce('the ' || source || ' ' || source_name, 'a value in the manifest'),
        ', '), 'missing')
      FROM container_env WHERE key = '/registry/deployments/default/heron' AND variable IN ('PASSWORD', '*')
    hints:
      - The manifest refers to a ConfigMap for `REGION`. What would the same reference to a Secret look like?
      - See `kubectl explain pod.spec.containers.env.valueFrom`. `kubectl describe secret heron` shows the key.

solution: >
  The ConfigMap's key is in capitals. A `secretKeyRef` replaces the password.

solve:
  - |
    edit heron.yaml 'key: region' 'key: REGION'
    edit heron.yaml '              value: changeme' '              valueFrom:
                    secretKeyRef: {name: heron, key: PASSWORD}'
    kubectl apply -f heron.yaml
  - |
    kubectl patch deployment heron -p '{"spec":{"template":{"spec":{"containers":[{"name":"app","env":null,
      "envFrom":[{"configMapRef":{"name":"heron"}},{"secretRef":{"name":"heron"}}]}]}}}}'

wrong:
  # The start of the exercise.
  - red:
      - the pod of heron is ready
      - the pod gets REGION from the ConfigMap, and the Deployment has no copy
      - the pod gets PASSWORD from the Secret, and the Deployment has no copy
  - type: |
      edit heron.yaml 'key: region' 'key: REGION'
      edit heron.yaml changeme marigold
      kubectl apply -f heron.yaml
    red: the pod gets PASSWORD from the Secret, and the Deployment has no copy
  - type: |
      edit heron.yaml 'key: region' 'key: region, optional: true'
      edit heron.yaml 'value: changeme' 'valueFrom: {secretKeyRef: {name: heron, key: PASSWORD}}'
      kubectl apply -f heron.yaml
    red: the pod gets REGION from the ConfigMap, and the Deployment has no copy
  - type: kubectl set env deployment heron REGION=eu-north
    red:
      - the pod gets REGION from the ConfigMap, and the Deployment has no copy
      - the pod gets PASSWORD from the Secret, and the Deployment has no copy
  # The pod runs, but its probe fails.
  - type: |
      edit heron.yaml 'key: region' 'key: REGION'
      edit heron.yaml 'image: nginx' 'image: nginx
                readinessProbe: {tcpSocket: {port: 81}}'
      kubectl apply -f heron.yaml
    red:
      - the pod of heron is ready
      - the pod gets PASSWORD from the Secret, and the Deployment has no copy
  - type: |
      kubectl patch deployment heron -p 'spec: {template: {spec: {containers: [{name: app, env: null,
        envFrom: [{secretRef: {name: heron}}], readinessProbe: {tcpSocket: {port: 81}}}]}}}'
    red:
      - the pod of heron is ready
      - the pod gets REGION from the ConfigMap, and the Deployment has no copy

debrief: >
  A manifest should hold references to settings, not their values. The old password is still in the old ReplicaSet, so
  a leaked password must be changed, not just moved.

can: You can configure a container with ConfigMaps and Secrets, and predict when it sees a change.
