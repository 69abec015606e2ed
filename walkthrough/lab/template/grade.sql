-- Return one row per criterion, even if the student deleted the objects. The columns are criterion, points,
-- passed, seen (what the query found) and hint (shown on failure). `kuberow sql .tables` lists what you can query.
WITH endpoint AS (
  SELECT json_extract(e.value, '$.targetRef.name') AS pod
  FROM label JOIN live USING (key) JOIN kv ON kv.id = live.id, json_each(kv.value, '$.endpoints') AS e
  WHERE label.name = 'kubernetes.io/service-name' AND label.value = 'heron' AND live.namespace = 'default'
    AND json_extract(e.value, '$.conditions.ready')
)
SELECT 'the Service routes to heron' AS criterion, 2.5 AS points, min(pod LIKE 'heron-%') AS passed,
  'endpoints: ' || coalesce(group_concat(pod, ', '), 'none') AS seen,
  'Compare the selector of the Service with the labels of the heron pods.' AS hint
FROM endpoint
UNION ALL
SELECT 'two replicas are ready', 1.5, ready = '2/2', coalesce(ready || ' ready', 'heron does not exist'),
  'Which field of a Deployment sets the number of pods?'
FROM lab LEFT JOIN deployments ON namespace = 'default' AND name = 'heron';
