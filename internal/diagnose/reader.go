package diagnose

import (
	"context"
	"encoding/json"
	"strings"

	"github.com/jmoiron/sqlx"
)

// A reader runs queries in one transaction.
type reader struct {
	tx         *sqlx.Tx
	logs       bool
	views      views
	statements map[string]*sqlx.Stmt // preparing one costs more than running it; the transaction closes them
}

func newReader(ctx context.Context, tx *sqlx.Tx, logs bool) (*reader, error) {
	r := &reader{tx: tx, logs: logs, views: views{}, statements: map[string]*sqlx.Stmt{}}
	var found []struct{ Name, SQL string }
	err := r.query(ctx, &found, `SELECT name, sql FROM sqlite_schema
		WHERE type = 'view' AND (name GLOB '*problem*' OR name = 'object_symptoms')`)
	for _, v := range found {
		r.views[v.Name] = v.SQL
	}
	return r, err
}

// views are the CREATE VIEW statements of the rules, by name, as the database has them.
type views map[string]string

// subquery returns what to write after FROM to select from a view. Its text compiles faster than its name, because
// SQLite expands a view an extra time to learn its columns.
func (v views) subquery(name string) string {
	if query, ok := strings.CutPrefix(v[name], "CREATE VIEW "+name+" AS"); ok {
		return "(" + query + "\n)" // the query can end in a comment
	}
	return name
}

func (r *reader) query(ctx context.Context, into any, query string, args ...any) (err error) {
	statement := r.statements[query]
	if statement == nil {
		statement, err = r.tx.PreparexContext(ctx, query) //nolint:sqlclosecheck // the transaction closes it
		if err != nil {
			return err
		}
		r.statements[query] = statement
	}
	return statement.SelectContext(ctx, into, args...)
}

// A selection is all objects, or those with certain keys.
type selection struct {
	all  bool
	keys []string
}

// queryFor limits a query without WHERE to some objects. If there are none, it does not compile the query.
func (r *reader) queryFor(ctx context.Context, into any, query string, objects selection) error {
	if objects.all {
		return r.query(ctx, into, query)
	}
	if len(objects.keys) == 0 {
		return nil
	}
	keys, err := json.Marshal(objects.keys)
	if err != nil {
		return err
	}
	return r.query(ctx, into, query+` WHERE key IN (SELECT value FROM json_each(?))`, string(keys))
}
