-- object: every kv row with the object to print for it, and what all kinds have in common. A tombstone
-- has no value of its own: it shows what it deleted, as a watch's DELETED event does.
--
-- view: object
--
-- A value that SQLite cannot parse (not JSON, or nested too deeply) is NULL here, so that it does not fail every
-- query on its kind. The name is then the last segment of the key, and kv still has the value. The check is in the
-- join so that it runs once per row.

CREATE VIEW object AS
SELECT
  kv.id,
  shown.value ->> '$.metadata.namespace' AS namespace,
  iif(shown.id IS NULL, substr(kv.key, length(rtrim(kv.key, replace(kv.key, '/', ''))) + 1),
    shown.value ->> '$.metadata.name') AS name,
  shown.value ->> '$.metadata.creationTimestamp' AS created,
  {{since shown.value ->> '$.metadata.creationTimestamp'}} AS age,
  shown.value,
  {{elapsed shown.value ->> '$.metadata.creationTimestamp'}} AS age_seconds
FROM kv LEFT JOIN kv AS shown ON shown.id = iif(kv.version = 0, kv.prev_id, kv.id) AND json_valid(shown.value);
