package tables

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kuberow/internal/base/sqltoken"
)

// Conn is one connection, or a transaction. A temporary view exists only there, so a pool will not do for one.
type Conn interface {
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
}

// Temporary creates the views that are not in the file on one connection, even a read-only one.
type Temporary struct {
	conn    Conn
	file    schema
	views   map[string]View
	session map[string]bool // the user's temporary tables and views
	created map[string]bool
}

// NewTemporary reads which names are in use. It creates nothing yet.
func NewTemporary(ctx context.Context, conn Conn) (*Temporary, error) {
	file, err := installed(ctx, conn)
	if err != nil {
		return nil, err
	}
	session, err := readSchema(ctx, conn, "temp")
	if err != nil {
		return nil, err
	}
	t := &Temporary{
		conn: conn, file: file, views: file.temporary(), session: map[string]bool{}, created: map[string]bool{},
	}
	for name := range session.objects {
		t.session[name] = true
	}
	return t, nil
}

// Definitions returns the CREATE VIEW statement of each temporary view, by name.
func (t *Temporary) Definitions() map[string]string {
	definitions := map[string]string{}
	for name, v := range t.views {
		definitions[name] = v.SQL
	}
	return definitions
}

// CreateFor creates the views that a statement of kuberow's own names. They hide a user's tables of the same names.
func (t *Temporary) CreateFor(ctx context.Context, statement string) error {
	return t.create(ctx, namesIn(statement))
}

// namesIn returns the names in kuberow's own SQL, where a string is never a name.
func namesIn(sql string) []string {
	names := map[string]bool{}
	for _, token := range sqltoken.Words(sql) {
		if token[0] != '\'' {
			names[sqltoken.Name(token)] = true
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// create creates those of the names that are temporary views, and the views that they read.
func (t *Temporary) create(ctx context.Context, names []string) error {
	var script strings.Builder
	for ; len(names) > 0; names = names[1:] {
		name := names[0]
		if !t.isView(name) || t.created[name] {
			continue
		}
		t.created[name] = true
		query, reads := t.query(name)
		names = append(names, reads...)
		script.WriteString("CREATE TEMP VIEW " + quote(name) + " AS\n" + query + "\n;")
	}
	return t.exec(ctx, script.String())
}

func (t *Temporary) isView(name string) bool {
	_, exists := t.views[name]
	return exists || name == AllSchema || name == AllDescriptions
}

func (t *Temporary) isUsers(name string) bool { return t.session[name] || t.file.taken(name) }

// query returns the query of a view, and the temporary views that it reads.
//
// SQLite would resolve its names to a user's tables, if there are any of those names. Common table expressions take
// precedence over both.
func (t *Temporary) query(view string) (query string, reads []string) {
	query = t.body(view)
	var own []string
	for _, name := range namesIn(query) {
		switch {
		case name == view:
		case t.isView(name) && t.isUsers(name):
			inner, more := t.query(name)
			own = append(own, quote(name)+" AS NOT MATERIALIZED ("+inner+"\n)")
			reads = append(reads, more...)
		case t.isView(name):
			reads = append(reads, name)
		case t.session[name]:
			own = append(own, quote(name)+" AS NOT MATERIALIZED (SELECT * FROM main."+quote(name)+")")
		}
	}
	if own != nil {
		query = "WITH " + strings.Join(own, ", ") + " SELECT * FROM (" + query + "\n)"
	}
	return query, reads
}

// These temporary views are like sqlite_schema and schema_descriptions, but also cover the views that the file lacks.
const (
	AllSchema       = "kuberow_schema"
	AllDescriptions = "kuberow_descriptions"
)

func (t *Temporary) body(view string) string {
	switch view {
	case AllSchema:
		query := "SELECT type, name, tbl_name, sql FROM main.sqlite_schema"
		var rows []string
		for _, name := range slices.Sorted(maps.Keys(t.views)) {
			if _, isStored := t.file.objects[name]; !isStored {
				rows = append(rows, fmt.Sprintf("('view', %s, %[1]s, %s)", text(name), text(t.views[name].SQL)))
			}
		}
		if rows == nil {
			return query
		}
		return query + " UNION ALL SELECT * FROM (VALUES " + strings.Join(rows, ", ") + ")"
	case AllDescriptions:
		stored, err := View{SQL: t.file.objects["schema_descriptions"].SQL}.body()
		if err != nil {
			return "SELECT * FROM schema_descriptions" // SQLite reports what the file lacks
		}
		return strings.ReplaceAll(stored, "sqlite_schema", AllSchema)
	}
	_, query, _ := strings.Cut(t.views[view].SQL, " AS\n")
	return query
}

// drop drops what create has created.
func (t *Temporary) drop(ctx context.Context) error {
	var script strings.Builder
	for name := range t.created {
		script.WriteString("DROP VIEW IF EXISTS temp." + quote(name) + ";")
	}
	return t.exec(ctx, script.String())
}

// exec changes the temporary schema, which the pragma query_only also forbids. It ignores a cancellation, because the
// pragma must be set again.
func (t *Temporary) exec(ctx context.Context, script string) error {
	if script == "" {
		return nil
	}
	ctx = context.WithoutCancel(ctx)
	var wasQueryOnly bool
	err := t.conn.QueryRowContext(ctx, "PRAGMA query_only").Scan(&wasQueryOnly)
	if err != nil {
		return err
	}
	if !wasQueryOnly {
		_, err := t.conn.ExecContext(ctx, script)
		return err
	}
	_, err = t.conn.ExecContext(ctx, "PRAGMA query_only = 0;"+script)
	_, restoreErr := t.conn.ExecContext(ctx, "PRAGMA query_only = 1")
	return errors.Join(err, restoreErr)
}
