package tables

// Users may add their own tables, views, indexes and triggers to cluster.db. This file tells them from the views
// that this package installed, which are the only ones it may replace or drop.

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"
)

// The second line of an installed view is one of these comments.
const (
	builtinMark = "-- managed by kuberow: edits are overwritten\n"
	customMark  = "-- made for " // followed by PLURAL.GROUP
)

// unmarked identifies the built-in views of releases that wrote no builtinMark, by a fragment of their text.
var unmarked = map[string]string{
	"changes":     "FROM kv JOIN kv AS prev ON prev.id = kv.prev_id JOIN json_",
	"clock":       "FROM clock_pin",
	"history":     "FROM kv LEFT JOIN request AS r ON r.id = kv.request_id",
	"lab":         "FROM kv WHERE key = '/registry/configmaps/kube-public/lab'",
	"labels":      "label.value, l.key\nFROM label JOIN live AS l ON l.key = label.key",
	"object":      "FROM kv LEFT JOIN kv AS prev",
	"raft_status": "FROM raft_member AS m CROSS JOIN (",
	"verdicts":    "AS heard))) AS said",
	"why":         "WITH RECURSIVE chain(step, key, request_id)",
}

// schemaObject is a row of sqlite_schema.
type schemaObject struct{ Type, Name, Table, SQL string }

// schema is indexed by lowercase name, because SQLite ignores case. Triggers have their own namespace.
type schema struct {
	objects, triggers map[string]schemaObject
	triggersOn        map[string][]string // the CREATE TRIGGER statements of each view
	log               *slog.Logger        // for edits that are discarded; may be nil
}

// installed reads the schema of the file.
func installed(ctx context.Context, db Conn) (schema, error) { return readSchema(ctx, db, "main") }

// readSchema reads the schema of the database main or temp.
func readSchema(ctx context.Context, db Conn, database string) (schema, error) {
	var rows []schemaObject
	result, err := db.QueryContext(ctx,
		`SELECT type, name, tbl_name AS "table", sql FROM `+database+`.sqlite_schema WHERE sql IS NOT NULL`)
	if err != nil {
		return schema{}, fmt.Errorf("read installed views: %w", err)
	}
	defer result.Close()
	if err := cmp.Or(sqlx.StructScan(result, &rows), result.Err()); err != nil {
		return schema{}, fmt.Errorf("read installed views: %w", err)
	}
	s := schema{objects: map[string]schemaObject{}, triggers: map[string]schemaObject{}, triggersOn: map[string][]string{}}
	for _, o := range rows {
		name := strings.ToLower(o.Name)
		table := strings.ToLower(o.Table)
		if o.Type == "trigger" {
			s.triggers[name] = o
			s.triggersOn[table] = append(s.triggersOn[table], o.SQL)
		} else {
			s.objects[name] = o
		}
	}
	return s, nil
}

// hasViews reports whether any release has installed its views.
func (s schema) hasViews() bool { return s.objects["object"].builtin() }

// taken reports whether a name that this package would install belongs to something else.
func (s schema) taken(name string) bool {
	o, exists := s.objects[strings.ToLower(name)]
	if !exists || o.customResource() != "" {
		return false
	}
	ours := o.builtin() && reserved(o.Name)
	return !ours
}

// builtin reports whether a view that has a built-in name also has a built-in text, of this or an earlier release.
func (o schemaObject) builtin() bool {
	body, ok := strings.CutPrefix(o.SQL, "CREATE VIEW "+o.Name+" AS\n")
	fragment := unmarked[o.Name]
	if strings.HasSuffix(o.Name, "_row") {
		fragment = "\nFROM object AS o"
	} else if fragment == "" {
		fragment = "\nFROM live AS l JOIN " + o.Name + "_row AS r USING (id)\n"
	}
	return ok && (strings.HasPrefix(body, builtinMark) || strings.Contains(body, fragment))
}

// builtinTrigger is builtin for a trigger. The names that earlier releases installed need no builtinMark.
func (o schemaObject) builtinTrigger() bool {
	suffix := strings.TrimPrefix(o.Name, o.Table+"_")
	wasReleased := slices.Contains([]string{"delete", "no_insert", "replicas", "update"}, suffix)
	return strings.Contains(o.SQL, builtinMark) || wasReleased && strings.Contains(o.SQL, "INSERT INTO proposal (key")
}

// customResource returns the PLURAL.GROUP that the view was installed for, or "" if it was not.
// A copy that a user saved under another name has the mark too, but the mark does not match its name.
func (o schemaObject) customResource() string {
	body, ok := strings.CutPrefix(o.SQL, "CREATE VIEW "+quote(o.Name)+" AS\n"+customMark)
	line, _, _ := strings.Cut(body, "\n")
	resource, explicit, _ := strings.Cut(line, " as ")
	plural, _, _ := strings.Cut(resource, ".")
	name := strings.TrimSuffix(o.Name, "_row")
	matchesMark := name == resource || name == plural || o.Name == explicit
	if ok && matchesMark {
		return resource
	}
	return ""
}

// customHeader returns the lines before the query of one of a custom resource's views.
func (t Table) customHeader(view string) string {
	mark := customMark + t.qualified()
	if t.Name != t.Resource && t.Name != t.qualified() {
		mark += " as " + view
	}
	header := "CREATE VIEW " + quote(view) + " AS\n" + mark + "\n"
	if strings.HasSuffix(view, "_row") {
		return header
	}
	return header + block(description{view, "one row per custom resource of " + t.qualified()}, t.described) + "\n"
}

func (t Table) qualified() string { return t.Resource + "." + t.Group }
