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
  - fact: the required node affinity of heron lists ssd and nvme, and no other value
    sql: |
      SELECT 1 WHERE (SELECT count(DISTINCT f.atom) = 2 AND min(f.atom IN ('ssd', 'nvme'))
        FROM all_objects AS d, json_tree(d.json, '$.spec.template.spec.affinity.nodeAffinity') AS f
        WHERE d.key = '/registry/deployments/default/heron' AND f.path LIKE '%required%.values')
    sees: |
      SELECT 'its required values are ' || coalesce(group_concat(f.atom, ', '), 'none')
      FROM all_objects AS d, json_tree(d.json, '$.spec.template.spec.affinity.nodeAffinity') AS f
      WHERE d.key = '/registry/deployments/default/heron' AND f.path LIKE '%required%.values'
    hints:
      - "`In` accepts any item of `values`."

  - fact: heron runs on node-2 and on the tainted node-3, and its template tolerates the taint
    sql: |
      SELECT 1 FROM all_objects WHERE name = 'node-3' AND json ->> '$.spec.taints' LIKE '%"team"%'
        AND 2 = (SELECT count(DISTINCT node) FROM pods
          WHERE name LIKE 'heron-%' AND status = 'Running' AND node <> 'node-1')
      -- Not regraded:
      AND EXISTS (SELECT * FROM pod_tolerations
        WHERE key = '/registry/deployments/default/heron' AND coalesce(taint, 'team') = 'team')
    sees: |
      SELECT printf('it runs on %s; its template tolerates %s; the taint of node-3 is %s',
        coalesce(group_concat(node, ' and '), 'no node'),
        (SELECT coalesce(group_concat(coalesce(taint, 'everything')), 'nothing') FROM pod_tolerations
          WHERE key = '/registry/deployments/default/heron'),
        (SELECT coalesce(group_concat(taint), 'gone') FROM node_taints WHERE key = '/registry/minions/node-3'))
      FROM pods WHERE name LIKE 'heron-%' AND status = 'Running'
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
  # The pod on node-3 could not be replaced.
  - type: |
      kubectl taint node node-3 team-
      edit heron.yaml '[ssd]' '[ssd, nvme]'
      kubectl apply -f heron.yaml
      kubectl taint node node-3 team=data:NoSchedule
    red: heron runs on node-2 and on the tainted node-3, and its template tolerates the taint
  - type: |
      edit heron.yaml '[ssd]' '[ssd, nvme]'
      kubectl apply -f heron.yaml
    red: heron runs on node-2 and on the tainted node-3, and its template tolerates the taint

debrief: >
  A reserved node needs both tools. Its taint keeps other pods away. Your pods need a toleration to be allowed there,
  and affinity to be sent there.

can: You can run a pod on every node, on certain nodes, or apart from its replicas.
