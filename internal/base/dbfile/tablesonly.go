package dbfile

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"
)

// LoadTablesOnly makes a new read-only connection load the schema without most views, in a third of the time.
// The connection loads all of it after the next change of the schema.
//
// SQLite has no option for this. But with writable_schema it skips a definition that it cannot parse, and a limit of
// one argument per function stops the parser at a view's first call of json_extract. The table fault_rule and users'
// indexes with such a call are skipped too, so the connection is unfit for PRAGMA integrity_check and VACUUM.
func LoadTablesOnly(ctx context.Context, conn *sql.Conn) error {
	usual, err := sqlite.Limit(conn, sqlite3.SQLITE_LIMIT_FUNCTION_ARG, 1)
	if err != nil {
		return err
	}
	// The pragma also turns off some checks for damage, so it is on only while the schema loads.
	_, loadErr := conn.ExecContext(ctx,
		`PRAGMA writable_schema = ON; SELECT 1 FROM sqlite_schema LIMIT 0; PRAGMA writable_schema = OFF`)
	_, err = sqlite.Limit(conn, sqlite3.SQLITE_LIMIT_FUNCTION_ARG, usual)
	if err := errors.Join(loadErr, err); err != nil {
		return err
	}
	if !hasTables(ctx, conn) {
		_, err = conn.ExecContext(ctx, `PRAGMA writable_schema = RESET`) // the next query loads the whole schema
	}
	return err
}

// hasTables reports whether a connection is known to have loaded the tables. It has not if, for example, a user has
// added a generated column with json_extract to kv.
func hasTables(ctx context.Context, conn *sql.Conn) bool {
	var skipped int
	err := conn.QueryRowContext(ctx, `SELECT count(*) FROM sqlite_schema AS s
		WHERE type = 'table' AND name <> 'fault_rule' AND NOT EXISTS (SELECT 1 FROM pragma_table_info(s.name))`,
	).Scan(&skipped)
	return err == nil && skipped == 0
}

// TablesOnly is a connector that calls LoadTablesOnly on each new connection.
type TablesOnly struct {
	driver.Connector
	Then string // statements that would load the whole schema if they were pragmas of the URI
}

// Connect implements driver.Connector.
func (t TablesOnly) Connect(ctx context.Context) (driver.Conn, error) {
	raw, err := t.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	if err := t.load(ctx, raw); err != nil {
		return nil, errors.Join(err, raw.Close())
	}
	return raw, nil
}

func (t TablesOnly) load(ctx context.Context, raw driver.Conn) error {
	db := sql.OpenDB(borrowed{t.Connector, raw})
	defer func() { _ = db.Close() }()
	conn, err := db.Conn(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	if err := LoadTablesOnly(ctx, conn); err != nil {
		return err
	}
	_, err = conn.ExecContext(ctx, t.Then)
	return err
}

// borrowed lends an open connection to database/sql, because sqlite.Limit accepts only a *sql.Conn.
type borrowed struct {
	driver.Connector
	driver.Conn
}

func (b borrowed) Connect(context.Context) (driver.Conn, error) { return b, nil }
func (b borrowed) Unwrap() driver.Conn                          { return b.Conn }
func (b borrowed) Close() error                                 { return nil }
