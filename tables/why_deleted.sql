-- why_deleted: one row per step from a deletion's request, or a finalizer's release, back to a command.
-- It has the objects that are terminating or deleted. Filter by key to read only one object's rows.
--
-- view: why_deleted
--
-- As in why, the work is inside json_each, so that it runs only for the selected keys. kuberow why must also read files
-- that lack this view, so walkthrough/inspect/ripple/deletion.go has the same rules, and a test compares the two.

CREATE VIEW why_deleted AS
SELECT
  iif(instr(substr(last.key, length(p.prefix) + 1), '/'),
    substr(last.key, length(p.prefix) + 1, instr(substr(last.key, length(p.prefix) + 1), '/') - 1), '')
    AS namespace, -- the namespace of the object that is explained
  p.resource, -- its resource, such as pods
  substr(last.key, length(p.prefix) + 1 + instr(substr(last.key, length(p.prefix) + 1), '/')) AS name, -- its name
  step.value ->> '$.stage' AS stage, -- requested, released, or held for what has not been released yet
  step.value ->> '$.hold' AS held_by, -- a finalizer, or grace period; NULL for the request
  step.value ->> '$.step' AS step, -- 0 for the request or release itself, 1 for its cause, and so on
  {{time r.at}} AS at, -- when this step's write was requested, in RFC 3339 format
  r.user, -- the user or controller that wrote it; NULL while held, or if the request is not in the history
  r.agent, -- the client's User-Agent, or the controller's name
  r.verb, -- such as create, update, patch or delete
  {{named step.value ->> '$.key'}} AS object, -- the object that this step wrote
  r.revision, -- the revision of this step's write
  last.key, -- the key of the object that is explained
  r.cause_inferred, -- 1 if the link to the next step is inferred
  {{reason r}} AS cause_reason -- what prompted it: schedule, deadline, metrics, probe, retry, container exited or NULL
FROM kv AS last
CROSS JOIN resource AS p ON p.prefix = (
    SELECT max(prefix) FROM resource WHERE prefix < last.key AND prefix = substr(last.key, 1, length(prefix)))
-- first is the version that the request wrote. An encrypted value is opaque, so its deletion is known only by the verb.
CROSS JOIN kv AS first ON first.id = (
  SELECT v.id FROM kv AS v JOIN request ON request.id = v.request_id
  WHERE v.key = last.key AND v.mod_revision >= last.create_revision AND CASE
    WHEN v.version = 0 THEN v.id = last.id
    WHEN json_valid(v.value) THEN v.value ->> '$.metadata.deletionTimestamp' IS NOT NULL
    ELSE verb = 'delete' END
  ORDER BY v.mod_revision LIMIT 1)
-- The versions from then on, with what holds each. They are a JSON array, because SQLite would compute a common table
-- expression again for each use.
CROSS JOIN json_each(json_array((
  SELECT json_group_array(json_object('id', id, 'request', request_id, 'opaque', opaque, 'holds', json((
    SELECT json_group_array(value) FROM (
      SELECT value FROM json_each(v.json, '$.metadata.finalizers')
      UNION ALL SELECT value FROM json_each(v.json, '$.spec.finalizers') WHERE p.resource = 'namespaces'
      UNION ALL SELECT 'grace period' WHERE v.json ->> '$.metadata.deletionGracePeriodSeconds' > 0
      UNION ALL SELECT 'unknown finalizer' WHERE opaque)))))
  FROM (
    SELECT id, request_id, iif(json_valid(value), value, NULL) AS json, version > 0 AND NOT json_valid(value) AS opaque
    FROM kv WHERE key = last.key AND mod_revision >= first.mod_revision ORDER BY mod_revision) AS v))) AS terminating
CROSS JOIN json_each((
  WITH RECURSIVE releases (hold, request_id) AS (
    SELECT DISTINCT hold.value, (
      SELECT v.value ->> '$.request' FROM json_each(terminating.value) AS v
      WHERE NOT v.value ->> '$.opaque'
        AND NOT EXISTS (SELECT * FROM json_each(v.value, '$.holds') WHERE value = hold.value)
        -- A request that leaves no hold also writes the tombstone.
        AND NOT (last.version = 0 AND v.value ->> '$.id' = last.prev_id AND v.value -> '$.holds' = '[]')
      LIMIT 1)
    FROM json_each(terminating.value, '$[0].holds') AS hold
  ), chain (stage, hold, step, key, request_id) AS (
    -- A pod is deleted again to end its grace period, so without the previous version, the verb proves nothing.
    SELECT 'requested', NULL, 0, last.key,
      iif(EXISTS (SELECT * FROM kv WHERE id = first.prev_id) OR verb = 'delete' AND p.resource <> 'pods', id, NULL)
    FROM request WHERE id = first.request_id
    UNION ALL
    SELECT iif(request_id IS NULL, 'held', 'released'), hold, 0, last.key, request_id FROM releases
    UNION ALL
    SELECT stage, hold, chain.step + 1, {{causekey effect}}, cause.id
    FROM chain JOIN request AS effect ON effect.id = chain.request_id
      JOIN request AS cause ON cause.revision = effect.cause_revision
    WHERE effect.cause_revision < effect.revision
      AND (stage = 'requested' OR effect.id <> first.request_id)
  )
  SELECT json_group_array(json_object('stage', stage, 'hold', hold, 'step', step, 'key', key, 'request', request_id))
  FROM (SELECT * FROM chain ORDER BY hold, step)
)) AS step
LEFT JOIN request AS r ON r.id = step.value ->> '$.request'
-- The order of these tests keeps SQLite from parsing the older versions.
WHERE CASE WHEN last.mod_revision < (SELECT max(mod_revision) FROM kv WHERE key = last.key) THEN 0
  WHEN json_valid(last.value) THEN last.value ->> '$.metadata.deletionTimestamp' IS NOT NULL
  ELSE 1 END;
