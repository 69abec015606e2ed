-- changes: one row per field that an update changed, with its old and new value. Only the rows that compaction kept.
--
-- view: changes
--
-- One row is one field that differs between a row of kv and the one that it replaced. A value that is not JSON, which
-- only etcd's clients write, is one field without a name. JSON's null is the text null.
-- Try: SELECT * FROM changes WHERE object = 'deployments/default/web'; with key = '/registry/deployments/default/web' it is an index
-- look-up, and so are the newest: SELECT * FROM changes ORDER BY revision DESC LIMIT 10.
--
-- The query walks down both versions at once, and enters only the parts that differ. A row of "pair" is such a part,
-- with its JSON type and its value in each version. Its children are put side by side by GROUP BY, because a join of
-- two json_each reads one of them again for each row of the other. They are handed on as a JSON array, because the
-- recursive step of a query cannot itself have a GROUP BY.
--
-- An item of a list is identified by its merge key, which must be the one of package fielddiff, or by its content if
-- the key is missing or repeated. An item whose identity occurs once in each version is an anchor. An anchor has moved
-- if it has a new index and has passed another anchor, so an insertion or a removal moves nothing.
--
-- The items without a merge key between two anchors that stay are a gap, which becomes a row of "pair" too. From
-- [-v, a, -v, b] to [-v, a, x, -v, b], the gap between a and b changes from [-v] to [x, -v]. "walk" reads both versions
-- of a gap from left to right. Where they differ, it skips an item that is spare, which means that its version has more
-- copies of it left than the other. Two spare items are an edit. Pairing by position is tried too, and the result that
-- keeps more items wins. A search for the best possible pairing would take quadratic time.

CREATE VIEW changes AS
SELECT
  kv.mod_revision AS revision, -- the revision of the update
  {{named kv.key}} AS object, -- such as deployments/default/web
  f.value ->> '$[0]' AS field, -- its path, such as spec.ports[0].port, with an item's new index, or its old one if it was removed
  f.value ->> '$[1]' AS was, -- the old value, which is {} or [] for an empty object or list; NULL for a new field
  f.value ->> '$[2]' AS now, -- the new value; NULL for a removed field
  kv.key, -- the object's key, which is faster to filter by than object
  kv.id -- kv.id of the new version
