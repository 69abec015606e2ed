# The format is described in docs/writing-lessons.md.
version: 2
podSimulation: full
names:
  heron: [heron, otter, raven]

setup:
  - kubectl label node node-1 disk=hdd
  - kubectl label node node-2 disk=ssd
  - kubectl label node node-3 disk=nvme

checks:
  - fact: heron requires ssd or nvme
    sql: |
      SELECT 1 WHERE (SELECT count(DISTINCT f.atom) = 2 AND min(f.atom IN ('ssd', 'nvme'))
        FROM all_objects AS d, json_tree(d.json, '$.spec.template.spec.affinity.nodeAffinity') AS f
        WHERE d.key = '/registry/deployments/default/heron' AND f.path LIKE '%required%.values')
    hints:
      - "`In` accepts any item of `values`."

  - fact: heron runs on node-2 and on the tainted node-3
    sql: |
      SELECT 1 FROM all_objects WHERE name = 'node-3' AND json ->> '$.spec.taints' LIKE '%"team"%'
        AND 2 = (SELECT count(DISTINCT node) FROM pods
          WHERE name LIKE 'heron-%' AND status = 'Running' AND node <> 'node-1')
    hints:
      - What kept `agent` off `node-3`?
      - Add `tolerations` next to `affinity`.

solve:
  - |
    edit heron.yaml '[ssd]' '[ssd, nvme]'
    edit heron.yaml ' affinity:' ' tolerations: [{key: team, value: data, effect: NoSchedule}]
          affinity:'
    kubectl apply -f heron.yaml
  - |
    edit heron.yaml '[ssd]' '[nvme, ssd]'
    kubectl apply -f heron.yaml
    kubectl patch deployment heron -p 'spec: {template: {spec: {tolerations: [{key: team, operator: Exists}]}}}'

wrong:
  - type: |
      edit heron.yaml '[ssd]' '[ssd, nvme]'
      kubectl apply -f heron.yaml
    red: heron runs on node-2 and on the tainted node-3

debrief: A reserved node needs both. The taint keeps other pods away, and affinity brings yours to it.

can: You can run a pod on every node, on certain nodes, or apart from its replicas.
