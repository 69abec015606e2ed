-- Views of capacity, as numbers. They follow the pattern that all_objects.sql describes.
--
-- view: node_allocation

-- pod_requests: one row per unfinished pod and resource, with the amount that the scheduler reserves.
CREATE VIEW pod_requests AS
SELECT namespace, -- the pod's namespace
  o.name AS pod, -- the pod's name
  node.value AS node, -- the pod's node; NULL until it is scheduled
  r.key AS resource, -- cpu, memory, and any other that the pod requests, such as nvidia.com/gpu
  coalesce({{quantity r.value; o.json ->> printf('$.spec.resources.requests."%s"', r.key)}}, (
    -- The peak over the pod's life: sidecars and app containers add up, and each other init container runs with
    -- only the sidecars before it. During a resize, the largest of the desired, allocated and actual totals counts.
    SELECT max(total) FROM (
      SELECT sum(iif(lasts AND amount, amount, 0)) OVER (PARTITION BY source ORDER BY app, position)
        + iif(lasts, 0, amount) AS total
      FROM (
        SELECT list.key AS app, c.key AS position, source.key AS source,
          list.key OR c.value ->> '$.restartPolicy' IS 'Always' AS lasts,
          {{quantity r.value; coalesce(
            iif(source.key = 2, status.value -> '$.resources.requests', NULL),
            iif(source.key > 0, status.value -> '$.allocatedResources', NULL),
            iif(instr(o.json, '"reason":"Infeasible"'), NULL, c.value -> '$.resources.requests')
          ) ->> printf('$."%s"', r.key)}} AS amount
        FROM json_each(json_extract(o.json, '$.spec.initContainers', '$.spec.containers')) AS list,
          json_each(list.value) AS c
          LEFT JOIN json_each(o.json -> iif(list.key, '$.status.containerStatuses', '$.status.initContainerStatuses'))
            AS status ON status.value ->> '$.name' = c.value ->> '$.name'
          CROSS JOIN json_each('["desired", "allocated", "actual"]') AS source
        LIMIT -1 OFFSET 0))), 0) -- keeps SQLite from computing amount again at each use
    + coalesce({{quantity r.value; o.json ->> printf('$.spec.overhead."%s"', r.key)}}, 0)
    AS amount, -- millicores, bytes or a count, including init containers, sidecars and overhead
  o.key -- the pod's key
FROM all_objects AS o LEFT JOIN field AS node ON node.key = o.key AND node.name = 'spec.nodeName'
CROSS JOIN json_each((
  -- The resources, each with the power of ten that gives its unit.
  SELECT json_group_object(name, 3 * (name = 'cpu')) FROM (
    SELECT 'cpu' AS name UNION SELECT 'memory'
    UNION SELECT r.key FROM json_each(json_extract(o.json, '$.spec.initContainers', '$.spec.containers')) AS list,
      json_each(list.value) AS c, json_each(c.value, '$.resources.requests') AS r
    UNION SELECT r.key FROM json_each(json_extract(o.json, '$.spec.resources.requests', '$.spec.overhead')) AS list,
      json_each(list.value) AS r))) AS r
WHERE o.key GLOB '/registry/pods/*' AND {{unfinished}};

-- node_allocation: one row per node, with what it offers, what its pods request and what is free.
-- The scheduler compares requests, not measured usage. What depends on pods is NULL unless an import read all of them.
CREATE VIEW node_allocation AS
SELECT node, -- the node's name
  cpu AS cpu_allocatable_millicores, -- the CPU that pods can request; 1000 is one core
  value ->> '$[0]' AS cpu_requested_millicores, -- the CPU that its unfinished pods request; NULL if unknown
  cpu - value ->> '$[0]' AS cpu_free_millicores, -- the largest CPU request that still fits
  memory AS memory_allocatable_bytes, -- the memory that pods can request
  value ->> '$[1]' AS memory_requested_bytes, -- the memory that its unfinished pods request
  memory - value ->> '$[1]' AS memory_free_bytes, -- the largest memory request that still fits
  pods AS pods_allocatable, -- how many pods the node accepts
  value ->> '$[2]' AS pods_assigned, -- how many unfinished pods it has
  pods - value ->> '$[2]' AS pods_free, -- how many more pods fit
  n.key -- the node's key
FROM (
  SELECT name AS node, key,
    {{quantity 3; json ->> '$.status.allocatable.cpu'}} AS cpu,
    {{quantity 0; json ->> '$.status.allocatable.memory'}} AS memory,
    {{quantity 0; json ->> '$.status.allocatable.pods'}} AS pods
  FROM all_objects WHERE key GLOB '/registry/minions/*'
) AS n, json_each(json_array(iif({{known 'Pod'; '*'}}, (
  SELECT json_array(coalesce(sum(amount) FILTER (WHERE resource = 'cpu'), 0),
    coalesce(sum(amount) FILTER (WHERE resource = 'memory'), 0), count(*) FILTER (WHERE resource = 'cpu'))
  FROM pod_requests WHERE node = n.node), NULL)));

-- node_taints: one row per taint of a node.
CREATE VIEW node_taints AS
SELECT name AS node, -- the node's name
  value ->> '$.key' AS taint, -- the taint's key
  value ->> '$.value' AS value, -- the taint's value, if it has one
  value ->> '$.effect' AS effect, -- NoSchedule, PreferNoSchedule or NoExecute
  o.key -- the node's key
FROM all_objects AS o, json_each(o.json -> '$.spec.taints')
WHERE o.key GLOB '/registry/minions/*';

-- quota_usage: one row per resource that a ResourceQuota limits.
CREATE VIEW quota_usage AS
SELECT namespace, -- the quota's namespace
  name AS quota, -- the quota's name
  r.key AS resource, -- what is limited, such as requests.cpu or pods
  {{amount r.key; value}} AS hard, -- the limit: millicores, bytes or a count
  {{amount r.key; o.json ->> ('$.status.used."' || r.key || '"')}} AS used, -- the usage; NULL until it is counted
  o.key -- the quota's key
FROM all_objects AS o, json_each(o.json -> '$.spec.hard') AS r
WHERE o.key GLOB '/registry/resourcequotas/*';

-- limit_range_rules: one row per default or bound in a LimitRange.
CREATE VIEW limit_range_rules AS
SELECT namespace, -- the LimitRange's namespace
  name, -- the LimitRange's name
  item.value ->> '$.type' AS type, -- Container, Pod or PersistentVolumeClaim
  rule.key AS rule, -- min, max, default, defaultRequest or maxLimitRequestRatio
  r.key AS resource, -- such as cpu or memory
  r.value AS quantity, -- the value as text, such as 512Mi
  o.key -- the LimitRange's key
FROM all_objects AS o, json_each(o.json -> '$.spec.limits') AS item, json_each(item.value) AS rule,
  json_each(rule.value) AS r
WHERE o.key GLOB '/registry/limitranges/*' AND rule.type = 'object';
