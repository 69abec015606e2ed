-- Return one row per criterion, even if the student deleted the objects. The columns are criterion, points,
-- passed, seen (what the query found) and hint (shown on failure). `kuberow docs writing-labs` shows what you can query.
-- A submission has objects and their history, but no logs or files, and only hashes of Secret values.
SELECT 'the Service routes to heron' AS criterion, 2.5 AS points,
  -- A pod is an endpoint even if nothing listens on the target port. nginx listens on port 80.
  min(target_port = 80 AND pod IN (SELECT name FROM owned_pods WHERE workload = 'Deployment default/heron'))
    -- The selector must match the template too, or it would miss the pods that replace these.
    AND ('Service default/heron', 'Deployment default/heron') IN (SELECT ref, target FROM selector_targets) AS passed,
  'endpoints: ' || coalesce(group_concat(pod || ':' || target_port, ', '), 'none') AS seen,
  'Compare the selector of the Service with the labels in the pod template. Does port 80 lead to port 80?' AS hint
FROM service_backends WHERE namespace = 'default' AND service = 'heron' AND port = 80 AND protocol = 'TCP' AND ready
UNION ALL
SELECT 'two replicas are ready', 1.5, ready = '2/2', coalesce(ready || ' ready', 'heron does not exist'),
  'Which field of a Deployment sets the number of pods?'
FROM lab LEFT JOIN deployments ON namespace = 'default' AND name = 'heron';
