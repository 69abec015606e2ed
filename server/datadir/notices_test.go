package datadir

import (
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/jmoiron/sqlx"
)

func TestRestoreWithTheOldKeysKeepsTheHistory(t *testing.T) {
	from := t.TempDir()
	snapshot := unpack(t, "snapshot3", from)
	keys := t.TempDir()
	for _, name := range SharedKeys {
		must(t, os.WriteFile(filepath.Join(keys, name), []byte("key"), 0o600))
	}
	plain := t.TempDir()
	bumped := t.TempDir()
	must(t, RestoreSnapshot(t.Context(), snapshot, RestoreOptions{DataDir: plain}))
	must(t, RestoreSnapshot(t.Context(), snapshot, RestoreOptions{DataDir: bumped, PKI: keys}))
	must(t, Check(t.Context(), bumped, io.Discard))
	revision := query(t, plain, `SELECT current_revision FROM store`)
	if query(t, bumped, `SELECT compact_revision >= 1000000 + `+revision+` FROM store`) != "1" {
		t.Error("a watch can resume at a revision of the old cluster")
	}
	must(t, Fork(t.Context(), bumped, t.TempDir(), 3))

	o := RestoreOptions{PKI: keys}
	if o.bump(time.Hour).Revisions <= o.bump(time.Minute).Revisions || o.bump(-time.Hour).Revisions <= 0 {
		t.Error("the bump must be positive, and grow with the snapshot's age")
	}
}

func TestSnapshotNoticesReadEarlierSchemas(t *testing.T) {
	for _, name := range []string{"version1", "version2", "snapshot3"} {
		dir := t.TempDir()
		unpack(t, name, dir)
		must(t, save(t.Context(), dir, databasePath(t.TempDir()), func(db *sqlx.DB) error {
			_, err := SnapshotNotices(t.Context(), db)
			return err
		}))
	}
}
