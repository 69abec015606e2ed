package sqlstore_test

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"kuberow/sqlstore"
	"kuberow/sqlstore/faultvfs"
	"kuberow/sqlstore/storetest"
)

// fixture unpacks the database that an earlier build wrote, and runs statements on it.
// Version 2 is the version 1 file, upgraded by the store and views of commit 6289cfb. Version 3 and snapshot3 were
// written by the f4636c9 binary, with one Deployment and a deleted ConfigMap. Version 4 is version 3, upgraded.
// Version 5 is version 4 after a start of the dc085d83 binary, and version 6 is that after one of c6a243f9.
// The current version is the previous one, upgraded now.
func fixture(t *testing.T, version int, statements ...string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "cluster.db")
	unpack(t, fmt.Sprintf("testdata/version%d.db.gz", min(version, sqlstore.SchemaVersion-1)), path)
	if version == sqlstore.SchemaVersion {
		must(t, sqlstore.PrepareCopy(t.Context(), path))
	}
	must(t, foreign(t, path, statements...).Close())
	return path
}

func queryText(t *testing.T, path, query string) (text string) {
	t.Helper()
	db := foreign(t, path)
	defer db.Close()
	if err := db.QueryRow(query).Scan(&text); err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	return text
}

// checksums covers every file next to a closed database, except SQLite's WAL index, which any reader rebuilds.
func checksums(t *testing.T, path string) map[string]string {
	t.Helper()
	entries, err := os.ReadDir(filepath.Dir(path))
	must(t, err)
	sums := map[string]string{}
	for _, e := range entries {
		data, err := os.ReadFile(filepath.Join(filepath.Dir(path), e.Name()))
		must(t, err)
		sums[e.Name()] = fmt.Sprintf("%x", sha256.Sum256(data))
	}
	delete(sums, "cluster.db-shm")
	return sums
}

func wantRejected(t *testing.T, path, message string) {
	t.Helper()
	before := checksums(t, path)
	if _, err := openAt(t, path); err == nil || !strings.Contains(err.Error(), message) {
		t.Fatalf("got error %v, want %q", err, message)
	}
	if diff := cmp.Diff(before, checksums(t, path)); diff != "" {
		t.Errorf("the directory changed: %s", diff)
	}
}

func warningsTo(log *bytes.Buffer) *slog.Logger {
	return slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelWarn}))
}

const allHistory = `SELECT group_concat(id || key || mod_revision || quote(value) || quote(managed_fields)) FROM kv`

func TestReleasedSchemasKeepDataAndUserObjects(t *testing.T) {
	for version := 1; version <= sqlstore.SchemaVersion; version++ {
		t.Run(fmt.Sprint(version), func(t *testing.T) {
			path := fixture(t, version, `
				CREATE TABLE old (key TEXT REFERENCES live (key) ON DELETE CASCADE);
				INSERT INTO old SELECT key FROM live;
				CREATE VIEW "my ""view" AS SELECT user FROM request;
				CREATE VIEW my_broken_view AS SELECT * FROM nothing_here;
				CREATE INDEX my_index ON Request (user);
				CREATE TRIGGER my_insert AFTER INSERT ON request BEGIN DELETE FROM old; END;
				CREATE TRIGGER my_update AFTER UPDATE ON store BEGIN DELETE FROM old; END;
				CREATE TRIGGER my_sweep AFTER INSERT ON sweep BEGIN DELETE FROM old; END`)
			before := map[string]string{}
			for _, query := range []string{
				allHistory,
				`SELECT group_concat(key || id ORDER BY key) FROM live`,
				`SELECT count(*) FROM label`,
				`SELECT count(*) FROM old`,
				`SELECT count(*) FROM "my ""view"`,
				`SELECT group_concat(sql ORDER BY name) FROM sqlite_schema WHERE name LIKE 'my%' OR name = 'old'`,
			} {
				before[query] = queryText(t, path, query)
			}
			taken := fmt.Sprintf("%s.v%d-backup", path, version)
			must(t, os.WriteFile(taken, []byte("mine"), 0o600))

			var log bytes.Buffer
			storetest.OpenWith(t, sqlstore.Options{Path: path, Logger: warningsTo(&log)})
			before[`SELECT group_concat(name) FROM pragma_table_xinfo('sweep')`] = "one,revision"
			for query, want := range before {
				if got := queryText(t, path, query); got != want {
					t.Errorf("%s: got %.300s, want %.300s", query, got, want)
				}
			}
			if version == sqlstore.SchemaVersion {
				if log.Len() > 0 {
					t.Errorf("unexpected warning: %s", &log)
				}
				return
			}
			backup := taken + ".2"
			if !strings.Contains(log.String(), backup) || strings.Count(log.String(), "\n") != 1 {
				t.Fatalf("want one warning that names the backup, got: %s", &log)
			}
			if queryText(t, backup, `PRAGMA user_version`) != fmt.Sprint(version) ||
				queryText(t, backup, allHistory) != before[allHistory] {
				t.Error("the backup differs from the original")
			}
			storetest.OpenWith(t, sqlstore.Options{Path: backup})
		})
	}
}

