package datadir

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got error %v, want %q", err, text)
	}
}

// unpack writes a file that an earlier build produced to dir/cluster.db.
func unpack(t *testing.T, name, dir string) (path string) {
	t.Helper()
	packed, err := os.ReadFile("../../sqlstore/testdata/" + name + ".db.gz")
	must(t, err)
	r, err := gzip.NewReader(bytes.NewReader(packed))
	must(t, err)
	data, err := io.ReadAll(r)
	must(t, err)
	must(t, os.MkdirAll(dir, 0o700))
	path = filepath.Join(dir, "cluster.db")
	must(t, os.WriteFile(path, data, 0o600))
	return path
}

// unchanged returns a function that fails the test if anything below dir has changed.
func unchanged(t *testing.T, dir string) func() {
	list := func() (all []string) {
		must(t, filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
			data, _ := os.ReadFile(path) // empty for a directory
			all = append(all, fmt.Sprintf("%s %x", path, sha256.Sum256(data)))
			return err
		}))
		return all
	}
	before := list()
	return func() {
		t.Helper()
		if diff := cmp.Diff(before, list()); diff != "" {
			t.Errorf("files changed: %s", diff)
		}
	}
}

// query reads one value from the file of dir as it is, without upgrading it.
func query(t *testing.T, dir, sql string) (text string) {
	t.Helper()
	db, err := openFile(t.Context(), databasePath(dir), dbfile.Read, queryOnly, nil)
	must(t, err)
	defer db.Close()
	must(t, db.Get(&text, sql))
	return text
}

const (
	liveValues = `SELECT group_concat(live.key || value ORDER BY live.key) FROM live JOIN kv USING (id)`
	allValues  = `SELECT group_concat(mod_revision || key || quote(value)) FROM kv`
)

// running opens a store in dir and commits one revision for each of the times.
func running(t *testing.T, dir string, times ...time.Time) *sqlstore.Store {
	t.Helper()
	s := storetest.OpenWith(t, sqlstore.Options{Path: filepath.Join(dir, "cluster.db")})
	for i, at := range times {
		tx, err := s.Begin(t.Context())
		must(t, err)
		tx.Apply(tx.Applied()+1, &sqlstore.Command{
			Request: sqlstore.Request{At: at.UnixNano()},
			Txn:     &sqlstore.Txn{Then: []sqlstore.Op{{Type: sqlstore.OpPut, Key: fmt.Sprint(i), Value: []byte("x")}}},
		})
		must(t, tx.Commit())
	}
	return s
}

func TestReadCommandsLeaveEachSchemaVersionUnchanged(t *testing.T) {
	for version := 1; version <= sqlstore.SchemaVersion; version++ {
		t.Run(fmt.Sprint(version), func(t *testing.T) {
			ctx := t.Context()
			dir := t.TempDir()
			forked := t.TempDir()
			saved := t.TempDir()
			restored := t.TempDir()
			stored := fmt.Sprint("version", min(version, sqlstore.SchemaVersion-1))
			path := unpack(t, stored, filepath.Join(dir, "1")) // as cluster up lays it out
			if version == sqlstore.SchemaVersion {
				must(t, sqlstore.PrepareCopy(ctx, path))
			}
			t.Setenv("TMPDIR", dir)
			defer unchanged(t, dir)()

			must(t, Check(ctx, dir, io.Discard))
			must(t, RaftStatus(ctx, dir, io.Discard))
			must(t, Fork(ctx, dir, forked, 0))
			must(t, Clock(ctx, forked, 0, io.Discard))
			if query(t, forked, liveValues) != query(t, dir, liveValues) {
				t.Error("the fork has different objects")
			}
			must(t, save(ctx, dir, "/"+databasePath(saved), addNothing))
			if got := query(t, saved, `PRAGMA user_version`); got != fmt.Sprint(version) {
				t.Errorf("the snapshot has schema version %s", got)
			}
			must(t, RestoreSnapshot(ctx, databasePath(saved), RestoreOptions{DataDir: restored}))
			if query(t, restored, allValues) != query(t, dir, allValues) {
				t.Error("the restored cluster has a different history")
			}
		})
	}
}

func TestReleasedSnapshotRestores(t *testing.T) {
	saved := t.TempDir()
	dir := t.TempDir()
	must(t, RestoreSnapshot(t.Context(), unpack(t, "snapshot3", saved), RestoreOptions{DataDir: dir}))
	must(t, Check(t.Context(), dir, io.Discard))
	if query(t, dir, allValues) != query(t, saved, allValues) || query(t, dir, `SELECT count(*) FROM pods`) != "2" {
		t.Error("the restored cluster differs from the snapshot")
	}
}

