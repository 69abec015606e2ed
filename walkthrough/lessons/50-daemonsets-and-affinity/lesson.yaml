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
  - fact: the node affinity of heron requires a disk of ssd or nvme, accepts both, and lists no other value
    sql: |
      SELECT 1 WHERE (SELECT count(DISTINCT f.atom) = 2 AND min(f.atom IN ('ssd', 'nvme'))
        FROM all_objects AS d, json_tree(d.json, '$.spec.template.spec.affinity.nodeAffinity') AS f
        WHERE d.key = '/registry/deployments/default/heron' AND f.path LIKE '%required%.values')
      -- Not regraded:
      -- A node must match all expressions of any one term.
      AND (WITH accepts AS (
          SELECT disk.value AS disk FROM all_objects AS d, json_each('["ssd", "nvme", "another", null]') AS disk,
            json_each(d.json, '$.spec.template.spec.affinity.nodeAffinity'
              || '.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms') AS term
          WHERE d.key = '/registry/deployments/default/heron' AND term.value <> '{}' AND NOT EXISTS (
            SELECT * FROM json_each(term.value, '$.matchExpressions') AS e
            WHERE e.value ->> 'key' = 'disk' AND (e.value ->> 'operator' IN ('In', 'Exists')) <> (
              disk.value NOT NULL AND (e.value ->> 'operator' LIKE '%Exist%'
                OR disk.value IN (SELECT v.value FROM json_each(e.value, '$.values') AS v)))))
        SELECT count(DISTINCT disk) = 2 AND min(coalesce(disk, '') IN ('ssd', 'nvme')) FROM accepts)
    sees: |
      SELECT 'it requires ' || coalesce(group_concat(
        printf('%s %s %s', f.value ->> 'key', f.value ->> 'operator', f.value ->> 'values'), ', '), 'nothing')
      FROM all_objects AS d, json_tree(d.json, '$.spec.template.spec.affinity.nodeAffinity') AS f
      WHERE d.key = '/registry/deployments/default/heron' AND f.path LIKE '%required%.matchExpressions'
    hints:
      - "`In` accepts any item of `values`."

  - fact: heron runs on node-2 and on the tainted node-3, and its template tolerates the taint
    sql: |
      SELECT 1 FROM all_objects WHERE name = 'node-3' AND json ->> '$.spec.taints' LIKE '%"team"%'
        AND 2 = (SELECT count(DISTINCT node) FROM pods
          WHERE name LIKE 'heron-%' AND status = 'Running' AND node <> 'node-1')
      -- Not regraded:
      AND EXISTS (SELECT * FROM pod_tolerations AS t, node_taints AS n
        WHERE t.key = '/registry/deployments/default/heron' AND n.key = '/registry/minions/node-3'
          AND n.taint = 'team' AND coalesce(t.taint, 'team') = 'team'
          AND (t.operator = 'Exists' OR t.value IS n.value) AND coalesce(t.effect, n.effect) = n.effect)
    sees: |
      SELECT printf('it runs on %s; its template tolerates %s; the taint of node-3 is %s',
        coalesce(group_concat(node, ' and '), 'no node'),
        (SELECT coalesce(group_concat(
          coalesce(taint, 'everything') || coalesce('=' || value, '') || coalesce(':' || effect, '')), 'nothing')
          FROM pod_tolerations WHERE key = '/registry/deployments/default/heron'),
        (SELECT coalesce(group_concat(taint || coalesce('=' || value, '') || ':' || effect), 'gone')
          FROM node_taints WHERE key = '/registry/minions/node-3'))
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
  # It is enough for a node to match one of the terms.
  - |
    edit heron.yaml '[ssd]}]' '[ssd]}]
                  - matchExpressions: [{key: disk, operator: In, values: [nvme]}]'
    edit heron.yaml ' affinity:' ' tolerations: [{operator: Exists}]
          affinity:'
    kubectl apply -f heron.yaml

wrong:
  # The start of the exercise.
  - red:
      - the node affinity of heron requires a disk of ssd or nvme, accepts both, and lists no other value
      - heron runs on node-2 and on the tainted node-3, and its template tolerates the taint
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
  - type: |
      edit heron.yaml '[ssd]' '[ssd, nvme, tape]'
      edit heron.yaml ' affinity:' ' tolerations: [{key: team, operator: Exists}]
            affinity:'
      kubectl apply -f heron.yaml
    red: the node affinity of heron requires a disk of ssd or nvme, accepts both, and lists no other value
  # The toleration is for another team.
  - type: |
      kubectl taint node node-3 team-
      edit heron.yaml '[ssd]' '[ssd, nvme]'
      edit heron.yaml ' affinity:' ' tolerations: [{key: team, value: web}]
            affinity:'
      kubectl apply -f heron.yaml
      kubectl taint node node-3 team=data:NoSchedule
    red: heron runs on node-2 and on the tainted node-3, and its template tolerates the taint
  # Avoids the fast disks.
  - type: |
      edit heron.yaml 'In, values: [ssd]' 'NotIn, values: [ssd, nvme]'
      kubectl apply -f heron.yaml
    red:
      - the node affinity of heron requires a disk of ssd or nvme, accepts both, and lists no other value
      - heron runs on node-2 and on the tainted node-3, and its template tolerates the taint
  # The second term accepts any disk. Only the cordon keeps the pods off node-1.
  - type: |
      kubectl cordon node-1
      edit heron.yaml '[ssd]}]' '[ssd, nvme]}]
                    - matchExpressions: [{key: disk, operator: Exists}]'
      edit heron.yaml ' affinity:' ' tolerations: [{key: team, operator: Exists}]
            affinity:'
      kubectl apply -f heron.yaml
    red: the node affinity of heron requires a disk of ssd or nvme, accepts both, and lists no other value

debrief: >
  A reserved node needs both tools. Its taint keeps other pods away. Your pods need a toleration to be allowed there,
  and affinity to be sent there.

can: You can run a pod on every node, on certain nodes, or apart from its replicas.
