# The format is described in docs/writing-lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven]

setup:
  - kubectl cordon node-2 node-3
  - kubectl apply -f heron.yaml -f batch.yaml
  - kubectl uncordon node-2 node-3
  - kubectl rollout status deployment batch
  - kubectl apply -f urgent.yaml

checks:
  - fact: a budget keeps one pod of heron available
    sql: |
      SELECT 1 FROM all_objects WHERE key LIKE '/registry/poddisruptionbudgets/default/%'
        AND json ->> '$.spec.selector' LIKE '%"heron"%'
        AND json ->> '$.status.expectedPods' > 0 AND json ->> '$.status.desiredHealthy' = 1
    sees: |
      SELECT coalesce(group_concat(printf('the budget %s selects %d pods, and keeps %d', name,
        json ->> '$.status.expectedPods', json ->> '$.status.desiredHealthy'), '; '), 'you have not created one')
      FROM all_objects WHERE key LIKE '/registry/poddisruptionbudgets/default/%' AND name <> 'batch'
    hints:
      - Which label does the pod have, and which does the budget select?

  - fact: node-1 is cordoned and empty
    sql: |
      SELECT 1 FROM nodes WHERE name = 'node-1' AND status LIKE '%SchedulingDisabled%'
        AND NOT EXISTS (SELECT 1 FROM pods WHERE node = 'node-1')
    sees: |
      SELECT 'it is ' || status || ', and has '
        || (SELECT coalesce(group_concat(name, ', '), 'no pods') FROM pods WHERE node = 'node-1')
      FROM nodes WHERE name = 'node-1'
    hints:
      - How many disruptions does `kubectl get pdb` allow? A second replica changes that.
      - A drain needs `--delete-emptydir-data` to evict a pod with an emptyDir.

  - fact: heron always had a ready pod
    sql: |
      SELECT 1 WHERE NOT EXISTS (SELECT 1 FROM kv JOIN kv AS old ON old.id = kv.prev_id
        WHERE kv.key = '/registry/deployments/default/heron'
          AND old.value ->> '$.status.readyReplicas' > 0 AND kv.value ->> '$.status.readyReplicas' IS NULL)
    sees: |
      SELECT 'it had none at revision ' || min(kv.mod_revision) FROM kv JOIN kv AS old ON old.id = kv.prev_id
      WHERE kv.key = '/registry/deployments/default/heron' AND old.value ->> '$.status.readyReplicas' > 0
        AND kv.value ->> '$.status.readyReplicas' IS NULL
    hints:
      - Run `kuberow lesson back`, and start a pod elsewhere before this one stops.

solve:
  - |
    edit budget.yaml example heron
    kubectl apply -f budget.yaml
    kubectl cordon node-1
    kubectl scale deployment heron --replicas=2
    kubectl drain node-1 --delete-emptydir-data
  - |
    kubectl create pdb heron --selector=app=heron --min-available=1
    kubectl cordon node-1
    kubectl rollout restart deployment heron

wrong:
  # The start of the exercise.
  - red:
      - a budget keeps one pod of heron available
      - node-1 is cordoned and empty
  - type: |
      kubectl apply -f budget.yaml
      kubectl cordon node-1
      kubectl rollout restart deployment heron
    red: a budget keeps one pod of heron available
  - type: |
      kubectl create pdb heron --selector=app=heron --min-available=1
      kubectl scale deployment heron --replicas=0
      kubectl scale deployment heron --replicas=1
    red:
      - node-1 is cordoned and empty
      - heron always had a ready pod
  - type: kubectl drain node-1 --delete-emptydir-data
    red:
      - a budget keeps one pod of heron available
      - heron always had a ready pod

debrief: >
  A budget only delays evictions. To stay available, an application also needs a second pod, and a node where it fits.

can: You can decide which pods give way, and move a single replica without an outage.
