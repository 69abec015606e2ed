-- 8 points for the new image, and 12 for availability during the rollout.
WITH
-- The Deployment and the Service at the start of the lab, and now (NULL if deleted).
thing AS (
  SELECT was.key, was.value AS was, now.value AS now
  FROM lab JOIN kv AS was ON was.key IN ('/registry/deployments/default/tickets', '/registry/services/specs/default/tickets')
  LEFT JOIN live ON live.key = was.key LEFT JOIN kv AS now ON now.id = live.id
  WHERE was.mod_revision = (SELECT max(mod_revision) FROM kv AS old WHERE old.key = was.key AND old.mod_revision <= lab.revision)
),

-- The ready endpoints in each version of the Service's EndpointSlices. A deletion has none.
slice AS (
  SELECT id, prev_id, mod_revision AS revision, (
    SELECT json_group_array(json_extract(e.value, '$.targetRef.uid')) FROM json_each(kv.value, '$.endpoints') AS e
    WHERE json_extract(e.value, '$.conditions.ready') AND json_extract(kv.value, '$.metadata.labels."kubernetes.io/service-name"') = 'tickets') AS pods
  FROM kv WHERE key LIKE '/registry/endpointslices/default/%'
),
-- The number of ready endpoints at each revision, as a running sum.
open AS (
  SELECT new.revision, sum(json_array_length(new.pods) - coalesce(json_array_length(old.pods), 0)) OVER (ORDER BY new.id) AS counters
  FROM slice AS new LEFT JOIN slice AS old ON old.id = new.prev_id
),
worst AS (
  SELECT open.revision, counters FROM open, lab WHERE open.revision >= lab.revision AND counters < 2 ORDER BY counters, open.revision LIMIT 1
),

-- Pods of the original Deployment that run the new image and receive traffic.
counter AS (
  SELECT json_extract(kv.value, '$.spec.nodeName') AS pier
  FROM live AS pod JOIN kv ON kv.id = pod.id
    JOIN owner AS o1 ON o1.key = pod.key JOIN live AS rs ON rs.uid = o1.uid JOIN owner AS o2 ON o2.key = rs.key
    JOIN thing ON o2.uid = json_extract(was, '$.metadata.uid')
  WHERE pod.resource = 'pods' AND json_extract(kv.value, '$.spec.containers[0].image') = 'ferry/tickets:summer'
    AND pod.uid IN (SELECT uid.value FROM slice JOIN live ON live.id = slice.id, json_each(pods) AS uid)
),
piers AS (SELECT count(DISTINCT pier) AS open, coalesce(group_concat(DISTINCT pier), '') AS names FROM counter),

-- The application's pods that were deleted during the lab, with the command that caused it. Client pods do not count.
gone AS (
  SELECT end.mod_revision AS revision, json_extract(last.value, '$.metadata.name') AS pod, json_extract(last.value, '$.metadata.uid') AS uid,
    json_extract(last.value, '$.status.containerStatuses[0].state') AS state, request.origin
  FROM lab JOIN kv AS end ON end.mod_revision > lab.revision AND end.version = 0 AND end.key LIKE '/registry/pods/default/%'
    JOIN kv AS last ON last.id = end.prev_id JOIN request ON request.id = end.request_id
  WHERE end.key LIKE '%/tickets-%' OR json_extract(last.value, '$.metadata.labels.app') = 'tickets'
),
-- The first one that was still an endpoint, or had not finished shutting down.
cut AS (
  SELECT pod, origin, CASE WHEN sent THEN 'was removed while it was still an endpoint' ELSE 'was killed before it finished shutting down' END AS how
  FROM (SELECT *, uid IN (
    SELECT uid.value FROM json_each((SELECT pods FROM slice WHERE slice.revision < gone.revision ORDER BY slice.revision DESC LIMIT 1)) AS uid) AS sent FROM gone)
  WHERE sent OR json_extract(state, '$.running') IS NOT NULL OR json_extract(state, '$.terminated.exitCode') = 137
  ORDER BY revision LIMIT 1
),

