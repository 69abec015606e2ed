-- Rules for pods that have no node.
--
-- view: scheduling_problems

-- node_obstacles: one row per pod that waits for a node and node, with the first reason that rules the node out.
CREATE VIEW node_obstacles AS
SELECT p.namespace, pod,
  n.name AS node, -- the node's name
  coalesce(
    (SELECT CASE t.taint
        WHEN 'node.kubernetes.io/unschedulable' THEN 'is cordoned'
        WHEN 'node.kubernetes.io/not-ready' THEN 'is not ready'
        WHEN 'node.kubernetes.io/unreachable' THEN 'is not ready'
        ELSE printf('has the taint %s%s:%s, which the pod does not tolerate', t.taint, '=' || t.value, t.effect)
      END
      FROM node_taints AS t
      WHERE t.key = n.key AND t.effect <> 'PreferNoSchedule' AND NOT EXISTS (SELECT * FROM pod_tolerations AS own
        WHERE own.key = p.key AND coalesce(own.taint = t.taint, 1) AND coalesce(own.effect = t.effect, 1)
          AND (own.operator <> 'Equal' OR own.value IS t.value))),
    (SELECT printf('lacks the label %s=%s', wanted.key, wanted.value)
      FROM json_each(p.json, '$.spec.nodeSelector') AS wanted
      WHERE NOT EXISTS (SELECT * FROM label AS l WHERE (l.name, l.value, l.key) = (wanted.key, wanted.value, n.key))),
    (SELECT iif(NOT max(term.value GLOB '*"[GL]t"*' OR {{matches n.key; term.value}}),
        'does not match the node affinity: ' || group_concat((
          -- Of each term, the requirements that the node does not meet.
          SELECT group_concat(rtrim(printf('%s %s %s', r.value ->> '$.key', r.value ->> '$.operator',
            r.value -> '$.values')), ' and ')
          FROM json_each(term.value, '$.matchExpressions') AS r
          WHERE NOT ({{matches n.key; json_object('matchExpressions', json_array(json(r.value)))}})), ', or '), NULL)
      FROM json_each(p.json,
        '$.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms') AS term),
    (SELECT printf('has %s of %s free, and the pod requests %s', {{readable r.resource; max(free.value, 0)}},
        r.resource, {{readable r.resource; needed.value}})
      FROM pod_requests AS r, json_each(json_array(r.amount)) AS needed, json_each(json_array(
        coalesce({{amount r.resource; n.json ->> ('$.status.allocatable."' || r.resource || '"')}}, 0)
          - (SELECT coalesce(sum(amount), 0) FROM pod_requests WHERE node = n.name AND resource = r.resource))) AS free
      WHERE r.key = p.key AND needed.value > max(free.value, 0)),
    (SELECT iif(count(*) >= n.json ->> '$.status.allocatable.pods' + 0,
        printf('has reached its limit of %s pods', n.json ->> '$.status.allocatable.pods'), NULL)
      FROM field AS f WHERE f.name = 'spec.nodeName' AND f.value = n.name AND NOT EXISTS (SELECT * FROM field
        WHERE key = f.key AND name = 'status.phase' AND value IN ('Succeeded', 'Failed')))
  ) AS obstacle, -- such as is cordoned; NULL if it is something else, such as affinity to other pods
  p.key
FROM unhealthy_pods AS p CROSS JOIN all_objects AS n
WHERE p.node IS NULL AND n.key GLOB '/registry/minions/*';

-- scheduling_problems: one row per pod that the scheduler has rejected or not seen.
CREATE VIEW scheduling_problems AS
SELECT * FROM problem_columns
-- applies to: unhealthy_pods
-- culprits: limitranges

UNION ALL
-- The scheduler's message counts the nodes for each reason. node_obstacles names them.
SELECT 'unschedulable' AS rule, p.key, 'Pending' AS symptom,
  CASE
    WHEN reasons.value GLOB '*, [0-9]*' THEN 'No node can run the pod: ' || reasons.value || '.'
    WHEN reasons.value GLOB '* were unschedulable' THEN 'Every node is cordoned.'
    WHEN reasons.value GLOB '* taint*' THEN 'Every node has a taint that the pod does not tolerate.'
    WHEN reasons.value GLOB '* affinity/selector' THEN 'No node matches the pod''s nodeSelector and node affinity.'
    WHEN reasons.value GLOB '* Insufficient *'
      THEN printf('No node has as much %s free as the pod requests.', {{rest reasons.value; 'Insufficient '}})
    WHEN reasons.value GLOB '* Too many pods' THEN 'Every node has as many pods as it accepts.'
    ELSE 'No node can run the pod: ' || reasons.value || '.'
  END AS cause,
  -- Each reason has its fields: those of the nodes, of the workload, and of its template.
  json_set((SELECT json_set(json_group_object(iif(s.value GLOB 'node *', '/registry/minions/', workload_key),
        replace(replace(s.value, 'node ', ''), 'TEMPLATE', template)),
      '$.only', 'hostPort ' || replace(replace(reasons.value, ',', ''), ' ports', ''), -- and words such as cpu
      '$.partial', crowded.value, '$.until', {{onset p.key; v_.value GLOB '*"Unschedulable"*'}})
    FROM json_each(json_object(
      'were unschedulable', 'node $.spec.unschedulable',
      'taint', 'node $.spec.taints',
      'taint', 'TEMPLATE.spec.tolerations',
      'affinity/selector', 'TEMPLATE.spec.nodeSelector',
      'node affinity', 'node $.metadata.labels', -- of the pod or of a volume
      'affinity', 'TEMPLATE.spec.affinity',
      'topology spread', 'TEMPLATE.spec.topologySpreadConstraints',
      'Insufficient', 'TEMPLATE.spec.containers',
      'Insufficient', 'TEMPLATE.spec.initContainers',
      'free ports', 'TEMPLATE.spec.containers',
      'ReadWriteOncePod', 'TEMPLATE.spec.volumes',
      'crowded', '$.spec.replicas')) AS s
    WHERE instr(reasons.value || iif(crowded.value, ' crowded', ''), s.key)), '$.resources', reasons.value,
    {{identity 'reasons', (SELECT group_concat(ltrim({{upto r.value; ' {'}}, ' 0123456789'))
      FROM json_each({{split reasons.value}}) AS r)}}) AS suspects,
  'kubectl describe pod ' || pod AS command
