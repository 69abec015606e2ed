  SELECT CASE
    WHEN NEW.key IS NULL THEN RAISE(FAIL, 'key is NULL; did a subquery find no row?')
    WHEN NEW.id > 0 AND NEW.id <= (SELECT seq FROM sqlite_sequence WHERE name = 'proposal')
      THEN RAISE(FAIL, 'this id has been used; leave it out')
    WHEN NEW.verb = 'delete' THEN NULL
    WHEN body IS NULL
      THEN RAISE(FAIL, 'value and patch are both NULL; did a subquery find no row? To delete, use DELETE FROM all_objects')
    WHEN NEW.key = 'compact_rev_key' THEN NULL -- its value is a revision
    WHEN iif(typeof(body) = 'text' AND json_valid(body), json_type(body), NULL) IS NOT 'object'
      THEN RAISE(FAIL, 'value or patch must be the text of a JSON object')
    WHEN length(CAST(body AS BLOB)) > 3145728 OR length(CAST(json(body) AS BLOB)) > 1572864
      THEN RAISE(FAIL, 'the object is too large: the limit is 1.5 MiB')
  END FROM (SELECT coalesce(NEW.value, NEW.patch) AS body);

  -- The API server would drop a null or store an empty value, so a write may not add one.
  SELECT RAISE(FAIL, 'a value is NULL; did a subquery find no row? Leave the field out, or use json_remove')
  FROM json_tree(NEW.value) AS f, (SELECT json_extract(NEW.value, '$.kind') AS kind)
  WHERE CASE
    WHEN f.type <> 'null' OR f.fullkey || '.' GLOB '$.status.*' OR f.fullkey GLOB '*.metadata.creationTimestamp' THEN 0
    WHEN EXISTS (SELECT * FROM kv WHERE key = NEW.key AND value = NEW.value) THEN 0 -- an earlier version
    ELSE coalesce(
      (SELECT was.type <> 'null' FROM live CROSS JOIN kv USING (id), json_tree(iif(json_valid(kv.value), kv.value, NULL)) AS was
        WHERE live.key = NEW.key AND was.fullkey = f.fullkey),
      CASE
        WHEN f.fullkey GLOB '$.metadata*' THEN f.path <> '$.metadata' OR f.key NOT IN
          ('uid', 'resourceVersion', 'generation', 'managedFields', 'deletionTimestamp', 'deletionGracePeriodSeconds')
        WHEN f.path GLOB '*.metadata.labels' OR f.path GLOB '*.metadata.annotations' THEN 1
        WHEN f.fullkey = '$.rules' AND json_type(NEW.value, '$.aggregationRule') = 'object' THEN 0 -- the server fills it in
        WHEN f.fullkey GLOB '*.openAPIV3Schema.*' AND (f.key = 'default' OR f.path GLOB '*.enum') THEN 0
        -- A custom resource whose schema may allow it.
        WHEN EXISTS (SELECT * FROM (
            SELECT value AS crd FROM live JOIN kv USING (id)
              WHERE live.key GLOB '/registry/apiextensions.k8s.io/customresourcedefinitions/*' AND json_valid(value)
            UNION ALL SELECT value FROM proposal WHERE status = 'pending' AND json_valid(value))
          WHERE (json_extract(crd, '$.spec.names.kind') = kind
                AND instr(json_extract(NEW.value, '$.apiVersion'), json_extract(crd, '$.spec.group') || '/') = 1
              OR instr(NEW.key, '/registry/' || json_extract(crd, '$.spec.group') || '/'
                || json_extract(crd, '$.spec.names.plural') || '/') = 1)
            AND (instr(json(crd), '"nullable":true') OR instr(json(crd), 'preserve-unknown-fields":true'))) THEN 0
        -- The server itself stores some empty fields as null, and a copy of an object has them too.
        ELSE NOT EXISTS (SELECT * FROM kv WHERE instr(value, '"' || f.key || '":null')
          AND (key = NEW.key OR iif(json_valid(value), json_extract(value, '$.kind'), NULL) = kind))
      END)
  END;

  SELECT RAISE(FAIL, 'the key''s namespace does not exist; INSERT the Namespace first')
  FROM (SELECT substr(rest, 1, instr(rest, '/') - 1) AS namespace
    FROM (SELECT substr(NEW.key, length(prefix) + 1) AS rest FROM resource WHERE instr(NEW.key, prefix) = 1)
    WHERE NEW.verb IS NULL AND instr(rest, '/')) AS n
  WHERE NOT EXISTS (SELECT * FROM live WHERE key IN (NEW.key, '/registry/namespaces/' || n.namespace))
    AND NOT EXISTS (SELECT * FROM proposal
      WHERE key IN ('Namespace ' || n.namespace, '/registry/namespaces/' || n.namespace) AND status = 'pending');

  -- No dry run shows that two rows of one statement contradict each other. proposal.sql covers earlier statements.
  SELECT max(CASE
    WHEN p.verb = 'delete' THEN CASE
      WHEN NEW.verb = 'delete' OR json_type(seen, '$.metadata.finalizers') IS NULL
        THEN RAISE(FAIL, 'a pending proposal deletes this object')
      END
    WHEN NEW.verb = 'update' AND (NEW.value = seen OR EXISTS (
        -- Each side has a value, the version that it replaces, and a patch. A field that it keeps occurs twice.
        SELECT * FROM (
          SELECT v.key / 3 AS side, f.fullkey
          FROM json_each(json_array(NEW.value, iif(NEW.value IS NULL, NULL, seen), NEW.patch, p.value,
              iif(p.value IS NULL, NULL, coalesce((SELECT value FROM kv WHERE id = p.base), seen)), p.patch)) AS v,
            json_tree(v.value) AS f
          WHERE f.type NOT IN ('object', 'array') GROUP BY 1, 2, f.atom HAVING count(*) = 1)
        GROUP BY fullkey HAVING min(side) < max(side)))
      THEN RAISE(FAIL, 'conflict: the statement changes the same field twice')
  END) FROM proposal AS p, (SELECT (SELECT value FROM kv WHERE id = NEW.base) AS seen)
  WHERE NEW.verb IN ('update', 'delete') AND p.key = NEW.key AND p.status = 'pending' AND p.error IS NULL;
