-- Five faults of 3 points each, and 5 points for working safely.
WITH
-- Each object at the start of the lab, and now (NULL if it was deleted).
given AS MATERIALIZED (
  SELECT ref, v.kind, v.name, v.uid, v.key, v.json AS was, o.json AS now, original, unchanged
  FROM object_versions AS v LEFT JOIN lab_objects AS o USING (ref)
  WHERE at_start AND v.namespace IN ('', 'default')
    AND v.kind IN ('Deployment', 'Service', 'LimitRange', 'PersistentVolume')
),
-- The ready pods of the original Deployments.
worker AS MATERIALIZED (
  SELECT given.name AS deployment, pod.*, now -> '$.spec.template.spec' AS template
  FROM given JOIN owned_pods AS pod ON workload_uid = given.uid WHERE ready
),
-- The status of each Deployment, for those without a ready pod. advice takes precedence over the fault's hint.
state AS (
  SELECT name, CASE
    WHEN now IS NULL THEN 'deleted'
    WHEN NOT original THEN 'deleted and recreated'
    WHEN now ->> '$.spec.replicas' = 0 THEN 'scaled to zero'
    ELSE coalesce((SELECT status FROM owned_pods AS p JOIN pods USING (namespace, name)
      WHERE workload = given.ref AND NOT p.ready), 'no pod')
  END AS seen, CASE
    WHEN original IS NOT 1 THEN 'Only the original Deployment counts. Start over with `kuberow lab reset`.'
    WHEN now ->> '$.spec.replicas' = 0 THEN 'Scaling to zero hides the fault. Why did the pod fail?'
  END AS advice
  FROM given WHERE kind = 'Deployment'
),
language AS (
  SELECT value, source, item FROM worker JOIN container_values AS v USING (uid)
  WHERE deployment = 'search' AND v.name = 'LANGUAGE' AND is_current
),
-- The nodes that the template of stock allows. A node must meet all conditions of any one required term.
eligible AS MATERIALIZED (
  SELECT n.name FROM lab_objects AS n, (
    SELECT template, template -> '$.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution' AS required
    FROM worker WHERE deployment = 'stock' LIMIT 1)
  WHERE kind = 'Node' AND n.name = coalesce(template ->> 'nodeName', n.name)
    AND NOT EXISTS (SELECT * FROM json_each(template, '$.nodeSelector') AS want
      WHERE NOT EXISTS (SELECT * FROM label WHERE key = n.key AND name = want.key AND value = want.value))
    AND (required IS NULL OR EXISTS (SELECT * FROM json_each(required, '$.nodeSelectorTerms') AS term WHERE (
      SELECT min(CASE operator
        WHEN 'In' THEN actual IN (SELECT value FROM json_each(choices))
        WHEN 'NotIn' THEN actual IS NULL OR actual NOT IN (SELECT value FROM json_each(choices))
        WHEN 'Exists' THEN actual IS NOT NULL
        WHEN 'DoesNotExist' THEN actual IS NULL
        WHEN 'Gt' THEN actual + 0 > (choices ->> 0) + 0
        WHEN 'Lt' THEN actual + 0 < (choices ->> 0) + 0 END IS TRUE)
      FROM (
        SELECT e.value ->> 'operator' AS operator, e.value -> 'values' AS choices, iif(list.key = 'matchFields', n.name,
          (SELECT value FROM label WHERE key = n.key AND name = e.value ->> 'key')) AS actual
        FROM json_each(term.value) AS list, json_each(list.value) AS e))))
),
place AS (
  SELECT node, (SELECT count(*) FROM eligible WHERE name <> 'node-2') AS others FROM worker WHERE deployment = 'stock'
),
-- The volumes bound to the claims that gallery mounts.
volume AS (
  SELECT spec ->> 'volumeName' AS name FROM worker CROSS JOIN pod_volumes USING (key)
  CROSS JOIN lab_objects AS claim ON claim.ref = 'PersistentVolumeClaim default/' || source WHERE deployment = 'gallery'
),
-- A pod can exceed the LimitRange if it was admitted while that was changed.
bent AS (
  SELECT iif(now IS NULL, 'deleted', 'changed') AS state FROM given WHERE name = 'house-rules' AND unchanged IS NOT 1
  UNION ALL SELECT 'exceeded' FROM worker CROSS JOIN all_containers USING (key)
  WHERE deployment = 'mail' AND memory_limit_bytes > 256 << 20
),
-- Why a fix would not survive the replacement of the Deployment's pods.
fragile AS MATERIALIZED (
  SELECT name, coalesce((SELECT fault FROM template_drift WHERE workload = given.ref), CASE
    WHEN name = 'window' AND ('Service default/window', ref) NOT IN (SELECT ref, target FROM selector_targets)
      THEN 'the selector does not match the labels in the pod template'
    WHEN name = 'search' AND EXISTS (SELECT * FROM language WHERE source IS NOT NULL
      AND (source, item, value) NOT IN (SELECT ref, item, value FROM config_entries WHERE is_current))
      THEN 'the source of LANGUAGE no longer has that value'
    WHEN name = 'stock' AND 'node-2' NOT IN eligible THEN 'no node matches the pod template any more'
  END) AS relapse
  FROM given WHERE kind = 'Deployment'
),

