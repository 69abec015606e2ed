package classdb

import (
	"errors"
	"fmt"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"
)

// ExplainDamage does not wrap SQLite's error, because the command would then add advice about cluster.db.
func ExplainDamage(path string, err error) error {
	if e, ok := errors.AsType[*sqlite.Error](err); ok {
		switch e.Code() & 0xff {
		case sqlite3.SQLITE_CORRUPT:
			return fmt.Errorf("%s is damaged; restore a backup (see kuberow docs class)", path)
		case sqlite3.SQLITE_NOTADB:
			return fmt.Errorf("%s is damaged, or is not a class; restore a backup, or choose another --file", path)
		}
	}
	return err
}

// IsIntact reads the whole file.
func (db *DB) IsIntact() (bool, error) {
	var result string
	err := db.conn.Get(&result, `PRAGMA quick_check(1)`)
	return result == "ok", err
}
