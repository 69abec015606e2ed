package dbfile

import (
	"context"
	"database/sql"
	"errors"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"
)

// LoadTablesOnly makes a new read-only connection load the schema without most views, in a third of the time.
// The connection loads all of it after the next change of the schema.
//
// SQLite has no option for this. But with writable_schema it skips a definition that it cannot parse, and a limit of
// one argument per function stops the parser at a view's first call of json_extract. A table with such a call in a
// constraint is skipped too, so the connection is unfit for PRAGMA integrity_check and VACUUM.
func LoadTablesOnly(ctx context.Context, conn *sql.Conn) error {
	usual, err := sqlite.Limit(conn, sqlite3.SQLITE_LIMIT_FUNCTION_ARG, 1)
	if err != nil {
		return err
	}
	// The pragma also turns off some checks for damage, so it is on only while the schema loads.
	_, loadErr := conn.ExecContext(ctx,
		`PRAGMA writable_schema = ON; SELECT 1 FROM sqlite_schema LIMIT 0; PRAGMA writable_schema = OFF`)
	_, err = sqlite.Limit(conn, sqlite3.SQLITE_LIMIT_FUNCTION_ARG, usual)
	return errors.Join(loadErr, err)
}
