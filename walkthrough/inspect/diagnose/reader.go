package diagnose

import (
	"context"
	"strings"

	"github.com/jmoiron/sqlx"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/tables"
)

// A reader runs queries in one transaction.
type reader struct {
	tx         *sqlx.Tx
	logs       bool
	views      views
	statements map[string]*sqlx.Stmt // preparing one costs more than running it; the transaction closes them

	beforePrepare func(ctx context.Context, statement string) error // creates the views that it reads

	working      map[[2]string]bool // the keys and symptoms that the network model refutes
	networkError error              // why there is no network model

	// What the searches for origins share.
	versions     map[string][]*version
	origins      map[[3]string]origin
	keysByFolder map[string][]string
	past         *past // nil until one needs it

	scheduled map[schema.GroupResource][]runtime.Object // what the scheduler reads; nil until a rollout needs it
}

func newReader(ctx context.Context, tx *sqlx.Tx, logs bool) (*reader, error) {
	temporary, err := tables.NewTemporary(ctx, tx)
	if err != nil {
		return nil, err
	}
	r := &reader{tx: tx, logs: logs, views: temporary.Definitions(), statements: map[string]*sqlx.Stmt{}}
	r.beforePrepare = temporary.CreateFor
	r.working = map[[2]string]bool{}
	r.versions = map[string][]*version{}
	r.origins = map[[3]string]origin{}
	return r, nil
}

func (r *reader) closePast() {
	if r.past != nil {
		r.past.close()
		r.past = nil
	}
}

// views are the CREATE VIEW statements of the temporary views, such as the rules, by name.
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
		if err := r.beforePrepare(ctx, query); err != nil {
			return err
		}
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
	return r.query(ctx, into, query+` WHERE key IN `+listed, jsonList(objects.keys))
}
