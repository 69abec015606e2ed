-- What containers run, and the values that they received.

-- Each container of a pod or pod template, with its image and command in one spelling.
CREATE TEMP VIEW container_commands AS
SELECT ref, container, c.type,
  replace(replace(c.json ->> 'image', 'docker.io/library/', ''), 'docker.io/', '') AS image,
  (SELECT trim(replace(replace(replace(replace(replace(
      CASE
        WHEN instr(argv ->> 0, ' ') THEN argv -- nothing splits it into words, so it must not equal a command
        WHEN argv ->> 0 GLOB '*sh' AND argv ->> 1 GLOB '-*c*' THEN coalesce(argv ->> 2, line) -- a shell runs only this
        ELSE line
      END, '/usr/bin/', ''), '/bin/', ''), 'exec ', ''), '"', ''), char(39), ''), ' ;' || char(10))
    FROM (SELECT json_group_array(atom) AS argv, group_concat(atom, ' ') AS line
      FROM json_tree(json_extract(c.json, '$.command', '$.args')) WHERE atom IS NOT NULL)) AS command,
  c.json
FROM kuberow_keys CROSS JOIN main.container_specs AS c USING (key);

-- Each run of a container, from the revision that reported its start until it restarted or its pod was deleted.
CREATE TEMP TABLE kuberow_runs AS
SELECT workload, ref, namespace, uid, container, run.since, until, is_current AND NOT terminating AS is_current,
  c.value AS spec, pod.json -> '$.spec.volumes' AS volumes
FROM (
  SELECT uid, s.value ->> 'name' AS container, min(since) AS since, max(until) AS until
  FROM pod_versions AS p, json_each(p.json, '$.status') AS list, json_each(list.value) AS s
  WHERE list.key LIKE '%containerStatuses' AND s.value ->> 'containerID' <> ''
  GROUP BY uid, container, s.value ->> 'restartCount') AS run
CROSS JOIN pod_versions AS pod USING (uid, until), json_each(pod.json -> 'spec') AS list, json_each(list.value) AS c
WHERE list.key LIKE '%containers' AND c.value ->> 'name' = container;

-- A container reads its variables when it starts. env overrides envFrom, and a later item overrides an earlier one.
CREATE TEMP TABLE kuberow_variables AS
WITH declared AS MATERIALIZED (
  SELECT r.rowid AS run, since AS started, e.value AS entry, origin.value AS origin,
    (list.key = 'env') * 1e6 + e.key AS precedence,
    CASE WHEN origin.key GLOB 'configMap*' THEN 'ConfigMap ' WHEN origin.key GLOB 'secret*' THEN 'Secret ' END
      || namespace || '/' || (origin.value ->> 'name') AS source
  FROM kuberow_runs AS r, json_each(spec) AS list, json_each(list.value) AS e
  LEFT JOIN json_each(coalesce(e.value -> 'valueFrom', e.value)) AS origin ON origin.type = 'object'
  WHERE list.key IN ('env', 'envFrom')),
defined AS MATERIALIZED (
  SELECT run, coalesce(entry ->> 'name', coalesce(entry ->> 'prefix', '') || item) AS name, value, source, item,
    precedence
  FROM declared CROSS JOIN config_entries ON ref = source
  WHERE started BETWEEN since AND until AND item = coalesce(origin ->> 'key', item)
  UNION ALL
  -- The values of the downward API, and those that the kubelet expands, are unknown.
  SELECT run, entry ->> 'name',
    iif(origin IS NOT NULL OR entry ->> 'value' GLOB '*$[($]*', NULL, coalesce(entry ->> 'value', '')), NULL, NULL,
    precedence
  FROM declared WHERE source IS NULL),
-- A value that is just $(NAME) copies the last earlier definition. The half puts the copy ahead of its own NULL.
copied AS (
  SELECT run, entry ->> 'name' AS name, value, original.source, item, copy.precedence + 0.5 AS precedence,
    max(original.precedence)
  FROM declared AS copy JOIN defined AS original USING (run)
  WHERE entry ->> 'value' = '$(' || original.name || ')' AND original.precedence < copy.precedence
  GROUP BY run, copy.precedence)
SELECT run, name, value, source, item, max(precedence)
FROM (SELECT * FROM defined UNION ALL SELECT run, name, value, source, item, precedence FROM copied)
GROUP BY run, name;