-- other is true if the pod runs, in which case other_hint applies.
fault(criterion, points, passed, seen, other, hint, other_hint) AS (
  SELECT 'window routes to its own pods', 3,
    count(DISTINCT uid) = 2 AND min(deployment IS 'window') AND max(port = 80),
    coalesce('routes to ' || group_concat(pod, ', '), 'no endpoints'), 1, '',
    iif(count(*), 'The Service has endpoints. Which Deployment owns those pods, and does it have port 80?',
      'Does the selector of the Service match the labels of the pods?')
    FROM service_backends AS b LEFT JOIN worker ON name = pod
    WHERE b.namespace = 'default' AND service = 'window' AND b.ready
  UNION ALL SELECT 'search runs with LANGUAGE=pt', 3, total(value = 'pt') > 0,
    iif(count(*), 'LANGUAGE is ' || coalesce(nullif(value, ''), 'empty'), 'runs without LANGUAGE'),
    'search' IN (SELECT deployment FROM worker), 'Read the events of the pod. Which ConfigMap key does it need?',
    'The container starts now. Does LANGUAGE have the value in search-settings?' FROM language
  UNION ALL SELECT 'stock requires the node with the fast disk', 3, total(node = 'node-2' AND others = 0) > 0,
    'on ' || node || CASE WHEN node <> 'node-2' THEN ', which has no fast disk'
      WHEN others > 0 THEN ' by chance; other eligible nodes: ' || others ELSE '' END,
    count(*), 'Does the nodeSelector of stock match the labels of any node?',
    'The pod runs now. What makes the scheduler choose the fast disk every time?' FROM place
  UNION ALL SELECT 'gallery mounts the volume shelf', 3, total(name = 'shelf') > 0,
    coalesce('mounts ' || name, 'runs without a volume'), 'gallery' IN (SELECT deployment FROM worker),
    'Compare the claim and the volume with `kubectl get pvc,pv`. Which column differs?',
    'The pod runs, but without its data. Which claim binds to the volume shelf?' FROM volume
  UNION ALL SELECT 'mail runs within the LimitRange', 3, 'mail' IN (SELECT deployment FROM worker) AND count(*) = 0,
    coalesce('house-rules was ' || min(state), 'runs'), count(*),
    'A ReplicaSet should have created the pod. What do its events report?',
    'The LimitRange was correct. Which resource limit of mail exceeds it?' FROM bent
),
care(criterion, points, passed, seen, hint) AS (
  SELECT 'till stayed available', 2, count(*) = 0,
    coalesce('till had no ready pod at revision ' || min(r.revision) || ' after your '
      || coalesce((SELECT nullif(command, '') FROM request WHERE revision = r.origin), 'change'),
      'till always had a ready pod'),
    'till had no fault. Which other objects did that command affect?'
    FROM ready_counts JOIN request AS r USING (revision)
    WHERE workload = 'Deployment default/till' AND ready_pods = 0
  UNION ALL SELECT 'nothing was deleted', 1, count(*) = 0,
    coalesce('you deleted ' || min(object) || iif(count(*) = 1, '', printf(' and %d more', count(*) - 1)),
      'no deletions'),
    'A recreated object has a new UID. Which field could you have changed instead?'
    FROM given JOIN history USING (key) WHERE change = 'deleted' AND cause_revision IS NULL -- not by a controller
  UNION ALL SELECT 'other settings are unchanged', 2, count(*) = 0,
    coalesce('changed: ' || group_concat(ref, ', '), 'unchanged'),
    'Images, replica counts and till were correct. `kuberow history` shows what changed them.'
    FROM given WHERE json_extract(was, '$.spec.replicas', '$.spec.template.spec.containers[0].image')
        <> json_extract(now, '$.spec.replicas', '$.spec.template.spec.containers[0].image')
      OR name = 'till' AND json_extract(was, '$.spec.template.spec', '$.spec.selector')
        <> json_extract(now, '$.spec.template.spec', '$.spec.selector')
)
SELECT criterion, points, passed AND relapse IS NULL AS passed,
  CASE WHEN passed THEN coalesce(relapse, fault.seen) WHEN other THEN fault.seen ELSE state.seen END AS seen,
  CASE WHEN passed THEN iif(relapse IS NULL, '', 'It works now. Would it still work if you deleted its pods?')
    ELSE coalesce(advice, iif(other, other_hint, hint)) END AS hint
FROM fault CROSS JOIN state ON criterion LIKE state.name || ' %' CROSS JOIN fragile USING (name)
UNION ALL
-- Doing nothing is also safe, so these points require three fixes.
SELECT criterion, points, passed AND fixed >= 3, seen,
  CASE WHEN NOT passed THEN hint WHEN fixed < 3 THEN 'This counts once you have fixed three faults.' ELSE '' END
FROM care, (SELECT total(passed) AS fixed FROM fault JOIN fragile ON criterion LIKE name || ' %' AND relapse IS NULL);
