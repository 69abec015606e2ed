package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"
	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"kuberow/internal/base/dbfile"
)

// upgrade gives an existing file the current schema. Migration and repair share one transaction, so a crash or a
// rejection leaves the file as it was. Foreign keys must still be off, or dropping a table would cascade.
func (s *Store) upgrade(ctx context.Context, version int64, o Options) (err error) {
	backup := ""
	if version < SchemaVersion && !o.disposable && !o.restored {
		backup = s.unusedName(fmt.Sprintf("v%d-backup", version))
		s.log.Warn("upgrading the database schema; an older kuberow can only open the backup",
			"path", s.name, "from", version, "to", SchemaVersion, "backup", backup)
		if err := dbfile.Copy(ctx, s.writer.c.Conn, backup); err != nil {
			return wrap("write the backup "+backup, err)
		}
	}
	var changes []schemaChange
	committing := false
	err = inTransaction(ctx, s.writer.c, func(tx *sqlx.Tx) error {
		changes, err = migrateAndRepair(ctx, tx, version, o)
		if err == nil {
			err = s.load()
		}
		committing = err == nil
		return err
	})
	if err != nil {
		if backup != "" && (!committing || writeFailed(err)) {
			_ = os.Remove(backup) // the original is intact, and the next attempt needs the space
		}
		return err
	}
	for _, c := range changes {
		s.log.Warn("another program changed the database schema", "change", c.detail, "repaired", c.fix != "")
	}
	return nil
}

// writeFailed reports whether a commit failed while it wrote the WAL, and so had no effect. After another error, such
// as a failed fsync, the next start may still find the transaction.
func writeFailed(err error) bool {
	e, ok := errors.AsType[*sqlite.Error](err)
	return ok && (e.Code() == sqlite3.SQLITE_FULL || e.Code() == sqlite3.SQLITE_IOERR_WRITE)
}

// migrateAndRepair only reads if the file is up to date.
func migrateAndRepair(ctx context.Context, tx *sqlx.Tx, version int64, o Options) ([]schemaChange, error) {
	var stamped bool // false for a file loaded from a dump, too
	err := tx.GetContext(ctx, &stamped, `SELECT application_id = ? AND user_version = ?
		FROM pragma_application_id, pragma_user_version`, ApplicationID, SchemaVersion)
	if err == nil && !stamped {
		_, err = tx.ExecContext(ctx,
			fmt.Sprintf(`PRAGMA application_id = %d; PRAGMA user_version = %d`, ApplicationID, SchemaVersion))
	}
	if err == nil && version < SchemaVersion {
		err = migrate(ctx, tx, version, o.disposable)
	}
	if err != nil {
		return nil, err
	}
	changes, err := schemaChanges(ctx, tx)
	if err != nil {
		return nil, err
	}
	return changes, repair(ctx, tx, changes, o.Fields)
}