func TestMigrationRejectsWhatItWouldDestroy(t *testing.T) {
	for message, statement := range map[string]string{
		"table Controller":    `CREATE TABLE Controller (a); CREATE INDEX mine ON controller (a)`,
		"view raft_lab":       `CREATE VIEW raft_lab AS SELECT 1`,
		"trigger kv_insert":   `CREATE TRIGGER kv_insert AFTER INSERT ON kv BEGIN SELECT 1; END`,
		"column request.note": `ALTER TABLE request ADD COLUMN note TEXT`,
	} {
		t.Run(message, func(t *testing.T) {
			path := fixture(t, 1, statement)
			wantRejected(t, path, message)
			must(t, sqlstore.PrepareCopy(t.Context(), path)) // a temporary copy can do without them
		})
	}
}

func TestUpgradeRecreatesDroppedLocalTables(t *testing.T) {
	path := fixture(t, 3, `DROP TABLE sweep; DROP TABLE raft_progress`)
	storetest.OpenWith(t, sqlstore.Options{Path: path, Logger: warningsTo(&bytes.Buffer{})})
	if got := queryText(t, path, `SELECT value FROM setting, sweep WHERE name = 'pod-simulation'`); got != "ready" {
		t.Errorf("an upgraded cluster has the pod simulation mode %q", got)
	}
}

func TestOpenAcceptsAReloadedDump(t *testing.T) {
	if _, err := exec.LookPath("sqlite3"); err != nil {
		t.Skip("sqlite3 is not installed")
	}
	current := open(t)
	current.do(txn(put("a", "1"), put("b", "\x00\xff")))
	for _, original := range []string{current.Path(), fixture(t, 2)} {
		dump, err := exec.Command("sqlite3", original, ".dump").Output()
		must(t, err)
		path := filepath.Join(t.TempDir(), "cluster.db")
		load := exec.Command("sqlite3", "-bail", path)
		load.Stdin = bytes.NewReader(dump)
		must(t, load.Run())
		// Such a file cannot release free pages, so compaction must not wait for it to shrink.
		foreign(t, path, `CREATE TABLE big AS SELECT zeroblob(5000000); DROP TABLE big`)
		s := storetest.OpenWith(t, sqlstore.Options{Path: path})
		if queryText(t, path, allHistory) != queryText(t, original, allHistory) {
			t.Error("the history differs")
		}
		if n, err := s.StepCompaction(t.Context(), 10); err != nil || n != sqlstore.SweepDone {
			t.Errorf("StepCompaction = %d, %v", n, err)
		}
	}
}

func TestOpenFollowsASymbolicLink(t *testing.T) {
	target := fixture(t, 3)
	link := filepath.Join(t.TempDir(), "cluster.db")
	must(t, os.Symlink(target, link))
	s, err := openAt(t, link)
	must(t, err)
	must(t, s.CheckPlace())
	_, err = openAt(t, target)
	wantCode(t, err, sqlstore.CodeLocked)
}

func TestFailedCommitKeepsTheBackupOnlyIfItMayHaveSucceeded(t *testing.T) {
	for fault, op := range map[faultvfs.Fault]faultvfs.Op{
		faultvfs.NoSpace: faultvfs.Write, faultvfs.WriteError: faultvfs.Write, faultvfs.SyncError: faultvfs.Sync,
	} {
		path := fixture(t, 3)
		history := queryText(t, path, allHistory)
		disk, err := faultvfs.Under(filepath.Dir(path), 1)
		must(t, err)
		disk.Before = func(o faultvfs.Op, file string) faultvfs.Fault {
			if o == op && strings.HasSuffix(file, "-wal") {
				return fault
			}
			return faultvfs.None
		}
		var log bytes.Buffer
		_, err = sqlstore.Open(t.Context(),
			sqlstore.Options{Path: path, Logger: warningsTo(&log), Faults: &sqlstore.Faults{VFS: faultvfs.Name}})
		if err == nil || strings.Contains(err.Error(), "backup") || !strings.Contains(log.String(), "upgrading") {
			t.Fatalf("fault %d: want the upgrade to fail after its backup, got %v", fault, err)
		}
		if _, err := os.Stat(path + ".v3-backup"); (err == nil) != (fault == faultvfs.SyncError) {
			t.Errorf("fault %d: the backup: %v", fault, err)
		}
		storetest.OpenWith(t, sqlstore.Options{Path: path, Logger: warningsTo(&log)})
		if queryText(t, path, allHistory) != history {
			t.Errorf("fault %d: the history changed", fault)
		}
	}
}

func TestVersion6KeepsItsPendingProposals(t *testing.T) {
	const proposals = `SELECT group_concat(concat_ws('|', id, key, value, patch, status, verb, uid, base, command)) FROM proposal`
	path := fixture(t, 6,
		`UPDATE deployments SET replicas = 5`,
		`INSERT INTO proposal (key, value) VALUES ('/registry/configmaps/default/new', '{}')`)
	before := queryText(t, path, proposals)
	store := storetest.OpenWith(t, sqlstore.Options{Path: path})
	pending, err := store.PendingProposals(t.Context())
	if after := queryText(t, path, proposals); err != nil || len(pending) != 2 || after != before {
		t.Errorf("%d are pending (%v), and the rows are\n%s\nwant\n%s", len(pending), err, after, before)
	}
}
