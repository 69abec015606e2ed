package sqlquery

// The driver cannot interrupt the search for a second row. Stream therefore has SQLite pass each row to a function, in
// a query that itself returns none.

import (
	"context"
	"crypto/rand"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"modernc.org/sqlite"

	"kuberow/tables"
)

// valuesPerCall is below SQLite's limit on a function's arguments, which is less than that on columns.
const valuesPerCall = 100

// receivers has a func([]driver.Value) error for each running Stream, under a name that no statement can guess.
var receivers sync.Map

// The driver adds a function only to the connections that it opens later.
func init() {
	sqlite.MustRegisterScalarFunction("kuberow_emit", -1,
		func(_ *sqlite.FunctionContext, args []driver.Value) (driver.Value, error) {
			if len(args) > 0 {
				name, _ := args[0].(string)
				stored, _ := receivers.Load(name)
				if receive, ok := stored.(func([]driver.Value) error); ok {
					return false, receive(args[1:])
				}
			}
			return nil, errors.New("kuberow_emit is internal")
		})
}

// Stream runs a SELECT from Split as Query does, but calls yield with each row as SQLite finds it. It first stores the
// names of the columns. An error from yield ends the query.
func Stream(ctx context.Context, conn *sql.Conn, statement string, columns *[]string, yield func([]any) error) error {
	if strings.ContainsRune(statement, 0) {
		return errNUL
	}
	var row []any
	var stopped error
	name := rand.Text()
	receivers.Store(name, func(values []driver.Value) error {
		for _, value := range values {
			row = append(row, value)
		}
		if len(row) == len(*columns) {
			stopped = yield(row)
			row = nil
		}
		return stopped
	})
	defer receivers.Delete(name)
	err := tables.Run(ctx, conn, statement, nil, func(text string) error {
		described, err := describe(ctx, conn, text)
		if err != nil {
			return err
		}
		*columns = nil
		for _, c := range described {
			*columns = append(*columns, c.Name)
		}
		_, err = conn.ExecContext(ctx, emitting(text, len(described), name))
		return err
	})
	if stopped != nil { // SQLite keeps only the message
		return stopped
	}
	return err
}

// emitting wraps a SELECT. The OFFSET keeps SQLite from merging it with the wrapper, which could change the rows' order.
func emitting(statement string, columns int, receiver string) string {
	var numbered, calls []string
	for i := range columns {
		numbered = append(numbered, fmt.Sprint("c", i))
	}
	for some := range slices.Chunk(numbered, valuesPerCall) {
		calls = append(calls, fmt.Sprintf("kuberow_emit('%s', %s)", receiver, strings.Join(some, ", ")))
	}
	return fmt.Sprintf(`WITH kuberow_query(%s) AS (%s)
		SELECT NULL FROM (SELECT * FROM kuberow_query LIMIT -1 OFFSET 0) WHERE %s`,
		strings.Join(numbered, ", "), statement, strings.Join(calls, " + "))
}
