CREATE TRIGGER proposal_check BEFORE INSERT ON proposal WHEN NEW.status = 'pending' BEGIN
  -- sqlite3 cannot show a refusal that comes after the commit, so this rejects what is certain to fail.
  SELECT CASE
    WHEN body IS NULL
      THEN RAISE(ABORT, 'value and patch are both NULL; did a subquery find no row? To delete, use DELETE FROM all_objects')
    WHEN NEW.key = 'compact_rev_key' THEN NULL -- its value is a revision
    WHEN iif(typeof(body) = 'text' AND json_valid(body), json_type(body), NULL) IS NOT 'object'
      THEN RAISE(ABORT, 'value or patch must be the text of a JSON object')
    WHEN length(CAST(body AS BLOB)) > 3145728 OR length(CAST(json(body) AS BLOB)) > 1572864
      THEN RAISE(ABORT, 'the object is too large: the limit is 1.5 MiB')
  END FROM (SELECT coalesce(NEW.value, NEW.patch) AS body) WHERE NEW.verb IS NOT 'delete';

  -- A null would remove a field or empty it. Manifests have nulls for the server's own fields, and for unset ones.
  SELECT RAISE(ABORT, 'a value is NULL; did a subquery find no row? To remove a field, use json_remove')
  FROM json_tree(NEW.value) AS f
  WHERE f.type = 'null' AND f.fullkey NOT GLOB '$.status*' AND f.key IS NOT 'creationTimestamp' AND coalesce(
    (SELECT was.type <> 'null' FROM live CROSS JOIN kv USING (id), json_tree(iif(json_valid(kv.value), kv.value, NULL)) AS was
      WHERE live.key = NEW.key AND was.fullkey = f.fullkey),
    f.path GLOB '*.metadata.labels' OR f.path GLOB '*.metadata.annotations' OR f.path IN ('$.data', '$.stringData'));

  SELECT RAISE(ABORT, 'the key''s namespace does not exist; INSERT the Namespace first')
  FROM (SELECT substr(rest, 1, instr(rest, '/') - 1) AS namespace
    FROM (SELECT substr(NEW.key, length(prefix) + 1) AS rest FROM resource WHERE instr(NEW.key, prefix) = 1)
    WHERE NEW.verb IS NULL AND instr(rest, '/')) AS n
  WHERE NOT EXISTS (SELECT * FROM live WHERE key IN (NEW.key, '/registry/namespaces/' || n.namespace))
    AND NOT EXISTS (SELECT * FROM proposal
      WHERE key IN ('Namespace ' || n.namespace, '/registry/namespaces/' || n.namespace) AND status = 'pending');

  -- The views do not show pending writes, so the statement may have read what one of them is about to replace.
  SELECT CASE
    WHEN p.verb = 'delete' THEN CASE
      WHEN NEW.verb = 'delete' OR json_type(seen, '$.metadata.finalizers') IS NULL
        THEN RAISE(ABORT, 'a pending proposal deletes this object')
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
      THEN RAISE(ABORT, 'conflict: a pending proposal changes the same field; commit, and retry once it is done')
  END FROM proposal AS p, (SELECT (SELECT value FROM kv WHERE id = NEW.base) AS seen)
  WHERE NEW.verb IN ('update', 'delete') AND p.key = NEW.key AND p.status = 'pending';
END;

CREATE TRIGGER proposal_run AFTER INSERT ON proposal BEGIN
  SELECT RAISE(ABORT, 'this id has been used; leave it out') FROM sqlite_sequence WHERE name = 'proposal' AND seq >= NEW.id;
  -- SQLite's time stands still during a statement. total_changes() counts a statement's own rows only at its end, and
  -- until then those of this trigger, so it keeps its distance from the ID. A statement on a view has no own rows.
  UPDATE proposal SET command = coalesce(command, 'INSERT INTO proposal'),
    run = strftime('%s %f', 'now') || iif(command IS NULL, ' ' || (total_changes() - id), '')
  WHERE id = NEW.id;
END;
