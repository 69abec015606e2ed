# The format is described in docs/lessons.md.
version: 2

names:
  heron-6fb766c8dd-7v6kl: SELECT name FROM pods WHERE name LIKE 'heron-%' LIMIT 1
  heron-6fb766c8dd-5bwgk: SELECT name FROM pods WHERE name LIKE 'heron-%' AND node = 'node-2'
  heron: [heron, ibex]
  otter: [otter, lynx]

# otter reserves 31 of the 32 CPUs of node-1, and node-2 is cordoned, before heron is created.
setup:
  - kubectl cordon node-2 node-3
  - kubectl create deployment otter --image=httpd --replicas=0
  - kubectl set resources deployment otter --requests=cpu=31
  - kubectl scale deployment otter --replicas=1
  - kubectl uncordon node-3
  - kubectl apply -f heron.yaml

checks:
  - fact: a scheduling rule keeps one ready pod of heron in each zone
    sql: |
      SELECT zones FROM (
        SELECT count(DISTINCT zone.value) AS zones, count(*) AS pods
        FROM pods
        JOIN labels AS app ON app.resource = 'pods' AND app.name = pods.name AND app.label = 'app' AND app.value = 'heron'
        JOIN labels AS zone ON zone.resource = 'nodes' AND zone.name = pods.node AND zone.label = 'topology.kubernetes.io/zone'
        WHERE pods.ready = '1/1')
      WHERE zones = 3 AND pods = 3 AND EXISTS (
        SELECT * FROM live JOIN kv USING (id), json_tree(kv.value, '$.spec.template.spec') AS rule
        WHERE live.key = '/registry/deployments/default/heron' AND CASE rule.type WHEN 'object' THEN
          rule.value ->> 'topologyKey' = 'topology.kubernetes.io/zone'
          AND rule.value ->> 'labelSelector' IS NOT NULL AND NOT EXISTS ( -- it must select the pods
            SELECT * FROM (
              SELECT key AS label, 'In' AS operator, json_array(value) AS choices
              FROM json_each(rule.value, '$.labelSelector.matchLabels')
              UNION ALL SELECT value ->> 'key', value ->> 'operator', value -> 'values'
              FROM json_each(rule.value, '$.labelSelector.matchExpressions'))
            WHERE (operator IN ('In', 'Exists')) <> EXISTS (
              SELECT * FROM json_each(kv.value, '$.spec.template.metadata.labels') AS own
              WHERE own.key = label AND (choices IS NULL OR own.value IN (SELECT value FROM json_each(choices)))))
          AND (rule.path LIKE '%podAntiAffinity.required%'
            OR rule.value ->> 'whenUnsatisfiable' = 'DoNotSchedule' AND rule.value ->> 'maxSkew' = 1) END)
    sees: |
      SELECT 'its pods are on ' || group_concat(node, ', ')
        || iif(count(DISTINCT nullif(node, '<none>')) = 3 AND count(*) = 3, ', but no rule about zones enforces that', '')
      FROM (SELECT node FROM pods WHERE name LIKE 'heron-%' ORDER BY node)
    hints:
      - >-
        Add the constraint from the task to `heron.yaml`, next to `containers`, and apply the file. `kubectl
        explain pod.spec.topologySpreadConstraints` lists its fields.
      - If a pod stays Pending, read its events. A rule can't make room on `node-1`, but a smaller CPU request can.

  - fact: otter has 1 of 1 replicas ready
    sql: SELECT name FROM deployments WHERE name = 'otter' AND ready = '1/1'
    sees: SELECT 'its pod has the status ' || status FROM pods WHERE name LIKE 'otter-%'
    hints:
      - Does any node still have 31 unreserved CPUs?
      - Lower its request. See `kubectl set resources --help`.

  - fact: the Deployment otter was never deleted
    sql: |
      SELECT 'kept' WHERE NOT EXISTS (SELECT * FROM history WHERE change = 'deleted' AND object = 'deployments/default/otter')
    sees: |
      SELECT 'it was deleted at revision ' || min(revision) FROM history
      WHERE object = 'deployments/default/otter' AND change = 'deleted'
    hints:
      - Recreating a Deployment loses its other settings. `kuberow lesson back` restores it.

