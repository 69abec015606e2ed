-- Return one row per criterion, even if the student deleted the objects. The columns are criterion, points,
-- passed, seen (what the query found) and hint (shown on failure). `kuberow docs writing-labs` shows what you can query.
-- A submission has objects and their history, but no logs or files, and only hashes of Secret values.
SELECT 'the Service routes to heron' AS criterion, 2.5 AS points,
  min(pod IN (SELECT name FROM owned_pods WHERE workload = 'Deployment default/heron')) AS passed,
  'endpoints: ' || coalesce(group_concat(pod, ', '), 'none') AS seen,
  'Compare the selector of the Service with the labels of the heron pods.' AS hint
FROM service_backends WHERE namespace = 'default' AND service = 'heron' AND ready
UNION ALL
SELECT 'two replicas are ready', 1.5, ready = '2/2', coalesce(ready || ' ready', 'heron does not exist'),
  'Which field of a Deployment sets the number of pods?'
FROM lab LEFT JOIN deployments ON namespace = 'default' AND name = 'heron';