-- The files that ConfigMaps and Secrets put into each volume of a pod, over time.
CREATE TEMP TABLE kuberow_files AS
WITH projection AS MATERIALIZED (
  SELECT DISTINCT uid AS pod_uid, v.value ->> 'name' AS volume, s.key AS precedence,
    iif(t.key = 'secret', 'Secret ', 'ConfigMap ') || namespace || '/'
      || coalesce(t.value ->> 'name', t.value ->> 'secretName') AS source,
    t.value -> 'items' AS items, t.value ->> 'optional' IS 1 AS optional
  FROM kuberow_runs, json_each(volumes) AS v,
    json_each(coalesce(v.value -> '$.projected.sources', json_array(json(v.value)))) AS s, json_each(s.value) AS t
  WHERE t.key IN ('configMap', 'secret') AND volume NOT GLOB 'kube-api-access-*'
),
-- When one source of a volume changes, the kubelet reads them all.
reading AS MATERIALIZED (
  SELECT *, (SELECT json_patch(coalesce(json -> 'data', '{}'), coalesce(json -> 'binaryData', '{}'))
    FROM object_versions WHERE ref = source AND revision BETWEEN since AND until AND json IS NOT NULL) AS data
  FROM (SELECT DISTINCT pod_uid, volume, since AS revision FROM projection CROSS JOIN object_versions ON ref = source)
  JOIN projection USING (pod_uid, volume)
),
-- While a required source or key is missing, the volume keeps its files.
refresh AS (
  SELECT pod_uid, volume, revision,
    lead(revision - 1, 1, current_revision) OVER (PARTITION BY pod_uid, volume ORDER BY revision) AS until
  FROM reading, main.store GROUP BY pod_uid, volume, revision
  HAVING min(optional OR data IS NOT NULL
    AND NOT EXISTS (SELECT * FROM json_each(items) WHERE value ->> 'key' NOT IN (SELECT key FROM json_each(data))))
)
SELECT pod_uid, volume, revision AS since, until, '/' || coalesce(i.value ->> 'path', d.key) AS file, d.value, source,
  d.key AS item, max(precedence * 1e6 + coalesce(i.key, 0))
FROM refresh JOIN reading USING (pod_uid, volume, revision), json_each(data) AS d LEFT JOIN json_each(items) AS i
WHERE d.key = coalesce(i.value ->> 'key', d.key) GROUP BY pod_uid, volume, revision, file;

-- Each value that a variable or a mounted file had in a container.
CREATE TEMP TABLE container_values AS
WITH mount AS MATERIALIZED (
  SELECT r.rowid AS run, uid AS pod_uid, since AS started, until AS ended, value ->> 'name' AS volume,
    '/' || trim(value ->> 'mountPath', '/') AS target, value ->> 'subPathExpr' GLOB '*$[($]*' AS is_unknown,
    coalesce('/' || rtrim(coalesce(value ->> 'subPath', value ->> 'subPathExpr'), '/'), '') AS part
  FROM kuberow_runs AS r, json_each(spec, '$.volumeMounts')
),
-- A NULL span stands for the whole run. A subPath mount keeps what the volume had when the container started.
received AS (
  SELECT run, target || substr(file, length(part) + 1) AS name, value, source, item,
    iif(part = '', max(since, started), NULL) AS since, iif(part = '', min(until, ended), NULL) AS until
  FROM mount JOIN kuberow_files USING (pod_uid, volume)
  WHERE instr(file || '/', part || '/') = 1 AND until >= started AND since <= iif(part = '', ended, started)
    AND NOT EXISTS (SELECT * FROM mount AS cover -- a mount inside another hides the files there
      WHERE cover.run = mount.run AND length(cover.target) > length(mount.target)
        AND instr(name || '/', cover.target || '/') = 1)
  UNION ALL SELECT run, target, NULL, NULL, NULL, NULL, NULL FROM mount WHERE is_unknown
  UNION ALL SELECT run, name, value, source, item, NULL, NULL FROM kuberow_variables
)
SELECT workload, ref, uid, container, name, value, source, item,
  coalesce(v.since, r.since) AS since, coalesce(v.until, r.until) AS until,
  is_current AND coalesce(v.until = r.until, 1) AS is_current
FROM received AS v JOIN kuberow_runs AS r ON r.rowid = run;
