-- field_owners: one row per field of a current object and manager that owns it, from metadata.managedFields.
--   SELECT field, manager FROM field_owners WHERE object = 'deployments/default/web';
-- A field can have several owners, or none. managedFields names a list item by its keys or its value, so the query walks
-- down the object too, to find the item's index. An item that the object no longer has gets no row.
--
-- view: field_owners

CREATE VIEW field_owners AS
SELECT {{named l.key}} AS object, -- such as deployments/default/web
  f.value AS field, -- its path as in the view changes, such as spec.ports[0].port
  entry.value ->> '$.manager' AS manager, -- the name that the writer gave itself
  entry.value ->> '$.operation' AS operation, -- Apply for server-side apply, and Update for any other write
  entry.value ->> '$.subresource' AS subresource, -- such as status or scale; NULL for the object itself
  l.key, -- the object's key, which is faster to filter by than object
  l.id -- kv.id of the object's current version
FROM live AS l JOIN kv USING (id)
JOIN json_each(iif(json_valid(kv.managed_fields), kv.managed_fields, NULL)) AS entry
JOIN json_each((
  WITH RECURSIVE walk(field, fields, content) AS ( -- content is NULL unless the field is an object or a list
    SELECT '', entry.value -> '$.fieldsV1', iif(json_valid(kv.value), kv.value, NULL)
    UNION ALL
    SELECT field || iif(step.key GLOB 'f:*', '.' || substr(step.key, 3), '[' || part.key || ']'), step.value,
      iif(part.type IN ('object', 'array'), part.value, NULL)
    FROM walk JOIN json_each(fields) AS step LEFT JOIN json_each(content) AS part ON CASE substr(step.key, 1, 2)
      WHEN 'f:' THEN part.key = substr(step.key, 3)
      WHEN 'i:' THEN part.key = 0 + substr(step.key, 3)
      WHEN 'v:' THEN part.value = json_extract(substr(step.key, 3), '$')
      WHEN 'k:' THEN part.type = 'object' AND NOT EXISTS (
        SELECT key, value FROM json_each(substr(step.key, 3)) EXCEPT SELECT key, value FROM json_each(part.value))
    END
    WHERE step.type = 'object' AND (step.key GLOB 'f:*' OR part.key IS NOT NULL))
  -- The member "." means that a manager owns an object or item itself, besides some of its fields.
  SELECT json_group_array(substr(field, 2)) FROM walk
  WHERE field <> '' AND (fields = '{}' OR json_type(fields, '$."."') IS NOT NULL))) AS f
WHERE entry.type = 'object';
