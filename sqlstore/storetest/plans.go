package storetest

import (
	"context"
	"database/sql/driver"
	"fmt"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"testing"

	"modernc.org/sqlite"
)

// A statement that reads the whole of a large table costs nothing in a test and stops a
// server: one join without an index held the write lock for thirteen seconds. So SQLite explains each
// statement that the product runs in a test, and a SCAN of kv, live or request fails the test.
// What a test asks by itself is free.

// mayScan says which statements may, by the function that runs them or by their text, and why.
var mayScan = map[string]string{
	"sqlstore.check":                       "an invariant is about all rows",
	"reconcile.(*storeView).ownedOrEnding": "the garbage collector looks at everything once, when it starts",
	"api.stateCollector.objects":           "/metrics counts every object, once in a scrape",
	"tables.CellsOf":                       "its kv is a single row that is not stored",
	"sqlstore.(*Store).FinishUnrecorded":   "it runs at a start, and only if a proposal is pending",
	"inspect/diagnose.":                    "a diagnosis of the whole cluster looks at every object",
	"AND (0)":                              "never true, so nothing is read",
}

// planned is a connector whose connections have each new statement explained.
type planned struct {
	driver.Connector
	t testing.TB
}

// Connect is driver.Connector's.
func (p planned) Connect(ctx context.Context) (driver.Conn, error) {
	c, err := p.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	return plannedConn{c.(sqliteConn), p.t}, nil
}

// sqliteConn is what database/sql and the store use of the driver's connections.
type sqliteConn interface {
	driver.Conn
	driver.ConnBeginTx
	driver.ConnPrepareContext
	driver.ExecerContext
	driver.QueryerContext
	driver.Pinger
	driver.SessionResetter
	driver.Validator
	NewBackup(dst string) (*sqlite.Backup, error)
}

type plannedConn struct {
	sqliteConn
	t testing.TB
}

// PrepareContext is driver.ConnPrepareContext's.
func (c plannedConn) PrepareContext(ctx context.Context, query string) (driver.Stmt, error) {
	c.check(query)
	return c.sqliteConn.PrepareContext(ctx, query)
}

// ExecContext is driver.ExecerContext's.
func (c plannedConn) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Result, error) {
	c.check(query)
	return c.sqliteConn.ExecContext(ctx, query, args)
}

// QueryContext is driver.QueryerContext's.
func (c plannedConn) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	c.check(query)
	return c.sqliteConn.QueryContext(ctx, query, args)
}

// scans remembers what the plan of a statement scans, for all tests of the process.
var scans sync.Map // statement -> string

// explainable is one statement that has a plan: a script would be run behind its first statement.
var explainable = regexp.MustCompile(`(?is)^\s*(SELECT|WITH|INSERT|UPDATE|DELETE)\b[^;]*;?\s*$`)

// check fails the test when query scans a large table and is not excused.
func (c plannedConn) check(query string) {
	found, known := scans.Load(query)
	if !known {
		found = ""
		if explainable.MatchString(query) {
			found = c.scan(query)
		}
		scans.Store(query, found)
	}
	if found == "" {
		return
	}
	asker := asker()
	if asker == "" {
		return
	}
	for excused := range mayScan {
		if strings.Contains(asker+" "+query, excused) {
			return
		}
	}
	c.t.Errorf("%s reads a whole table (%s): give it an index to search, or CROSS JOIN in the right order\n%s", asker, found, query)
}

// scan gives the first step of the plan that reads all of a large table. The plan names a table by its alias.
func (c plannedConn) scan(query string) string {
	st, err := c.sqliteConn.PrepareContext(context.Background(), "EXPLAIN QUERY PLAN "+query)
	if err != nil {
		return "" // the statement itself will say so
	}
	defer st.Close()
	args := make([]driver.NamedValue, strings.Count(query, "?"))
	for i := range args {
		args[i].Ordinal = i + 1
	}
	rows, err := st.(driver.StmtQueryContext).QueryContext(context.Background(), args)
	if err != nil {
		return ""
	}
	defer rows.Close()
	for step := make([]driver.Value, 4); rows.Next(step) == nil; {
		words := strings.Fields(fmt.Sprint(step[3]))
		if len(words) < 2 || words[0] != "SCAN" || strings.Contains(fmt.Sprint(step[3]), "VIRTUAL TABLE") {
			continue
		}
		table := regexp.QuoteMeta(words[1])
		if regexp.MustCompile(`(?i)^(kv|live|request)$`).MatchString(table) ||
			regexp.MustCompile(`(?i)\b(kv|live|request)\s+(AS\s+)?`+table+`\b`).MatchString(query) {
			return fmt.Sprint(step[3])
		}
	}
	return ""
}

// asker names the function that runs the statement, "" for a test.
func asker() string {
	pc := make([]uintptr, 50)
	frames := runtime.CallersFrames(pc[:runtime.Callers(4, pc)])
	for f, more := frames.Next(); more; f, more = frames.Next() {
		switch {
		case strings.Contains(f.File, "_test.go"), strings.Contains(f.File, "test/"):
			return ""
		case strings.HasPrefix(f.Function, "kuberow/") && !strings.Contains(f.Function, "sqlstore.(*conn)"):
			return strings.TrimPrefix(f.Function, "kuberow/")
		}
	}
	return ""
}