// migrate runs the migration steps around the user's own objects. Tables and views are left alone. Triggers and
// indexes are dropped and created again, because a step may replace their table, and must not fire them.
func migrate(ctx context.Context, tx *sqlx.Tx, from int64, disposable bool) error {
	all, have, err := readObjects(ctx, tx)
	if err != nil {
		return err
	}
	var before, after []string
	for _, o := range all {
		own := slices.ContainsFunc(ownObjects(), func(own schemaObject) bool { return own.id() == o.id() })
		formerlyOwn := from == 1 && o.Name == "kv_lease" || o.id() == "trigger proposal_statement_insert"
		switch {
		case conflicts(o, from):
			if !disposable {
				return newError(CodeExists, "the upgrade needs the name of your %s; rename it with kuberow sql "+
					"and try again. The database was not changed", o)
			}
			before = append(before, o.drop())
		case own || o.Type == "table" || have[o.Table].Type == "view" || formerlyOwn:
		case definition(o.Table) != "":
			before = append(before, o.drop())
			if !conflicts(have[o.Table], from) {
				after = append(after, o.SQL)
			}
		}
	}
	if !disposable && from < 6 { // later steps replace no table
		if err := rejectAddedColumns(ctx, tx, from); err != nil {
			return err
		}
	}
	for _, table := range []string{"sweep", "proposal"} { // the steps read them
		if _, exists := have[table]; !exists {
			before = append(before, definition(table)+recreatable[table])
		}
	}
	if from < 6 {
		before = append(before, takeStatements(have["proposal_statement"]))
	}
	script := slices.Concat(before, migrations(from))
	script = append(script, `UPDATE store SET schema_version = `+itoa(SchemaVersion))
	for _, guard := range slices.Concat(guards(), proposalTriggers()) {
		// repair recreates a table that another program dropped, and its guards.
		if _, exists := have[guard.Table]; exists || introduced[guard.Table] > from {
			script = append(script, guard.drop()+guard.SQL)
		}
	}
	for _, statements := range append(script, after...) {
		if _, err := tx.ExecContext(ctx, statements); err != nil {
			return fmt.Errorf("migrate from schema version %d: %w", from, err)
		}
	}
	return nil
}

// introduced is the schema version that first used a name. Package tables handles the names of its views.
var introduced = map[string]int64{
	"clock_step": 2, "controller": 2, "live_lease": 2, "request_origin": 2,
	"client_compaction": 3, "raft_lab": 3, "raft_overwritten": 3, "raft_progress": 3, "kv_ended": 3,
	"volume_file": 4, "container_log": 4, "setting": 4,
	"api_request": 5, "fault_rule": 5,
	"proposal_pending": 6, "trigger proposal_check": 6, "trigger proposal_run": 6, "trigger proposal_fail": 6,
	"refused_write": 7,
}

// conflicts reports whether an object in a file of the given version is the user's, and has a name that kuberow
// uses in a later version.
func conflicts(o schemaObject, version int64) bool {
	if slices.ContainsFunc(guards(), func(guard schemaObject) bool { return guard.id() == o.id() }) {
		return !strings.Contains(o.SQL, guardFunction)
	}
	return introduced[o.id()] > version
}

// rejectAddedColumns protects the user's columns in the tables that the migration replaces.
func rejectAddedColumns(ctx context.Context, tx *sqlx.Tx, from int64) error {
	replaced := map[string][]string{ // with their columns
		"sweep":    {"one", "revision", "kv_revision", "request_revision", "request_cursor"},
		"proposal": {"id", "key", "value", "patch", "status", "error"},
	}
	if from == 1 {
		for _, table := range []string{"request", "raft_state", "live", "store"} {
			replaced[table] = columnsOf(table)
		}
	}
	for _, table := range slices.Sorted(maps.Keys(replaced)) {
		var columns []string
		if err := tx.SelectContext(ctx, &columns, `SELECT name FROM pragma_table_xinfo(?)`, table); err != nil {
			return err
		}
		for _, column := range columns {
			if !slices.Contains(replaced[table], column) {
				return newError(CodeExists, "the upgrade cannot keep your column %s.%s; move it to a table of "+
					"your own and try again. The database was not changed", table, column)
			}
		}
	}
	return nil
}

// unusedName returns a vacant path next to the database: cluster.db.SUFFIX, cluster.db.SUFFIX.2, and so on.
func (s *Store) unusedName(suffix string) string {
	name := s.name + "." + suffix
	for n := 2; dbfile.Vacant(name) != nil; n++ {
		name = fmt.Sprintf("%s.%s.%d", s.name, suffix, n)
	}
	return name
}

func inTransaction(ctx context.Context, c *sqlx.Conn, do func(*sqlx.Tx) error) error {
	tx, err := c.BeginTxx(context.WithoutCancel(ctx), nil) // database/sql may close c if the context is canceled
	if err != nil {
		return err
	}
	if err := do(tx); err != nil {
		_ = tx.Rollback()
		return err
	}
	return tx.Commit()
}
