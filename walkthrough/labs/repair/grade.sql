-- Five faults of 3 points each, and 5 points for working safely.
WITH RECURSIVE
-- Each object at the start of the lab, and now (NULL if it was deleted).
thing AS (
  SELECT was.key, was.value AS was, now.value AS now
  FROM lab JOIN kv AS was ON was.mod_revision <= lab.revision AND was.version > 0
  LEFT JOIN live ON live.key = was.key LEFT JOIN kv AS now ON now.id = live.id
  WHERE (was.key LIKE '/registry/deployments/default/%' OR was.key LIKE '/registry/services/specs/default/%'
      OR was.key LIKE '/registry/limitranges/default/%' OR was.key LIKE '/registry/persistentvolumes/%')
    AND NOT EXISTS (SELECT * FROM kv AS later WHERE later.key = was.key
      AND later.mod_revision > was.mod_revision AND later.mod_revision <= lab.revision)
),

-- Ready pods of the original Deployments, found by owner UID because names and labels are easy to imitate.
worker AS (
  SELECT boss.name AS deployment, pod.uid, kv.value, json_extract(thing.now, '$.spec.template.spec') AS template
  FROM live AS pod JOIN kv ON kv.id = pod.id
    JOIN owner AS o1 ON o1.key = pod.key JOIN live AS rs ON rs.uid = o1.uid
    JOIN owner AS o2 ON o2.key = rs.key JOIN live AS boss ON boss.uid = o2.uid
    JOIN thing ON thing.key = boss.key AND json_extract(was, '$.metadata.uid') = boss.uid
  WHERE pod.resource = 'pods' AND json_extract(kv.value, '$.metadata.deletionTimestamp') IS NULL AND EXISTS (
    SELECT * FROM json_each(kv.value, '$.status.conditions') AS c WHERE json_extract(c.value, '$.type') = 'Ready' AND json_extract(c.value, '$.status') = 'True')
),

-- The status of each Deployment, for those without a ready pod. advice takes precedence over the fault's hint.
state AS (
  SELECT name, CASE
    WHEN now IS NULL THEN 'deleted'
    WHEN json_extract(was, '$.metadata.uid') <> json_extract(now, '$.metadata.uid') THEN 'deleted and recreated'
    WHEN json_extract(now, '$.spec.replicas') = 0 THEN 'scaled to zero'
    ELSE coalesce((SELECT status FROM pods WHERE namespace = 'default' AND pods.name LIKE d.name || '-%' AND ready <> '1/1'), 'no pod')
  END AS seen, CASE
    WHEN json_extract(was, '$.metadata.uid') IS NOT json_extract(now, '$.metadata.uid') THEN 'Only the original Deployment counts. Start over with `kuberow lab reset`.'
    WHEN json_extract(now, '$.spec.replicas') = 0 THEN 'Scaling to zero hides the fault. Why did the pod fail?'
  END AS advice
  FROM (SELECT *, replace(key, '/registry/deployments/default/', '') AS name FROM thing WHERE key LIKE '/registry/deployments/%') AS d
),

-- The ready endpoints of each Service.
endpoint AS (
  SELECT label.value AS service, json_extract(e.value, '$.targetRef.uid') AS uid, json_extract(e.value, '$.targetRef.name') AS pod
  FROM label JOIN live ON live.key = label.key JOIN kv ON kv.id = live.id, json_each(kv.value, '$.endpoints') AS e
  WHERE label.name = 'kubernetes.io/service-name' AND json_extract(e.value, '$.conditions.ready')
),

-- The value of LANGUAGE, set directly or from a ConfigMap.
language AS (
  SELECT coalesce(json_extract(env.value, '$.value'), (
    SELECT data.value FROM live JOIN kv ON kv.id = live.id, json_each(kv.value, '$.data') AS data
    WHERE live.key = '/registry/configmaps/default/' || json_extract(env.value, '$.valueFrom.configMapKeyRef.name')
      AND data.key = json_extract(env.value, '$.valueFrom.configMapKeyRef.key'))) AS value
  FROM worker, json_each(worker.value, '$.spec.containers[0].env') AS env
  WHERE deployment = 'search' AND json_extract(env.value, '$.name') = 'LANGUAGE'
),

