package datadir

import (
	"context"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
	"kuberow/tables"
)

// Heartbeats are compacted first, so the history can begin before compact_revision.
func TestForkWithHistoryBeforeTheCompactRevision(t *testing.T) {
	dir := t.TempDir()
	now := time.Now()
	err := running(t, dir, now, now, now, now).WithWriter(t.Context(), func(ctx context.Context, db *sqlx.Conn) error {
		_, err := db.ExecContext(ctx, `UPDATE store SET compact_revision = 5;
			INSERT INTO setting (name, value) VALUES ('history-revision', 2)`)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	into := filepath.Join(t.TempDir(), "past")
	if err := ForkWithHistory(t.Context(), dir, into, Moment{Revision: 4}); err != nil {
		t.Fatal(err)
	}
	db, err := OpenToRead(into)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = db.Close() }()
	var got string
	err = db.Get(&got, `SELECT printf('oldest %d, compact %d, current %d, changes %d', `+dbfile.OldestRevision+`,
		compact_revision, current_revision, (SELECT count(*) FROM history)) FROM store`)
	if want := "oldest 2, compact 4, current 4, changes 3"; err != nil || got != want {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}

func TestOlderViewsAreReadOnlyWhileTheirServerRuns(t *testing.T) {
	dir := t.TempDir()
	store := running(t, dir)
	err := store.WithWriter(t.Context(), func(ctx context.Context, db *sqlx.Conn) error {
		if err := tables.Install(ctx, db); err != nil {
			return err
		}
		_, err := db.ExecContext(ctx, "DROP VIEW known_scopes; CREATE VIEW known_scopes AS\n"+
			"-- managed by kuberow: edits are overwritten\nSELECT 'older' AS scope")
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	expect := func(want string) {
		t.Helper()
		db, err := OpenToRead(dir)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = db.Close() }()
		var got string
		if err := db.Get(&got, "SELECT scope FROM known_scopes"); err != nil || got != want {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	}
	expect("older")
	if err := store.Close(); err != nil {
		t.Fatal(err)
	}
	expect("*")
}

func TestThePastHasOwnViewsAndRejectsWrites(t *testing.T) {
	dir := t.TempDir()
	now := time.Now()
	err := running(t, dir, now, now, now).WithWriter(t.Context(), func(ctx context.Context, db *sqlx.Conn) error {
		if err := tables.Install(ctx, db); err != nil {
			return err
		}
		_, err := db.ExecContext(ctx, `CREATE TABLE notes (a); CREATE VIEW noted AS SELECT * FROM notes;
			CREATE VIEW "My view" AS SELECT count(*) + (SELECT count(*) FROM pods_row) FROM history`)
		return err
	})
	must(t, err)
	into := filepath.Join(t.TempDir(), "past")
	must(t, ForkWithHistory(t.Context(), dir, into, Moment{Revision: 3}))
	served := sqlx.MustConnect("sqlite", databasePath(into))
	defer func() { _ = served.Close() }()
	queried, err := OpenAt(t.Context(), dir, Moment{Revision: 3})
	must(t, err)
	defer func() { _ = queried.Close() }()
	for _, db := range []*sqlx.DB{served, queried} {
		var changes int
		if err := db.Get(&changes, `SELECT * FROM "My view"`); err != nil || changes != 2 {
			t.Errorf("the view counts %d changes, %v; want 2", changes, err)
		}
	}
	_, err = served.Exec(`INSERT INTO proposal (key, verb) VALUES ('/registry/pods/default/p', 'delete')`)
	if err == nil || !strings.Contains(err.Error(), "read-only view of revision 3") {
		t.Errorf("a write to the past: %v", err)
	}
}