FROM unhealthy_pods AS p, json_each(p.json, '$.status.conditions') AS c,
  json_each(json_array(rtrim({{upto {{rest c.value ->> '$.message'; 'available: '}}; '. '}}, '.'))) AS reasons,
  -- Whether the other pods are a part of the cause.
  json_each(json_array(c.value ->> '$.message' GLOB '*No preemption victims*' OR EXISTS (
    SELECT * FROM json_each('["Too many", "free ports", "affinity rules", "topology spread"]') AS words
    WHERE instr(reasons.value, words.value)))) AS crowded
WHERE node IS NULL AND c.value ->> '$.reason' = 'Unschedulable'
  -- claim_problems explains claims. The pod is about to get room if pods make way for it, or a node has just joined.
  AND (reasons.value NOT LIKE '%persistentvolumeclaim%' OR instr(reasons.value, 'ReadWriteOncePod'))
  AND reasons.value NOT LIKE '%volumes to bind%'
  AND p.json ->> '$.status.nominatedNodeName' IS NULL
  AND CASE
    -- A small workload with no terminating pod needs no search of the cluster.
    WHEN (SELECT count(*) < 20 AND NOT max(instr(sibling.json, 'deletionTimestamp'))
      FROM (SELECT pod_key FROM workload_pods WHERE key = workload_key LIMIT 20)
        CROSS JOIN all_objects AS sibling ON sibling.key = pod_key) THEN 1
    ELSE workload_key NOT IN (SELECT workload_key FROM deleting_objects CROSS JOIN pod_workloads USING (key)
      WHERE overdue_seconds < 30)
  END
  AND NOT EXISTS (SELECT * FROM unready_nodes WHERE joining)

UNION ALL
-- The scheduler sets a condition at its first attempt, unless it chooses a node and then waits for a volume there.
SELECT 'not-scheduled' AS rule, key, 'Pending' AS symptom,
  CASE
    WHEN json ->> '$.spec.schedulingGates[0].name' IS NOT NULL THEN printf(
      'The pod is not scheduled until its gate %s is removed.', json ->> '$.spec.schedulingGates[0].name')
    ELSE printf('No scheduler has looked at the pod. The scheduler %s is likely not running, or not authorized.',
      json ->> '$.spec.schedulerName')
  END AS cause,
  json_set(iif(json ->> '$.spec.schedulerName' = 'default-scheduler', '{}',
    json_object(workload_key, template || '.spec.schedulerName')),
    {{identity 'gate', json ->> '$.spec.schedulingGates[0].name',
      'silent', iif(json -> '$.spec.schedulingGates[0]' IS NULL, json ->> '$.spec.schedulerName', NULL)}}) AS suspects,
  'kubectl get pods -n kube-system' AS command
FROM unhealthy_pods AS p
WHERE node IS NULL AND phase = 'Pending' AND json ->> '$.status.conditions' IS NOT NULL = (
    json ->> '$.spec.schedulingGates[0]' IS NOT NULL)
  AND {{waited json ->> '$.metadata.creationTimestamp'}} > 30
  AND NOT EXISTS (SELECT * FROM pod_volumes AS v CROSS JOIN all_objects AS claim
      ON claim.key = printf('/registry/persistentvolumeclaims/%s/%s', p.namespace, v.source)
    WHERE v.key = p.key AND v.type IN ('persistentVolumeClaim', 'ephemeral')
      AND claim.json ->> '$.status.phase' = 'Pending'
      AND claim.json -> '$.metadata.annotations."volume.kubernetes.io/selected-node"' IS NOT NULL)

UNION ALL
SELECT 'missing-node' AS rule, key, 'Pending' AS symptom,
  printf('The pod is assigned to node/%s, which does not exist.', node) AS cause,
  json_set(json_object(workload_key, template || '.spec.nodeName', '/registry/minions/' || node, '$.kind'),
    {{identity 'node', node}}) AS suspects,
  'kubectl get nodes' AS command
FROM unhealthy_pods
WHERE phase = 'Pending' AND node IS NOT NULL
  AND NOT EXISTS (SELECT * FROM live WHERE key = '/registry/minions/' || node) AND {{complete 'Node'; ''}};
