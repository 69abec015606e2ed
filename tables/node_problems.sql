-- Rules for nodes.
--
-- view: node_problems

-- unready_nodes: one row per node that is not ready, or is short of memory, disk space or process IDs.
CREATE VIEW unready_nodes AS
SELECT name AS node, -- the node's name
  c.value ->> '$.type' AS condition, -- Ready, MemoryPressure, DiskPressure, PIDPressure or NetworkUnavailable
  c.value ->> '$.status' AS status, -- the condition's status
  c.value ->> '$.message' AS message, -- the condition's message
  c.value ->> '$.status' <> 'Unknown' AND c.value ->> '$.type' IN ('Ready', 'NetworkUnavailable')
    AND {{waited o.json ->> '$.metadata.creationTimestamp'}} < 60 AS joining, -- 1 if it is new, and still starting
  o.key -- the node's key
FROM all_objects AS o, json_each(o.json, '$.status.conditions') AS c
WHERE o.key GLOB '/registry/minions/*' AND iif(condition = 'Ready', status <> 'True',
  status = 'True' AND (condition GLOB '*Pressure' OR condition = 'NetworkUnavailable'));

-- node_problems: one row per node that cannot run pods.
CREATE VIEW node_problems AS
SELECT * FROM problem_columns
-- applies to: nodes
-- culprits: none

UNION ALL
SELECT 'node' AS rule, key, iif(condition = 'Ready', 'NotReady', condition) AS symptom,
  CASE
    WHEN status = 'Unknown' THEN printf(
      'The kubelet of %s has stopped reporting. It is likely not running, or cannot use the API server.', node)
    WHEN condition = 'Ready' THEN printf('%s cannot run pods. Its kubelet reports: %s', node, message)
    ELSE printf('%s accepts no new pods, and may evict some. It reports: %s', node, message)
  END AS cause,
  json_set('{}',
    {{identity 'condition', condition, 'message', message, 'silent', iif(status = 'Unknown', 'kubelet', NULL)}})
    AS suspects,
  'kubectl describe node ' || node AS command
FROM unready_nodes
WHERE NOT joining;
