SELECT 'two pods pass a readiness probe' AS criterion, 3 AS points, count(*) = 2 AS passed,
  count(*) || ' ready with a probe' AS seen, 'What tells a Service that a pod can receive requests?' AS hint
FROM owned_pods
WHERE workload = 'Deployment shop/web' AND ready AND json -> '$.spec.containers[0].readinessProbe' IS NOT NULL
UNION ALL
SELECT 'the Service responds', 3, status = 0 AND output LIKE '%Open for business%', output,
  'Which pods does the Service select, on which port do they listen, and what do they serve?'
FROM lab_steps WHERE name = 'request'
UNION ALL
SELECT 'new pods serve the page', 4, status = 0 AND output LIKE '%Open for business%', output,
  'From which directory does nginx serve its files?'
FROM lab_steps WHERE name = 'page';
