-- Objects and their versions. docs/writing-labs.md describes the columns.
--
-- A view that is costly to compute is stored as a temporary table. Names that start with kuberow_ are private.
-- The cluster's own tables are qualified with main, because a grader may have temporary tables of the same names.

-- Each key that ever held an object other than an Event, with the last row that did.
CREATE TEMP TABLE kuberow_keys AS
SELECT kind || ' ' || ltrim(namespace || '/', '/') || name AS ref, *
FROM (
  SELECT value ->> 'kind' AS kind, coalesce(value ->> '$.metadata.namespace', '') AS namespace,
    value ->> '$.metadata.name' AS name, key, id AS last_id,
    (SELECT revision FROM main.lab) AS lab_revision, (SELECT current_revision FROM main.store) AS last_revision
  FROM main.kv
  WHERE id IN (SELECT max(id) FROM main.kv WHERE key NOT GLOB '/registry/events/*' AND version > 0 GROUP BY key)
    AND json_valid(value))
WHERE kind IS NOT NULL;
CREATE INDEX kuberow_keys_ref ON kuberow_keys (ref);

-- Each version of an object, which was current from the revision since through the revision until.
CREATE TEMP VIEW object_versions AS
SELECT ref, kind, namespace, name, json ->> '$.metadata.uid' AS uid, key, since, until,
  until = last_revision AS is_current, lab_revision BETWEEN since AND until AS at_start, since > lab_revision AS in_lab,
  json, (SELECT value FROM main.kv WHERE id = v.prev_id) AS previous
FROM (
  SELECT k.*, prev_id, value AS json, mod_revision AS since,
    coalesce((SELECT min(later.mod_revision) - 1 FROM main.kv AS later
      WHERE later.key = k.key AND later.mod_revision > kv.mod_revision), last_revision) AS until
  FROM kuberow_keys AS k CROSS JOIN main.kv USING (key)) AS v;

-- Each object that exists and is not being deleted, as it is now (json) and as the setup left it (was).
CREATE TEMP VIEW lab_objects AS
SELECT ref, kind, namespace, name, uid, k.key, now.value AS json, old.value AS was,
  now.value -> 'spec' AS spec, now.value -> 'status' AS status,
  uid IS old.value ->> '$.metadata.uid' AS original,
  json_remove(now.value, '$.metadata', '$.status') IS json_remove(old.value, '$.metadata', '$.status') AS unchanged,
  CASE
    WHEN kind IN ('Deployment', 'StatefulSet') THEN
      json_extract(now.value -> 'status', '$.observedGeneration', '$.replicas', '$.updatedReplicas', '$.readyReplicas')
        = json_extract(now.value, '$.metadata.generation', '$.spec.replicas', '$.spec.replicas', '$.spec.replicas')
    WHEN kind IN ('ReplicaSet', 'ReplicationController') THEN
      json_extract(now.value -> 'status', '$.observedGeneration', '$.replicas', '$.readyReplicas')
        = json_extract(now.value, '$.metadata.generation', '$.spec.replicas', '$.spec.replicas')
    WHEN kind = 'DaemonSet' THEN
      json_extract(now.value -> 'status', '$.observedGeneration', '$.updatedNumberScheduled', '$.numberReady')
        = json_extract(now.value, '$.metadata.generation', '$.status.desiredNumberScheduled',
          '$.status.desiredNumberScheduled')
    ELSE (SELECT c.value ->> 'status' = 'True' FROM json_each(now.value -> '$.status.conditions') AS c
      WHERE c.value ->> 'type' = 'Ready')
  END AS ready
FROM kuberow_keys AS k CROSS JOIN (SELECT key, uid FROM main.live) USING (key)
CROSS JOIN main.kv AS now ON now.id = last_id
LEFT JOIN main.kv AS old ON old.id = (SELECT max(id) FROM main.kv WHERE key = k.key AND mod_revision <= lab_revision)
WHERE now.value -> '$.metadata.deletionTimestamp' IS NULL;

-- Each key under data in each version of a ConfigMap or Secret.
CREATE TEMP VIEW config_entries AS
SELECT ref, kind, namespace, name, d.key AS item, d.value, since, until, is_current, at_start, in_lab
FROM object_versions AS v, json_each(v.json -> 'data') AS d WHERE kind IN ('ConfigMap', 'Secret');
