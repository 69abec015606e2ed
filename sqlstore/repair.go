package sqlstore

import (
	"context"
	"slices"

	"github.com/jmoiron/sqlx"
)

// The guard triggers stop other programs from changing rows, but not from running DROP or ALTER. So Open compares
// the file with schema.sql, recreates what it can, and rejects a file that has lost data.

// SchemaInvariant is the Invariant of the problems that CheckSchema reports.
const SchemaInvariant = "kuberow's tables, indexes and triggers are unchanged"

// CheckSchema reports how a file of the current version differs from schema.sql.
// A user's own objects are ignored unless their foreign keys would block the server's writes.
func CheckSchema(ctx context.Context, db sqlx.QueryerContext) ([]Problem, error) {
	changes, err := schemaChanges(ctx, db)
	var problems []Problem
	for _, c := range changes {
		problems = append(problems, Problem{SchemaInvariant, c.detail})
	}
	return problems, wrap("check the schema", err)
}

// schemaChange is one difference from schema.sql. With neither fix nor fatal, it is only worth a warning.
type schemaChange struct {
	detail  string
	fix     string // a script that undoes it
	emptied string // the table that fix recreates, if any
	fatal   bool
}

// recreatable maps each table that is derived or local to the statement that initializes it, if it needs one.
var recreatable = map[string]string{
	"live": "", "label": "", "field": "", "owner": "",
	"proposal": "", "clock_step": "", "clock_pin": "", "controller": "",
	"raft_lab": "", "raft_progress": "", "raft_overwritten": "", "api_request": "", "fault_rule": "",
	"refused_write":     "",
	"sweep":             `INSERT INTO sweep (one, revision) VALUES (1, 0)`,
	"client_compaction": `INSERT INTO client_compaction (one, revision) VALUES (1, 0)`,
}

func schemaChanges(ctx context.Context, db sqlx.QueryerContext) (changes []schemaChange, err error) {
	_, have, err := readObjects(ctx, db)
	if err != nil {
		return nil, err
	}
	for _, want := range ownObjects() {
		got, exists := have[want.id()]
		if exists && got.definedAs(want.SQL) {
			continue
		}
		c := schemaChange{detail: want.String() + " is missing"}
		if exists {
			c.detail = want.String() + " was changed"
		}
		switch {
		case exists && got.Type != want.Type:
			c.fatal = true
		case want.Type != "table":
			c.fix = want.drop() + want.SQL
		case !exists:
			initialize, ok := recreatable[want.Name]
			c.fix = want.SQL + ";" + initialize
			c.emptied = want.Name
			c.fatal = !ok
		default:
			var columns []string
			err := sqlx.SelectContext(ctx, db, &columns, `SELECT lower(name) FROM pragma_table_info(?)`, want.Name)
			if err != nil {
				return nil, err
			}
			for _, column := range columnsOf(want.Name) {
				if !slices.Contains(columns, column) {
					c.detail = want.String() + " has no column " + column
					c.fatal = true
				}
			}
		}
		changes = append(changes, c)
	}
	keys, err := blockingForeignKeys(ctx, db)
	return append(changes, keys...), err
}

// blockingForeignKeys finds foreign keys that prevent the server from deleting its own rows.
func blockingForeignKeys(ctx context.Context, db sqlx.QueryerContext) (changes []schemaChange, err error) {
	var keys []struct{ Child, Parent string }
	err = sqlx.SelectContext(ctx, db, &keys, `SELECT DISTINCT t.name AS child, lower(k."table") AS parent
		FROM sqlite_schema AS t, pragma_foreign_key_list(t.name) AS k
		WHERE t.type = 'table' AND k.on_delete NOT IN ('CASCADE', 'SET NULL')`)
	for _, k := range keys {
		if definition(k.Parent) != "" {
			changes = append(changes, schemaChange{detail: "table " + quote(k.Child) + " has a foreign key to " +
				k.Parent + " that blocks deletes; remove it, or add ON DELETE CASCADE"})
		}
	}
	return changes, err
}

// repair applies the fixes and refills the derived tables.
func repair(ctx context.Context, tx *sqlx.Tx, changes []schemaChange, fields FieldsOf) error {
	refill := false
	for _, c := range changes {
		// Dropping live with foreign keys enabled empties field as well.
		losesFields := c.emptied == "field" || c.emptied == "live"
		if c.fatal || losesFields && fields == nil {
			return newError(CodeCorrupt, "%s; undo that change, or run kuberow snapshot restore", c.detail)
		}
		if c.fix == "" {
			continue
		}
		if _, err := tx.ExecContext(ctx, c.fix); err != nil {
			return wrap(c.detail, err)
		}
		refill = refill || slices.Contains(Replicated, c.emptied)
	}
	if !refill {
		return nil
	}
	return derive(ctx, tx, fields, `kv.key NOT IN (SELECT key FROM live WHERE resource = '')`)
}
