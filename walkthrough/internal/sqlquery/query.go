// Package sqlquery runs SQL that a user wrote, so that canceling the context always stops it. A statement gets the
// temporary views of package tables that it needs.
//
// The driver interrupts SQLite only until a query has produced its first row. A query that then searches forever
// for the next row would never return. Query therefore wraps a SELECT in a MATERIALIZED common table expression,
// which SQLite evaluates completely, into a temporary table, before it returns the first row. Other statements need
// no wrapper: a write does all its work before the first RETURNING row, and PRAGMA and EXPLAIN are finite.
package sqlquery

import (
	"cmp"
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"slices"
	"strings"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"kuberow/tables"
)

var errNUL = errors.New("the statement contains a NUL byte") // SQLite would ignore the rest

// Limits bound the result of a SELECT. Zero means no limit.
type Limits struct {
	Rows     int // further rows are omitted, so request one more to detect them
	Columns  int // more columns are an error
	RowBytes int // a larger row, or a larger intermediate value, is an error
}

// Read runs the statements of a script and calls scan with the rows of each one that has result columns.
// The script cannot attach files, and its transactions, pragmas and temporary tables do not outlive the call.
// Open db read-only to prevent writes.
func Read(ctx context.Context, db *sql.DB, script string, l Limits, scan func(*sql.Rows) error, args ...any) error {
	conn, err := db.Conn(ctx)
	if err != nil {
		return err
	}
	defer conn.Close()
	statements := Split(script)
	if slices.ContainsFunc(statements, func(s string) bool { return !IsSelect(s) }) {
		// ErrBadConn makes the pool close the connection, which discards whatever state the script left in it.
		defer func() { _ = conn.Raw(func(any) error { return driver.ErrBadConn }) }()
	}
	for id, value := range map[int]int{
		sqlite3.SQLITE_LIMIT_LENGTH:   cmp.Or(l.RowBytes, -1),
		sqlite3.SQLITE_LIMIT_ATTACHED: 0,
	} {
		previous, err := sqlite.Limit(conn, id, value)
		if err != nil {
			return fmt.Errorf("set SQLite limit: %w", err)
		}
		defer func() { _, _ = sqlite.Limit(conn, id, previous) }() // fails only on a closed connection
	}
	for _, statement := range statements {
		if err := run(ctx, conn, statement, l, scan, args); err != nil {
			return err
		}
	}
	return nil
}

// Query runs one statement from Split on a connection that keeps its state, such as an interactive session.
// It calls scan if the statement has result columns.
func Query(ctx context.Context, conn *sql.Conn, statement string, scan func(*sql.Rows) error, args ...any) error {
	return run(ctx, conn, statement, Limits{}, scan, args)
}

func run(ctx context.Context, conn *sql.Conn, text string, l Limits, scan func(*sql.Rows) error, args []any) error {
	if strings.ContainsRune(text, 0) {
		return errNUL
	}
	return tables.Run(ctx, conn, text, args, func(text string) error { return execute(ctx, conn, text, l, scan, args) })
}

func execute(ctx context.Context, conn *sql.Conn, text string, l Limits, scan func(*sql.Rows) error, args []any) error {
	if IsSelect(text) {
		columns, err := describe(ctx, conn, text)
		if err != nil {
			return err
		}
		if l.Columns > 0 && len(columns) > l.Columns {
			return fmt.Errorf("the result has %d columns, but the limit is %d", len(columns), l.Columns)
		}
		text = materialized(text, columns, cmp.Or(l.Rows, -1))
	}
	rows, err := conn.QueryContext(ctx, text, args...)
	if err != nil {
		return err
	}
	defer rows.Close()
	columns, err := rows.Columns()
	if err == nil && len(columns) > 0 {
		err = scan(rows)
	}
	if err != nil {
		return err
	}
	if err := rows.Err(); err != nil {
		return err
	}
	return rows.Close()
}

// describe compiles a statement without running it, so syntax errors refer to the user's text, not to the wrapper.
func describe(ctx context.Context, conn *sql.Conn, statement string) (columns []sqlite.ColumnInfo, err error) {
	// Compiling uses the cached schema. A read refreshes it, in case another process has changed a view.
	if _, err := conn.ExecContext(ctx, "SELECT 1 FROM sqlite_schema LIMIT 1"); err != nil {
		return nil, err
	}
	err = conn.Raw(func(raw any) error {
		describer, ok := raw.(interface {
			ColumnInfo(string) ([]sqlite.ColumnInfo, error)
		})
		if !ok {
			return fmt.Errorf("unsupported SQL connection %T", raw)
		}
		columns, err = describer.ColumnInfo(statement)
		return err
	})
	return columns, err
}

// materialized wraps a SELECT. Columns are numbered because their names may repeat, and the unary plus removes
// their affinity so that storing a value does not convert it.
func materialized(statement string, columns []sqlite.ColumnInfo, limit int) string {
	numbered := make([]string, len(columns))
	named := make([]string, len(columns))
	for i, c := range columns {
		numbered[i] = fmt.Sprint("c", i)
		named[i] = fmt.Sprintf(`c%d AS "%s"`, i, strings.ReplaceAll(c.Name, `"`, `""`))
	}
	return fmt.Sprintf(`WITH kuberow_query(%[1]s) AS (%[2]s),
		kuberow_result(%[1]s) AS MATERIALIZED (SELECT +%[3]s FROM kuberow_query LIMIT %[4]d)
		SELECT %[5]s FROM kuberow_result`,
		strings.Join(numbered, ", "), statement, strings.Join(numbered, ", +"), limit, strings.Join(named, ", "))
}