-- The node that runs stock, and how many other nodes match its nodeSelector.
place AS (
  SELECT json_extract(worker.value, '$.spec.nodeName') AS node, (
    SELECT count(*) FROM live AS n WHERE n.resource = 'nodes' AND n.name <> 'node-2'
      AND json_extract(template, '$.affinity') IS NULL AND json_extract(template, '$.nodeName') IS NULL
      AND NOT EXISTS (SELECT * FROM json_each(template, '$.nodeSelector') AS want
        WHERE NOT EXISTS (SELECT * FROM label WHERE key = n.key AND name = want.key AND value = want.value))) AS others
  FROM worker WHERE deployment = 'stock'
),

-- The volumes bound to the claims that gallery mounts.
volume AS (
  SELECT json_extract(kv.value, '$.spec.volumeName') AS name
  FROM worker, json_each(worker.value, '$.spec.volumes') AS v
    JOIN live ON live.key = '/registry/persistentvolumeclaims/default/' || json_extract(v.value, '$.persistentVolumeClaim.claimName')
    JOIN kv ON kv.id = live.id
  WHERE deployment = 'gallery'
),

-- The LimitRange, if it was changed or deleted.
bent AS (
  SELECT CASE WHEN now IS NULL THEN 'deleted' ELSE 'changed' END AS state FROM thing
  WHERE key LIKE '%/house-rules' AND json_extract(was, '$.spec') IS NOT json_extract(now, '$.spec')
),

-- other is true if the pod runs, in which case other_hint applies.
fault(criterion, points, passed, seen, other, hint, other_hint) AS (
  SELECT 'window routes to its own pods', 3,
    (SELECT count(*) FROM endpoint WHERE service = 'window') = 2 AND NOT EXISTS (
      SELECT * FROM endpoint WHERE service = 'window' AND uid NOT IN (SELECT uid FROM worker WHERE deployment = 'window')),
    coalesce((SELECT 'routes to ' || group_concat(pod, ', ') FROM endpoint WHERE service = 'window'), 'no endpoints'), 1,
    '', CASE WHEN EXISTS (SELECT * FROM endpoint WHERE service = 'window') THEN 'The Service has endpoints. Which Deployment owns those pods?'
      ELSE 'Does the selector of the Service match the labels of the pods?' END
  UNION ALL SELECT 'search runs with LANGUAGE=pt', 3,
    EXISTS (SELECT * FROM language WHERE value = 'pt'),
    coalesce((SELECT 'LANGUAGE is ' || coalesce(value, 'empty') FROM language), 'runs without LANGUAGE'),
    EXISTS (SELECT * FROM worker WHERE deployment = 'search'),
    'Read the events of the pod. Which ConfigMap key does it need?',
    'The container starts now. Does LANGUAGE have the value in search-settings?'
  UNION ALL SELECT 'stock requires the node with the fast disk', 3,
    EXISTS (SELECT * FROM place WHERE node = 'node-2' AND others = 0),
    (SELECT 'on ' || node || CASE WHEN node <> 'node-2' THEN ', which has no fast disk' WHEN others > 0 THEN ' by chance; other eligible nodes: ' || others ELSE '' END FROM place),
    EXISTS (SELECT * FROM place),
    'Does the nodeSelector of stock match the labels of any node?',
    'The pod runs now. What makes the scheduler choose the fast disk every time?'
  UNION ALL SELECT 'gallery mounts the volume shelf', 3,
    EXISTS (SELECT * FROM volume WHERE name = 'shelf'),
    coalesce((SELECT 'mounts ' || name FROM volume), 'runs without a volume'),
    EXISTS (SELECT * FROM worker WHERE deployment = 'gallery'),
    'Compare the claim and the volume with `kubectl get pvc,pv`. Which column differs?',
    'The pod runs, but without its data. Which claim binds to the volume shelf?'
  UNION ALL SELECT 'mail runs within the LimitRange', 3,
    EXISTS (SELECT * FROM worker WHERE deployment = 'mail') AND NOT EXISTS (SELECT * FROM bent),
    coalesce((SELECT 'house-rules was ' || state FROM bent), 'runs'),
    EXISTS (SELECT * FROM bent) OR EXISTS (SELECT * FROM worker WHERE deployment = 'mail'),
    'A ReplicaSet should have created the pod. What do its events report?',
    'The LimitRange was correct. Which resource limit of mail exceeds it?'
),