solve:
  - |
    edit heron.yaml 'cpu: 2' 'cpu: 1'
    edit heron.yaml '      containers:' '      topologySpreadConstraints:
          - maxSkew: 1
            topologyKey: topology.kubernetes.io/zone
            whenUnsatisfiable: DoNotSchedule
            labelSelector:
              matchLabels:
                app: heron
          containers:'
    kubectl apply -f heron.yaml
  - |
    kubectl set resources deployment otter --requests=cpu=4
    edit heron.yaml '      containers:' '      affinity:
            podAntiAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
              - topologyKey: topology.kubernetes.io/zone
                labelSelector: {matchLabels: {app: heron}}
          containers:'
    kubectl apply -f heron.yaml

wrong:
  # The start of the exercise.
  - red: a scheduling rule keeps one ready pod of heron in each zone
  # The pods may spread out, but nothing guarantees it.
  - type: |
      kubectl set resources deployment heron --requests=cpu=1
    red: a scheduling rule keeps one ready pod of heron in each zone
  # The rule selects none of the pods.
  - type: |
      edit heron.yaml 'cpu: 2' 'cpu: 1'
      edit heron.yaml '      containers:' '      topologySpreadConstraints:
            - maxSkew: 1
              topologyKey: topology.kubernetes.io/zone
              whenUnsatisfiable: DoNotSchedule
              labelSelector: {matchLabels: {name: heron}}
            containers:'
      kubectl apply -f heron.yaml
    red: a scheduling rule keeps one ready pod of heron in each zone
  # The third pod does not fit on node-1.
  - type: |
      edit heron.yaml '      containers:' '      topologySpreadConstraints:
            - maxSkew: 1
              topologyKey: topology.kubernetes.io/zone
              whenUnsatisfiable: DoNotSchedule
              labelSelector:
                matchLabels:
                  app: heron
            containers:'
      kubectl apply -f heron.yaml
    red: a scheduling rule keeps one ready pod of heron in each zone
  - type: |
      kubectl scale deployment otter --replicas=0
      edit heron.yaml '      containers:' '      topologySpreadConstraints:
            - maxSkew: 1
              topologyKey: topology.kubernetes.io/zone
              whenUnsatisfiable: DoNotSchedule
              labelSelector:
                matchLabels:
                  app: heron
            containers:'
      kubectl apply -f heron.yaml
      kubectl scale deployment otter --replicas=1
    red: otter has 1 of 1 replicas ready
  - type: |
      kubectl delete deployment otter
      edit heron.yaml '      containers:' '      topologySpreadConstraints:
            - maxSkew: 1
              topologyKey: topology.kubernetes.io/zone
              whenUnsatisfiable: DoNotSchedule
              labelSelector:
                matchLabels:
                  app: heron
            containers:'
      kubectl apply -f heron.yaml
      kubectl create deployment otter --image=httpd
    red: the Deployment otter was never deleted
  - type: |
      kubectl delete deployment otter
      kubectl patch deployment heron -p 'spec: {template: {spec: {topologySpreadConstraints: [{maxSkew: 1,
        topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule,
        labelSelector: {matchLabels: {app: heron}}}]}}}'
    red:
      - otter has 1 of 1 replicas ready
      - the Deployment otter was never deleted
  - type: |
      kubectl delete deployment otter
      kubectl create deployment otter --image=httpd
    red:
      - a scheduling rule keeps one ready pod of heron in each zone
      - the Deployment otter was never deleted
  - type: kubectl scale deployment otter --replicas=0
    red:
      - a scheduling rule keeps one ready pod of heron in each zone
      - otter has 1 of 1 replicas ready

debrief: >-
  Spreading pods takes both a rule and room in every zone. No pod moved: changing the template created new ones. Losing
  a zone now costs one replica instead of three.

can: You can now explain why a pod is on its node, and spread replicas across zones.
