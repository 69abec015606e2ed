-- changes: one row per field that an update changed, with its old and new value. Only the rows that compaction kept.
--
-- view: changes
--
-- One row is one field that differs between a row of kv and the one that it replaced; was is NULL for a new field, now for one
-- that is gone. A value that is no JSON, which only etcd's clients write, is one field without a name.
-- JSON's null is the text null. Lists are compared by position, so reordered conditions look like changed types.
-- Try: SELECT * FROM changes WHERE object = 'deployments/default/web'; with key = '/registry/deployments/default/web' it is an index
-- look-up, and so are the newest: SELECT * FROM changes ORDER BY revision DESC LIMIT 10.
--
-- The fields of both values are put side by side by GROUP BY: a join of two json_tree reads one of them again for each field of the other.

CREATE VIEW changes AS
SELECT
  kv.mod_revision AS revision, -- the revision of the update
  {{named kv.key}} AS object, -- such as deployments/default/web
  json_extract(f.value, '$[0]') AS field, -- its path, such as spec.replicas
  json_extract(f.value, '$[1]') AS was, -- the old value, which is {} or [] for an empty object or list; NULL for a new field
  json_extract(f.value, '$[2]') AS now, -- the new value; NULL for a removed field
  kv.key, -- the object's key, which is faster to filter by than object
  kv.id -- kv.id of the new version
FROM kv JOIN kv AS prev ON prev.id = kv.prev_id JOIN json_each((
  SELECT json_group_array(json_array({{field fullkey}}, was, now)) FROM (
    SELECT fullkey, max(was) AS was, max(now) AS now FROM (
      SELECT fullkey, type, atom, NULL AS was, {{leaf}} AS now, id AS place FROM json_tree({{tree kv.value}})
      UNION ALL
      SELECT fullkey, type, atom, {{leaf}}, NULL, NULL FROM json_tree({{tree prev.value}}))
    -- An object or list that gets its first item or loses its last is neither new nor gone: the item has the row.
    GROUP BY fullkey HAVING max(was) IS NOT max(now) AND (count(*) = 1 OR count(atom) OR min(type) <> max(type))
      OR count(atom) AND min(type) <> max(type) -- SQLite reads true as 1
    ORDER BY max(place) IS NULL, max(place)))) AS f
WHERE kv.version > 1;