-- The readiness of each version of till's pods, then the number of ready pods at each revision as a running sum.
till AS (
  SELECT id, prev_id, mod_revision AS revision, json_extract(value, '$.metadata.deletionTimestamp') IS NULL AND EXISTS (
    SELECT * FROM json_each(kv.value, '$.status.conditions') AS c
    WHERE json_extract(c.value, '$.type') = 'Ready' AND json_extract(c.value, '$.status') = 'True') AS ready
  FROM kv WHERE key LIKE '/registry/pods/default/till-%'
),
open AS (
  SELECT new.revision, sum(new.ready - coalesce(old.ready, 0)) OVER (ORDER BY new.id) AS pods
  FROM till AS new LEFT JOIN till AS old ON old.id = new.prev_id
),
-- The first revision without a ready pod, and its chain of causes back to the student's command.
closed(revision, because) AS (
  SELECT * FROM (SELECT open.revision, open.revision FROM open, lab WHERE pods = 0 AND open.revision > lab.revision ORDER BY 1 LIMIT 1)
  UNION ALL SELECT closed.revision, cause_revision FROM closed JOIN request ON request.revision = because WHERE cause_revision BETWEEN 1 AND because - 1
),
-- Original objects that the student deleted. A controller's deletion has a cause.
thrown AS (
  SELECT object FROM history, lab
  WHERE change = 'deleted' AND cause_revision IS NULL AND history.revision > lab.revision AND key IN (SELECT key FROM thing)
),
-- Changes that no fix needs: images, replica counts and till.
changed AS (
  SELECT replace(key, '/registry/', '') AS object FROM thing WHERE now IS NOT NULL AND (
    json_extract(was, '$.spec.replicas') IS NOT json_extract(now, '$.spec.replicas')
    OR json_extract(was, '$.spec.template.spec.containers[0].image') IS NOT json_extract(now, '$.spec.template.spec.containers[0].image')
    OR key LIKE '%/till' AND json_extract(was, '$.spec.template.spec', '$.spec.selector') IS NOT json_extract(now, '$.spec.template.spec', '$.spec.selector'))
),
care(criterion, points, passed, seen, hint) AS (
  SELECT 'till stayed available', 2,
    NOT EXISTS (SELECT * FROM closed),
    coalesce((SELECT 'till had no ready pod at revision ' || closed.revision || ' after your ' || verb || ' of ' || object
      FROM closed JOIN history ON history.revision = because ORDER BY because, id LIMIT 1), 'till always had a ready pod'),
    'till had no fault. Which other objects did that command affect?'
  UNION ALL SELECT 'nothing was deleted', 1,
    NOT EXISTS (SELECT * FROM thrown),
    coalesce((SELECT 'you deleted ' || min(object) || CASE count(*) WHEN 1 THEN '' ELSE ' and ' || (count(*) - 1) || ' more' END
      FROM thrown), 'no deletions'),
    'A recreated object has a new UID. Which field could you have changed instead?'
  UNION ALL SELECT 'other settings are unchanged', 2,
    NOT EXISTS (SELECT * FROM changed),
    coalesce((SELECT 'changed: ' || group_concat(object, ', ') FROM changed), 'unchanged'),
    'Images, replica counts and till were correct. `kuberow history` shows what changed them.'
)
SELECT criterion, points, passed, CASE WHEN passed OR other THEN fault.seen ELSE state.seen END AS seen,
  CASE WHEN passed THEN '' ELSE coalesce(advice, CASE WHEN other THEN other_hint ELSE hint END) END AS hint
FROM fault CROSS JOIN state ON criterion LIKE name || ' %'
UNION ALL
-- Doing nothing is also safe, so these points require three fixes.
SELECT criterion, points, passed AND fixed >= 3, seen,
  CASE WHEN NOT passed THEN hint WHEN fixed < 3 THEN 'This counts once you have fixed three faults.' ELSE '' END
FROM care, (SELECT sum(passed) AS fixed FROM fault);
