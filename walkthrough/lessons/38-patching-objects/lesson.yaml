# The format is described in docs/writing-lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven]

setup:
  - kubectl create configmap shop --from-literal=opens=8 --from-literal=closes=18
  - kubectl label node node-2 disk=fast
  - kubectl create deployment web --image=nginx
  - kubectl create namespace market
  - kubectl apply -f heron.yaml

checks:
  - fact: the claim is bound to archive
    sql: SELECT 1 FROM persistentvolumeclaims WHERE name = 'heron' AND status = 'Bound' AND volume = 'archive'
    sees: |
      SELECT 'it is ' || coalesce(group_concat(
        status || ', and asks for the class ' || storageclass,
        ', '), 'missing')
      FROM persistentvolumeclaims WHERE name = 'heron'
    hints:
      - Which classes does `kubectl get pv,pvc -n market` show?
      - Patch `spec.storageClassName` of the volume.

  - fact: the Deployment sets its container's memory limit to 128Mi
    sql: |
      SELECT 1 FROM all_objects WHERE key = '/registry/deployments/market/heron'
        AND json ->> '$.spec.template.spec.containers[0].resources.limits.memory' IN ('128Mi', '134217728')
    sees: |
      SELECT 'its memory limit is '
        || coalesce(max(json ->> '$.spec.template.spec.containers[0].resources.limits.memory'), 'not set')
      FROM all_objects WHERE key = '/registry/deployments/market/heron'
    hints:
      - Give `kubectl set resources` the Deployment, and `--limits=memory=128Mi`.

  - fact: the Service leads to the pod, and would select a replacement
    sql: |
      -- Not regraded:
      SELECT 1
      FROM all_objects AS s, (SELECT name, json -> '$.spec.template.metadata.labels' AS labels FROM all_objects
        WHERE key = '/registry/deployments/market/heron') AS d
      WHERE s.key = '/registry/services/specs/market/heron'
        AND json_patch(labels, s.json -> '$.spec.selector') = labels
    run: kuberow trace -n market deploy/heron heron:80
    sees: |
      SELECT printf('the Service selects %s, and new pods of heron get %s',
        coalesce(group_concat(l.key || '=' || l.value, ',') FILTER (WHERE kind = 'Service'), 'nothing'),
        coalesce(group_concat(l.key || '=' || l.value, ',') FILTER (WHERE kind = 'Deployment'), 'nothing'))
      FROM all_objects AS o,
        json_each(o.json, iif(kind = 'Service', '$.spec.selector', '$.spec.template.metadata.labels')) AS l
      WHERE o.key IN ('/registry/services/specs/market/heron', '/registry/deployments/market/heron')
    hints:
      - Compare the Service's selector with the pod's labels.
      - A patch that leaves a key out keeps it. Which value removes it?

solve:
  - |
    kubectl patch pv archive -p 'spec: {storageClassName: cold}'
    kubectl set resources -n market deployment heron --limits=memory=128Mi
    kubectl patch -n market service heron -p 'spec: {selector: {tier: null}}'
  - |
    edit heron.yaml slow cold
    edit heron.yaml ', tier: old' ''
    kubectl apply -f heron.yaml
    kubectl set resources -n market deployment heron --limits=memory=128Mi

wrong:
  # The start of the exercise.
  - red:
      - the claim is bound to archive
      - the Deployment sets its container's memory limit to 128Mi
      - the Service leads to the pod, and would select a replacement
  - type: |
      kubectl patch pv archive -p 'spec: {storageClassName: cold}'
      kubectl set resources -n market deployment heron --limits=memory=128Mi
      kubectl label -n market pods --all tier=old
    red: the Service leads to the pod, and would select a replacement
  - type: |
      kubectl patch pv archive -p 'spec: {storageClassName: cold}'
      kubectl set resources -n market deployment heron --limits=memory=128Mi
      kubectl patch -n market service heron -p 'spec: {selector: {app: heron}}'
    red: the Service leads to the pod, and would select a replacement
  - type: |
      kubectl patch pv archive -p 'spec: {storageClassName: cold}'
    red:
      - the Deployment sets its container's memory limit to 128Mi
      - the Service leads to the pod, and would select a replacement
  - type: kubectl set resources -n market deployment heron --limits=memory=128Mi
    red:
      - the claim is bound to archive
      - the Service leads to the pod, and would select a replacement
  # The pod starts without its claim.
  - type: |
      kubectl patch -n market deployment heron -p 'spec: {template: {spec: {volumes: null,
        containers: [{name: app, volumeMounts: null}]}}}'
      kubectl patch -n market service heron -p 'spec: {selector: {tier: null}}'
    red:
      - the claim is bound to archive
      - the Deployment sets its container's memory limit to 128Mi

debrief: >
  A patch keeps whatever it doesn't mention, even in a selector. To remove a key such as `tier`, set it to `null`.

can: You can set or remove any field with one command.
