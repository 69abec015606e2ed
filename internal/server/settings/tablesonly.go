package settings

import (
	"context"
	"errors"

	"github.com/jmoiron/sqlx"
	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"
)

// loadTablesOnly makes the one connection of a read-only pool load the schema without most views. Parsing them would
// take a tenth of a restart, and Read uses none.
//
// SQLite has no option for this. But with writable_schema it skips a definition that it cannot parse, and a limit of
// one argument per function stops the parser at a view's first call of json_extract. Of the tables, only fault_rule has
// such a call, and Read does not use it either.
func loadTablesOnly(ctx context.Context, db *sqlx.DB) (err error) {
	db.SetMaxOpenConns(1)
	conn, err := db.Conn(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, conn.Close()) }()
	usual, err := sqlite.Limit(conn, sqlite3.SQLITE_LIMIT_FUNCTION_ARG, 1)
	if err != nil {
		return err
	}
	// The pragma also turns off some checks for damage, so it is on only while the schema loads.
	_, err = conn.ExecContext(ctx,
		`PRAGMA writable_schema = ON; SELECT 1 FROM sqlite_schema LIMIT 0; PRAGMA writable_schema = OFF`)
	if err != nil {
		return err
	}
	_, err = sqlite.Limit(conn, sqlite3.SQLITE_LIMIT_FUNCTION_ARG, usual)
	return err
}
