package tables

// Installing: every view of this package is compared with the text that the
// file has, and made again where they differ. The common start changes nothing
// and costs one query. A view may name a view that does not exist yet, so the
// order in which they are made is free.

import (
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"strings"

	"github.com/jmoiron/sqlx"
)

// DB is where views are installed: a *sqlx.DB, in which Install opens a
// transaction of its own, or a connection or transaction of the caller's.
type DB interface {
	sqlx.QueryerContext
	Conn
}

// beginner is a DB that can open the transaction which Install wants.
type beginner interface {
	BeginTxx(ctx context.Context, opts *sql.TxOptions) (*sqlx.Tx, error)
}

// Installer installs views.
type Installer struct {
	Log *slog.Logger // gets the text of each view or trigger that a user had edited; may be nil
}

// Install is [Installer.Install] for a new database or a copy, which has no edits that could be lost.
func Install(ctx context.Context, db DB) error { return Installer{}.Install(ctx, db) }

// Install makes the views that belong in the file, and drops the temporary ones that no user needs there.
// A user's own table, view or index keeps its name. That is an error only if the API needs the view.
func (i Installer) Install(ctx context.Context, db DB) error {
	have, err := installed(ctx, db)
	if err != nil {
		return err
	}
	have.log = i.Log
	stored, omitted := have.stored(all())
	for _, t := range stored {
		for _, v := range t.Views {
			required := t.ListName && v.Name == t.Name || v.Name == "object" || v.Name == "clock"
			if required && have.taken(v.Name) {
				return fmt.Errorf("the name %s is reserved for a built-in view; rename or drop your %s of that name",
					v.Name, have.objects[v.Name].Type)
			}
		}
	}
	drop := have.drop(func(o schemaObject) bool { return omitted[o.Name] && o.builtin() })
	missing := addMissing(stored, have)
	return run(ctx, db, drop+missing+script(stored, have))
}

// Outdated reports whether a database has built-in views, but Install would add or replace one.
func Outdated(ctx context.Context, db Conn) (bool, error) {
	have, err := installed(ctx, db)
	if err != nil || !have.hasViews() {
		return false, err
	}
	stored, _ := have.stored(all())
	for _, t := range stored {
		for _, v := range t.Views {
			if !have.taken(v.Name) && have.objects[v.Name].SQL != withChecksum(v.SQL) {
				return true, nil
			}
		}
	}
	return false, nil
}

// addMissing returns a script that adds the views whose names are free, and records them in have.
//
// CREATE VIEW parses a view twice and scans the schema, which takes three times as long as inserting all texts and
// parsing them once. Only the first view is created that way, to tell other connections that the schema has changed.
// If a text does not parse, the last statement fails and the transaction is rolled back.
func addMissing(tables []Table, have schema) string {
	var first string
	var inserts strings.Builder
	for _, t := range tables {
		for _, v := range t.Views {
			if _, exists := have.objects[v.Name]; exists {
				continue
			}
			v.SQL = withChecksum(v.SQL)
			have.objects[v.Name] = schemaObject{Type: "view", Name: v.Name, Table: v.Name, SQL: v.SQL}
			if first == "" {
				first = v.SQL + ";\n"
				continue
			}
			fmt.Fprintf(&inserts, "INSERT INTO sqlite_schema VALUES ('view', '%s', '%[1]s', 0, '%s');\n",
				v.Name, strings.ReplaceAll(v.SQL, "'", "''"))
		}
	}
	if inserts.Len() == 0 {
		return first
	}
	return first + "PRAGMA writable_schema = ON;\n" + inserts.String() +
		"PRAGMA writable_schema = RESET;\nSELECT 1 FROM sqlite_schema LIMIT 0;\n"
}

// run runs a script of statements in one transaction.
func run(ctx context.Context, db DB, script string) error {
	if script == "" {
		return nil
	}
	b, ok := db.(beginner)
	if !ok {
		if _, err := db.ExecContext(ctx, script); err != nil {
			return fmt.Errorf("create views: %w", err)
		}
		return nil
	}
	tx, err := b.BeginTxx(ctx, nil)
	if err != nil {
		return fmt.Errorf("begin to create views: %w", err)
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, script); err != nil {
		return fmt.Errorf("create views: %w", err)
	}
	if err := tx.Commit(); err != nil {
		return fmt.Errorf("commit views: %w", err)
	}
	return nil
}

// script is what has to run so that the file has the views of tables: one text,
// since each statement sent by itself costs a round through the driver.
func script(tables []Table, have schema) string {
	var s strings.Builder
	for _, t := range tables {
		for _, v := range t.Views {
			name := strings.ToLower(v.Name)
			v.SQL = withChecksum(v.SQL)
			if have.taken(name) || have.objects[name].SQL == v.SQL {
				continue
			}
			if old, exists := have.objects[name]; exists {
				have.logEdit(old)
				s.WriteString("DROP VIEW IF EXISTS " + quote(v.Name) + ";\n")
			}
			s.WriteString(v.SQL + ";\n")
			for _, trigger := range have.triggersOn[name] { // SQLite drops them with the view
				s.WriteString(trigger + ";\n")
			}
		}
		for _, v := range t.triggers() {
			v.SQL = withChecksum(v.SQL)
			old, exists := have.triggers[strings.ToLower(v.Name)]
			ours := old.Table == t.Name && old.builtinTrigger()
			if !have.taken(t.Name) && old.SQL != v.SQL && (ours || !exists) {
				have.logEdit(old)
				fmt.Fprintf(&s, "DROP TRIGGER IF EXISTS %s;\n%s;\n", quote(v.Name), v.SQL)
			}
		}
	}
	return s.String()
}

// quote makes an SQL identifier of any name.
func quote(name string) string {
	return `"` + strings.ReplaceAll(name, `"`, `""`) + `"`
}
