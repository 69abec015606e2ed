package sqlstore

import (
	"context"
	"errors"

	"github.com/jmoiron/sqlx"
)

// Schema version 3 has two forms of the table sweep: with the generated columns that keep queries for version 1
// working, and without. Open adds them. Backup leaves them out, because a member that runs an earlier release
// installs a snapshot with SELECT *.

const plainSweep = `CREATE TABLE sweep (one INTEGER PRIMARY KEY CHECK (one = 1), revision INTEGER NOT NULL) STRICT`

// convertSweep adds or removes the generated columns, unless the user has changed the table.
func convertSweep(ctx context.Context, c *sqlx.Conn, generated bool) error {
	from, to := plainSweep, ""
	for _, o := range ownObjects() {
		if o.Name == "sweep" {
			to = o.SQL
		}
	}
	if !generated {
		from, to = to, from
	}
	all, have, err := readObjects(ctx, c)
	if err != nil || !have["sweep"].definedAs(from) {
		return err
	}
	var revisions []int64
	if err := c.SelectContext(ctx, &revisions, `SELECT revision FROM sweep`); err != nil {
		return err
	}
	script := `DROP TABLE sweep;` + to + ";"
	for _, revision := range revisions {
		script += `INSERT INTO sweep (one, revision) VALUES (1, ` + itoa(revision) + `);`
	}
	for _, o := range all {
		if o.Table != "sweep" || o.Type == "table" {
			continue
		}
		if o.Type == "index" && !generated {
			return nil // it may cover a generated column
		}
		script += o.SQL + "\n;"
	}
	return inTransaction(ctx, c, func(tx *sqlx.Tx) error {
		_, err := tx.ExecContext(ctx, script)
		return err
	})
}

// removeSweepColumns converts a copy that no other connection has open.
func removeSweepColumns(ctx context.Context, path string) error {
	db, err := sqlx.Open("sqlite", dsn(path, 0, "rw"))
	if err != nil {
		return err
	}
	c, err := db.Connx(ctx)
	if err == nil {
		err = errors.Join(convertSweep(ctx, c, false), c.Close())
	}
	return errors.Join(err, db.Close())
}
