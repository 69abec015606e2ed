SELECT 'two replicas' AS criterion, 3 AS points, count(*) = 2 AS passed, count(*) || ' running' AS seen, '' AS hint
FROM pods WHERE name LIKE 'shop-%' AND status = 'Running'
UNION ALL
SELECT 'exposed', 2, count(*) = 1, '', 'Create a Service.' FROM services WHERE name = 'shop';