func TestCheckReportsDroppedTablesUntilTheyAreRebuilt(t *testing.T) {
	dir := t.TempDir()
	path := unpack(t, "version3", dir)
	s := running(t, dir)
	must(t, s.Write(t.Context(), func(db sqlstore.Execer) error { // kv does not record which API wrote an Event
		_, err := db.ExecContext(t.Context(), `UPDATE live SET api_group = '' WHERE resource = 'events'`)
		return err
	}))
	want := storetest.Digest(t, s)
	must(t, s.Close())
	db, err := openToWrite(dir)
	must(t, err)
	_, err = db.Exec(`DROP TABLE live; DROP TABLE label; DROP TABLE field; DROP TABLE owner`)
	must(t, err)
	must(t, db.Close())
	wantError(t, Check(t.Context(), dir, io.Discard), "table live is missing")

	s, err = sqlstore.Open(t.Context(), sqlstore.Options{Path: path, Fields: FieldsOf})
	must(t, err)
	defer s.Close()
	must(t, Check(t.Context(), dir, io.Discard))
	if diff := cmp.Diff(want, storetest.Digest(t, s)); diff != "" {
		t.Errorf("the rebuilt tables differ: %s", diff)
	}
}

func TestExistingFilesAreKept(t *testing.T) {
	ctx := t.Context()
	from := t.TempDir()
	snapshot := unpack(t, "snapshot3", from)
	for _, name := range []string{"cluster.db", "cluster.db-wal", "cluster.db-shm", "cluster.db-journal"} {
		into := t.TempDir()
		must(t, os.WriteFile(filepath.Join(into, name), []byte("mine"), 0o600))
		verify := unchanged(t, into)
		wantError(t, Fork(ctx, from, into, 0), name+" already exists")
		wantError(t, Copy(ctx, from, into), name+" already exists")
		wantError(t, save(ctx, from, databasePath(into), addNothing), name+" already exists")
		wantError(t, RestoreSnapshot(ctx, snapshot, RestoreOptions{DataDir: into}), "not empty")
		verify()
	}

	into := t.TempDir()
	unpack(t, "version2", filepath.Join(into, "1"))
	defer unchanged(t, into)()
	wantError(t, Fork(ctx, from, into, 0), "already exists")
	nested := filepath.Join(into, "a", "b")
	wantError(t, Fork(ctx, from, nested, 1e6), "revision 1000000")
	wantError(t, RestoreSnapshot(ctx, snapshot, RestoreOptions{DataDir: nested, PKI: from}), "ca.crt")
}

func TestFileCreatedDuringAWriteIsKept(t *testing.T) {
	path := filepath.Join(t.TempDir(), "snapshot.db")
	wantError(t, writeAtomically(path, func(temporary string) error {
		must(t, os.WriteFile(path, []byte("mine"), 0o600))
		return os.WriteFile(temporary, []byte("new"), 0o600)
	}), "already exists")
	if got, err := os.ReadFile(path); err != nil || string(got) != "mine" {
		t.Errorf("the file has %q, %v", got, err)
	}
}

func TestSnapshotUsesTheNewestMember(t *testing.T) {
	dir := t.TempDir()
	saved := t.TempDir()
	running(t, filepath.Join(dir, "1"), time.Now())
	running(t, filepath.Join(dir, "2"), time.Now(), time.Now())
	must(t, save(t.Context(), dir, databasePath(saved), addNothing))
	if got := query(t, saved, `SELECT count(*) FROM live`); got != "2" {
		t.Errorf("the snapshot has %s keys, want 2", got)
	}
}

func TestOpenReadOnlyCannotBeMadeWritable(t *testing.T) {
	dir := t.TempDir()
	running(t, dir)
	db, err := OpenReadOnly(dir)
	must(t, err)
	defer db.Close()
	_, err = db.Exec(`PRAGMA query_only = OFF; DELETE FROM store`)
	wantError(t, err, "readonly")
}

func TestCopyKeysKeepsOtherKeys(t *testing.T) {
	from := t.TempDir()
	dir := t.TempDir()
	for _, name := range SharedKeys {
		must(t, os.WriteFile(filepath.Join(from, name), []byte("shared"), 0o600))
	}
	must(t, CopyKeys(from, dir))
	must(t, CopyKeys(from, dir))
	must(t, os.WriteFile(filepath.Join(dir, "pki", "ca.key"), []byte("mine"), 0o600))
	defer unchanged(t, dir)()
	wantError(t, CopyKeys(from, dir), "ca.key already exists")
}

func TestRestoreIncludesTheWAL(t *testing.T) {
	s := running(t, t.TempDir(), time.Now(), time.Now())
	crashed := t.TempDir()
	dir := t.TempDir()
	must(t, s.Write(t.Context(), func(db sqlstore.Execer) error { // this store has no Raft log
		_, err := db.ExecContext(t.Context(), `UPDATE raft_state
			SET commit_index = applied_index, snapshot_index = applied_index, term = 1, snapshot_term = 1`)
		return err
	}))
	must(t, exec.Command("cp", s.Path(), s.Path()+"-wal", crashed).Run())
	must(t, RestoreSnapshot(t.Context(), databasePath(crashed), RestoreOptions{DataDir: dir, SkipHashCheck: true}))
	if got := query(t, dir, `SELECT count(*) FROM live`); got != "2" {
		t.Errorf("the restored cluster has %s keys, want 2", got)
	}
}

// addNothing completes a snapshot that has no volumes on Docker.
func addNothing(*sqlx.DB) error { return nil }

func save(ctx context.Context, dir, path string, complete func(*sqlx.DB) error) error {
	_, err := SaveSnapshot(ctx, dir, path, complete)
	return err
}