-- Changes that the rollout does not need.
changed AS (
  SELECT CASE
    WHEN now IS NULL THEN 'deleted'
    WHEN json_extract(was, '$.metadata.uid') <> json_extract(now, '$.metadata.uid') THEN 'recreated'
    WHEN json_extract(was, '$.spec.replicas') <> json_extract(now, '$.spec.replicas') THEN 'scaled to ' || json_extract(now, '$.spec.replicas')
    WHEN json_extract(was, '$.spec.template.spec.affinity') IS NOT json_extract(now, '$.spec.template.spec.affinity') THEN 'missing its original anti-affinity rule'
    ELSE 'modified' END AS how, CASE WHEN key LIKE '%/deployments/%' THEN 'the Deployment' ELSE 'the Service' END AS what
  FROM thing
  WHERE now IS NULL OR json_extract(was, '$.metadata.uid') <> json_extract(now, '$.metadata.uid')
    OR json_extract(was, '$.spec.replicas', '$.spec.selector', '$.spec.ports', '$.spec.template.spec.affinity', '$.spec.template.spec.terminationGracePeriodSeconds')
      IS NOT json_extract(now, '$.spec.replicas', '$.spec.selector', '$.spec.ports', '$.spec.template.spec.affinity', '$.spec.template.spec.terminationGracePeriodSeconds')
    OR json_extract(was, '$.spec.template.metadata.annotations."kuberow.dev/simulate-ready-delay"', '$.spec.template.metadata.annotations."kuberow.dev/simulate-stop-delay"')
      IS NOT json_extract(now, '$.spec.template.metadata.annotations."kuberow.dev/simulate-ready-delay"', '$.spec.template.metadata.annotations."kuberow.dev/simulate-stop-delay"')
),

result(criterion, points, passed, seen, hint) AS (
  SELECT 'the new image receives traffic', 4, open > 0, CASE WHEN open > 0 THEN 'on ' || names ELSE 'no ready pod has it' END,
    CASE WHEN EXISTS (SELECT * FROM live JOIN kv USING (id) WHERE resource = 'pods' AND json_extract(value, '$.spec.containers[0].image') = 'ferry/tickets:summer')
      THEN 'A new pod exists. What is it waiting for?' ELSE 'Which field of the Deployment sets the image?' END
  FROM piers
  UNION ALL SELECT 'all three nodes run the new image', 4, open = 3, open || ' of 3',
    CASE WHEN open > 0 THEN 'What does `kubectl rollout status` report?' ELSE 'Get one new pod ready first.' END
  FROM piers
),
-- Doing nothing causes no outage, so these points require a complete rollout.
care(criterion, points, passed, seen, hint) AS (
  SELECT 'two pods were always ready', 6, NOT EXISTS (SELECT * FROM worst),
    coalesce((SELECT CASE counters WHEN 0 THEN 'none was' ELSE 'only one was' END || ' ready at revision ' || revision FROM worst), 'always'),
    'Which strategy does the Deployment use, and how many pods does it allow to be unavailable?'
  UNION ALL SELECT 'every pod shut down gracefully', 4, NOT EXISTS (SELECT * FROM cut),
    coalesce((SELECT pod || ' ' || how || ', after your ' || (SELECT coalesce(nullif(command, ''), verb) FROM request WHERE revision = cut.origin) FROM cut), 'no pod was killed'),
    'A pod needs 5 seconds to shut down. What shortened its grace period?'
  UNION ALL SELECT 'other settings are unchanged', 2, NOT EXISTS (SELECT * FROM changed),
    coalesce((SELECT group_concat(what || ' is ' || how, ', ') FROM changed), 'unchanged'),
    'Keep three replicas, one per node, behind the same Service. `kuberow diff` shows what changed.'
)
SELECT criterion, points, passed, seen, CASE WHEN passed THEN '' ELSE hint END AS hint FROM result
UNION ALL
SELECT criterion, points, passed AND sold, seen, CASE WHEN NOT passed THEN hint WHEN NOT sold THEN 'This counts once all three nodes run the new image.' ELSE '' END
FROM care, (SELECT passed AS sold FROM result WHERE criterion = 'all three nodes run the new image');
