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
CROSS JOIN json_each((
  WITH RECURSIVE versions AS (
    -- An encrypted value is opaque. Its deletion is known only by the verb.
    SELECT kv.id, kv.prev_id, kv.request_id, request.verb, iif(json_valid(kv.value), kv.value, NULL) AS json,
      kv.version > 0 AND NOT json_valid(kv.value) AS opaque
    FROM kv JOIN request ON request.id = kv.request_id
    WHERE kv.key = last.key AND kv.mod_revision >= last.create_revision
  ), requested AS (
    SELECT * FROM versions AS v
    WHERE v.json ->> '$.metadata.deletionTimestamp' IS NOT NULL OR opaque AND verb = 'delete'
      OR id = last.id AND last.version = 0
    ORDER BY id LIMIT 1
  ), terminating AS (
    SELECT * FROM versions WHERE id >= (SELECT id FROM requested)
  ), holds (id, hold) AS (
    SELECT v.id, f.value FROM terminating AS v, json_each(v.json, '$.metadata.finalizers') AS f
    UNION SELECT v.id, f.value FROM terminating AS v, json_each(v.json, '$.spec.finalizers') AS f
      WHERE p.resource = 'namespaces'
    UNION SELECT id, 'grace period' FROM terminating AS v WHERE v.json ->> '$.metadata.deletionGracePeriodSeconds' > 0
    UNION SELECT id, 'unknown finalizer' FROM terminating WHERE opaque
  ), releases (hold, request_id) AS (
    SELECT first.hold, (
      SELECT request_id FROM terminating AS v
      WHERE NOT opaque AND v.id NOT IN (SELECT id FROM holds WHERE hold = first.hold)
        -- A request that leaves no hold also writes the tombstone.
        AND NOT (last.version = 0 AND v.id = last.prev_id AND v.id NOT IN (SELECT id FROM holds))
      ORDER BY v.id LIMIT 1)
    FROM holds AS first WHERE first.id = (SELECT id FROM requested)
  ), chain (stage, hold, step, key, request_id) AS (
    -- A pod is deleted again to end its grace period, so without the previous version, the verb proves nothing.
    SELECT 'requested', NULL, 0, last.key,
      iif(prev_id IN (SELECT id FROM versions) OR verb = 'delete' AND p.resource <> 'pods', request_id, NULL)
    FROM requested
    UNION ALL
    SELECT iif(request_id IS NULL, 'held', 'released'), hold, 0, last.key, request_id FROM releases
    UNION ALL
    SELECT stage, hold, chain.step + 1, {{causekey effect}}, cause.id
    FROM chain JOIN request AS effect ON effect.id = chain.request_id
      JOIN request AS cause ON cause.revision = effect.cause_revision
    WHERE effect.cause_revision < effect.revision
      AND (stage = 'requested' OR effect.id <> (SELECT request_id FROM requested))
  )
  SELECT json_group_array(json_object('stage', stage, 'hold', hold, 'step', step, 'key', key, 'request', request_id))
  FROM (SELECT * FROM chain ORDER BY hold, step)
)) AS step
LEFT JOIN request AS r ON r.id = step.value ->> '$.request'
WHERE last.mod_revision = (SELECT max(mod_revision) FROM kv WHERE key = last.key)
  AND iif(json_valid(last.value), last.value ->> '$.metadata.deletionTimestamp' IS NOT NULL, 1);
