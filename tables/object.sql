-- object: one row per stored version of any object, with the columns that all kinds share.
-- A tombstone has no value of its own: it shows what it deleted, as a watch's DELETED event does.
--
-- view: object
--
-- A value that SQLite cannot parse (not JSON, or nested too deeply) is NULL here, so that it does not fail every
-- query on its kind. The name is then the last segment of the key, and kv still has the value. The check is in the
-- join so that it runs once per row.

CREATE VIEW object AS
SELECT
  kv.id, -- kv.id of this version
  shown.value ->> '$.metadata.namespace' AS namespace, -- the object's namespace
  iif(shown.id IS NULL, substr(kv.key, length(rtrim(kv.key, replace(kv.key, '/', ''))) + 1),
    shown.value ->> '$.metadata.name') AS name, -- the object's name
  shown.value ->> '$.metadata.creationTimestamp' AS created, -- when it was created, in RFC 3339 format
  {{since shown.value ->> '$.metadata.creationTimestamp'}} AS age, -- time since it was created, as text: 5m
  shown.value, -- the object as JSON; for a deletion, the version that was deleted
  {{elapsed shown.value ->> '$.metadata.creationTimestamp'}} AS age_seconds, -- seconds since it was created
  kv.key AS kv_key -- the object's key
FROM kv LEFT JOIN kv AS shown ON shown.id = iif(kv.version = 0, kv.prev_id, kv.id) AND json_valid(shown.value);
