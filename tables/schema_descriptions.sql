-- schema_descriptions: one row per table, view and column, with a description of it.
--   SELECT column_name, description FROM schema_descriptions WHERE table_name = 'pods';
--
-- view: schema_descriptions
--
-- Each view begins with a block of comments that ends at an empty line (describe.go); this view's block also covers
-- the tables. A block becomes a JSON array with one array of "NAME: DESCRIPTION" for each table.

CREATE VIEW schema_descriptions AS
WITH entries AS MATERIALIZED (
  SELECT e.value AS items, substr(e.value, 3, instr(e.value, ': ') - 3) AS name, owner
  FROM (
    SELECT owner, '[["' || replace(replace(
      replace(replace(substr(block, 1, instr(block, char(10, 10)) - 1), '\', '\\'), '"', '\"'),
      char(10) || '--|   ', '","'), char(10) || '--| ', '"],["') || '"]]' AS list
    FROM (SELECT name AS owner, substr(sql, instr(sql, char(10) || '--| ') + 5) AS block FROM sqlite_schema
      WHERE type = 'view' AND instr(sql, char(10) || '--| '))
  ) JOIN json_each(iif(json_valid(list), list, NULL)) AS e
)
SELECT
  name || suffix AS table_name, -- the table or view
  iif(i.key = 0, NULL, substr(i.value, 1, instr(i.value, ': ') - 1)) AS column_name,
    -- the column; NULL in the row that describes the table or view itself
  iif(i.key = 0 AND suffix <> '', 'like ' || name || ', but with one row per stored version, including deleted ones',
    substr(i.value, instr(i.value, ': ') + 2)) AS description -- what it holds
FROM entries CROSS JOIN (SELECT '' AS suffix UNION ALL SELECT '_row')
CROSS JOIN json_each(iif(suffix = '', items, json_insert(items, '$[#]', 'id: kv.id of this version'))) AS i
WHERE owner IN (name, 'schema_descriptions') AND name || suffix IN (SELECT name FROM sqlite_schema);
