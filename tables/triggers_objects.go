package tables

import (
	"fmt"
	"strings"
)

// The triggers of all_objects create, change and delete an object of any kind:
//
//	UPDATE all_objects SET json = json_set(json, '$.spec.paused', json('true')) WHERE kind = 'Deployment';
//
// Each adds a proposal with a verb, which api/edits.go applies. sqlite3 cannot show a refusal that comes after the
// commit, so the triggers reject what is certain to be refused. They copy no kind's validation.

// objectTriggers returns the triggers that make all_objects writable.
func objectTriggers() []View {
	const view = "all_objects"
	// A row that stays the same needs no proposal, unless the statement may mean to undo one that it cannot see yet.
	const changed = `(NEW.json IS NOT OLD.json
  OR EXISTS (SELECT * FROM proposal WHERE key = OLD.key AND status = 'pending'))
  AND `
	return []View{
		trigger(view, "create", "INSERT", noUserTrigger(view, "INSERT"),
			reject("INSERT INTO "+view, requireObject, rejectEncrypted(newJSON), rejectOtherColumns, rejectName()),
			"INSERT INTO proposal (command, verb, value, key) SELECT 'INSERT INTO all_objects', 'create', j, key"+fromNew),
		trigger(view, "edit", "UPDATE", changed+noUserTrigger(view, "UPDATE"),
			reject("UPDATE "+view, rejectEncrypted("OLD.json"), requireObject),
			propose("UPDATE "+view, "update", "OLD.key", "base, value", "id, json("+newJSON+")")),
		trigger(view, "remove", "DELETE", noUserTrigger(view, "DELETE"),
			propose("DELETE FROM "+view, "delete", "OLD.key", "uid", "uid")),
	}
}

// newJSON is the written value as text. sqlite3's readfile returns a blob of text, and jsonb_set one of JSONB.
const newJSON = "iif(typeof(NEW.json) <> 'blob' OR json_valid(CAST(NEW.json AS TEXT)), " +
	"CAST(NEW.json AS TEXT), json(NEW.json))"

const requireObject = `SELECT CASE
    WHEN j IS NULL THEN RAISE(FAIL, 'json must be a JSON object, but is NULL; did a subquery find no row?')
    WHEN NOT json_valid(j) THEN RAISE(FAIL, 'json must be a JSON object, but is not valid JSON')
    WHEN json_type(j, '$.apiVersion') IS NOT 'text' OR json_type(j, '$.kind') IS NOT 'text'
      THEN RAISE(FAIL, 'json must be a whole JSON object, with apiVersion and kind')
  END FROM (SELECT ` + newJSON + ` AS j);`

// rejectOtherColumns lets an INSERT repeat the object's kind, namespace and name, but set nothing else beside it.
const rejectOtherColumns = `SELECT RAISE(FAIL, 'only json can be written in all_objects')
  FROM (SELECT ` + newJSON + ` AS j)
  WHERE coalesce(NEW.api_group, NEW.resource, NEW.created, NEW.uid, NEW.key, NEW.id) IS NOT NULL
    OR NEW.kind <> json_extract(j, '$.kind')
    OR NEW.namespace <> coalesce(json_extract(j, '$.metadata.namespace'), iif(NEW.namespace = '', '', 'default'))
    OR NEW.name <> coalesce(json_extract(j, '$.metadata.name'), '');`

// rejectEncrypted fails the statement, so that the new values are not even stored in a proposal.
func rejectEncrypted(object string) string {
	return fmt.Sprintf(`SELECT RAISE(FAIL, 'this Secret is encrypted, so all_objects hides its fields; use kubectl')
  WHERE json_extract(%[1]s, '$.kind') = 'Secret' AND json_extract(%[1]s, '$.data') GLOB 'k8s:enc:*';`, object)
}

// definitions selects the value of each CRD.
const definitions = `SELECT value AS crd FROM live JOIN kv USING (id)
      WHERE live.key GLOB '/registry/apiextensions.k8s.io/customresourcedefinitions/*' AND json_valid(value)`

// rejectName rejects a name that is taken and a namespace that is missing.
//
// Outside the built-in kinds and the CRDs, it is not certain that a kind has a namespace at all.
func rejectName() string {
	var namespaced []string
	for _, t := range All() {
		for _, r := range t.Resources {
			if t.Namespaced {
				namespaced = append(namespaced, r.Group+"/"+r.Resource)
			}
		}
	}
	return `SELECT CASE
    WHEN EXISTS (SELECT * FROM resource AS r CROSS JOIN live AS l CROSS JOIN kv USING (id)
        WHERE r.api_group = n.api_group AND l.key IN (prefix || n.name, prefix || n.namespace || '/' || n.name)
          AND iif(json_valid(value), json_extract(value, '$.kind'), NULL) = kind
          AND NOT EXISTS (SELECT * FROM proposal WHERE key = l.key AND status = 'pending' AND verb = 'delete'
            AND error IS NULL))
      THEN RAISE(FAIL, 'an object of this kind and name already exists; UPDATE it, or DELETE it first')
    WHEN n.name <> '' AND EXISTS (SELECT * FROM proposal WHERE key = n.key AND status = 'pending'
        AND json_extract(value, '$.apiVersion') = json_extract(j, '$.apiVersion'))
      THEN RAISE(FAIL, 'an object of this kind and name already exists in a pending proposal')
    WHEN NOT EXISTS (SELECT * FROM proposal WHERE status = 'pending' AND verb IS NOT 'delete'
        AND key IN ('Namespace ' || n.namespace, '/registry/namespaces/' || n.namespace))
      AND NOT EXISTS (SELECT * FROM live AS l WHERE key = '/registry/namespaces/' || n.namespace
        AND NOT EXISTS (SELECT * FROM proposal WHERE key = l.key AND status = 'pending' AND verb = 'delete'
            AND error IS NULL))
      AND (instr(' ` + strings.Join(namespaced, " ") + ` ',
          ' ' || n.api_group || '/' || lower(iif(kind GLOB '*y', rtrim(kind, 'y') || 'ie',
            iif(kind GLOB '*ss', kind || 'e', rtrim(kind, 's')))) || 's ')
        OR EXISTS (SELECT * FROM (` + definitions + `)
          WHERE json_extract(crd, '$.spec.group', '$.spec.names.kind', '$.spec.scope')
            = json_array(n.api_group, kind, 'Namespaced')))
      THEN RAISE(FAIL, 'the object''s namespace does not exist, or is being deleted; INSERT the Namespace first')
    END` + fromNew
}

// fromNew describes the inserted object. Until the server fills in its key, that is its kind and name, with the
// namespace unless that is default.
const fromNew = `
  FROM (SELECT *, substr(version, 1, max(instr(version, '/') - 1, 0)) AS api_group,
      kind || coalesce(' ' || iif(namespace = 'default' OR kind = 'Namespace', '', namespace || '/') || name, '') AS key
    FROM (SELECT j, json_extract(j, '$.apiVersion') AS version, json_extract(j, '$.kind') AS kind,
        coalesce(nullif(json_extract(j, '$.metadata.namespace'), ''), 'default') AS namespace,
        json_extract(j, '$.metadata.name') AS name
      FROM (SELECT json(` + newJSON + `) AS j))) AS n;`