FROM kv JOIN kv AS prev ON prev.id = kv.prev_id JOIN json_each((
  WITH RECURSIVE pair(field, place, a_type, a, b_type, b) AS (
    SELECT '', '', json_type(x), x ->> '$', json_type(y), y ->> '$'
    FROM (SELECT {{tree prev.value}} AS x, {{tree kv.value}} AS y)
    UNION ALL
    SELECT field || (c.value ->> '$[0]'), place || iif(c.value ->> '$[2]' = 'gap', '', printf('%8d', c.value ->> '$[1]')),
      c.value ->> '$[2]', c.value ->> '$[3]', c.value ->> '$[4]', c.value ->> '$[5]'
    FROM pair AS p, json_each(CASE
      WHEN a_type = 'array' AND b_type = 'array' THEN (
        WITH items AS ( -- i is an index in the old list, and j in the new one
          SELECT key AS i, NULL AS j, json_array(type, value) AS content, {{mergekey}} AS name FROM json_each(p.a) AS item
          UNION ALL
          SELECT NULL, key, json_array(type, value), {{mergekey}} FROM json_each(p.b) AS item),
        keyed AS (
          SELECT i, j, content, iif(count(i) OVER same < 2 AND count(j) OVER same < 2, 'key ' || name, NULL) AS merge_key
          FROM items WINDOW same AS (PARTITION BY name)),
        anchored AS ( -- other is an anchor's index in the other version, and NULL for the remaining items
          SELECT *, iif(count(i) OVER same = 1 AND count(j) OVER same = 1,
            sum(coalesce(i, j)) OVER same - coalesce(i, j), NULL) AS other
          FROM keyed WINDOW same AS (PARTITION BY coalesce(merge_key, content))),
        ordered AS (
          SELECT *, other <> coalesce(i, j) AND (other < max(other) OVER up OR other > min(other) OVER down) AS moved
          FROM anchored
          WINDOW up AS (PARTITION BY i IS NULL ORDER BY coalesce(i, j) ROWS UNBOUNDED PRECEDING),
            down AS (PARTITION BY i IS NULL ORDER BY coalesce(i, j) DESC ROWS UNBOUNDED PRECEDING)),
        placed AS ( -- a gap is identified by the number of anchors before it that have not moved
          SELECT i, j, content, other, moved, coalesce(merge_key, iif(other IS NULL, total(NOT moved) OVER up, content)) AS part
          FROM ordered WINDOW up AS (PARTITION BY i IS NULL ORDER BY coalesce(i, j) ROWS UNBOUNDED PRECEDING)),
        parts AS ( -- a gap with at most one item in each version needs no walk
          SELECT moved, max(i) AS i, max(j) AS j, count(i) > 1 OR count(j) > 1 AS is_gap,
            group_concat(content) FILTER (WHERE j IS NULL) AS x, group_concat(content) FILTER (WHERE i IS NULL) AS y,
            json_group_array(json_array(i, j, content || '')) FILTER (WHERE other IS NULL) AS gap
          FROM placed GROUP BY part HAVING moved OR x IS NOT y)
        SELECT json_group_array(CASE
          WHEN move.value THEN json_array('[' || j || ']', 2 * j, 'text', '(position ' || i || ')', 'text', '(position ' || j || ')')
          WHEN is_gap THEN json_array('', NULL, 'gap', gap, 'gap', NULL)
          ELSE {{itemchange}} END)
        FROM parts, json_each('[1,0]') AS move WHERE iif(move.value, moved, x IS NOT y))
      WHEN a_type = 'gap' THEN (
        WITH items AS NOT MATERIALIZED ( -- k numbers the items of each version from 1
          SELECT *, j IS NULL AS is_old, row_number() OVER (PARTITION BY j IS NULL ORDER BY i, j) AS k
          FROM (SELECT value ->> '$[0]' AS i, value ->> '$[1]' AS j, value ->> '$[2]' AS content FROM json_each(p.a))),
        counted AS (
          SELECT *, dense_rank() OVER (ORDER BY content) AS code,
            row_number() OVER (PARTITION BY content, is_old ORDER BY k DESC) AS copies_left
          FROM items),
        cells AS ( -- a code for the content, and the k of its twin: the other version's item with as many copies left, or 0
          SELECT is_old, printf('%7d%7d', code, sum(k) OVER (PARTITION BY code, copies_left) - k) AS cell
          FROM counted ORDER BY k),
        tapes AS ( -- unlike JSON, a blob with cells of one size can be indexed without a scan
          SELECT CAST(group_concat(cell, '') FILTER (WHERE is_old) AS BLOB) AS old_tape, sum(is_old) AS old_length,
            CAST(group_concat(cell, '') FILTER (WHERE NOT is_old) AS BLOB) AS new_tape, sum(NOT is_old) AS new_length
          FROM cells),
        steps AS (
          SELECT key AS number, value AS step FROM tapes, json_each((
            WITH RECURSIVE walk(by_position, step, m, n) AS ( -- the steps so far have read m old items and n new ones
              SELECT value, NULL, 0, 0 FROM json_each('[0,1]')
              UNION ALL
              SELECT by_position, value, m + (value <> 'insert'), n + (value <> 'remove')
              FROM walk, json_each(json_quote(CASE
                WHEN m = old_length THEN 'insert'
                WHEN n = new_length THEN 'remove'
                WHEN {{code old_tape; m}} = {{code new_tape; n}} THEN 'keep'
                WHEN by_position THEN 'edit'
                -- An item is spare if its twin is missing or has been read.
                WHEN {{twin old_tape; m}} <= n THEN iif({{twin new_tape; n}} <= m, 'edit', 'remove')
                WHEN {{twin new_tape; n}} <= m THEN 'insert'
                -- Neither is spare, so skip the one that would have to wait longer for its twin.
                ELSE iif({{twin old_tape; m}} - n < {{twin new_tape; n}} - m, 'insert', 'remove') END))
              WHERE m < old_length OR n < new_length)
            SELECT json_group_array(step) FROM walk WHERE step IS NOT NULL
            GROUP BY by_position ORDER BY sum(step = 'keep') DESC, count(*), by_position LIMIT 1))),
        numbered AS ( -- each item, with the number of the step that reads it
          SELECT is_old, max(i) AS i, max(j) AS j, max(content) AS content, max(number) AS number FROM (
            SELECT is_old, k, i, j, content, NULL AS number FROM items
            UNION ALL
            SELECT side.value, row_number() OVER (PARTITION BY side.value ORDER BY number), NULL, NULL, NULL, number
            FROM steps, json_each('[1,0]') AS side WHERE step <> iif(side.value, 'insert', 'remove'))
          GROUP BY is_old, k),
        paired AS (
          SELECT max(i) AS i, max(j) AS j, max(iif(is_old, content, NULL)) AS x, max(iif(is_old, NULL, content)) AS y
          FROM numbered GROUP BY number)
        SELECT json_group_array({{itemchange}}) FROM paired WHERE x IS NOT y)
      ELSE (
        SELECT json_group_array(json_array(iif(typeof(key) = 'text', '.' || key, '[' || key || ']'), j, x_type, x, y_type, y))
        FROM (
          SELECT key, max(j) AS j, max(x_type) AS x_type, max(x) AS x, max(y_type) AS y_type, max(y) AS y FROM (
            SELECT key, NULL AS j, type AS x_type, value AS x, NULL AS y_type, NULL AS y
            FROM json_each(iif(p.a_type IN ('object', 'array'), p.a, NULL))
            UNION ALL
            SELECT key, id, NULL, NULL, type, value FROM json_each(iif(p.b_type IN ('object', 'array'), p.b, NULL)))
          GROUP BY key)
        WHERE (x_type, x) IS NOT (y_type, y))
      END) AS c
    WHERE a_type IN ('object', 'array', 'gap') OR b_type IN ('object', 'array'))
  SELECT json_group_array(json_array(substr(field, 1 + (field GLOB '.*')), was, now)) FROM (
    SELECT field, {{leaf a_type; a}} AS was, {{leaf b_type; b}} AS now FROM pair
    -- An object or list that gets its first item or loses its last is neither new nor gone: the item has the row.
    WHERE iif(a_type = b_type, a_type NOT IN ('object', 'array', 'gap') AND a IS NOT b, coalesce(was, now) IS NOT NULL)
    ORDER BY b_type IS NULL, iif(b_type IS NULL, field, place)))) AS f
WHERE kv.version > 1;
