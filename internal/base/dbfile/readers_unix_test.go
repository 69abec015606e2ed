//go:build unix

package dbfile

import (
	"bytes"
	"database/sql"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// write commits through a connection of its own. The WAL stays if a reader is open, as it does after a crash.
func write(t *testing.T, path, script string) {
	t.Helper()
	db, err := sql.Open("sqlite", URI(path, "_pragma=synchronous(0)"))
	must(t, err)
	_, err = db.Exec(script)
	must(t, err)
	must(t, db.Close())
}

const insert = `INSERT INTO t VALUES (randomblob(9000))`

func newDatabase(t *testing.T) string {
	path := filepath.Join(t.TempDir(), "cluster.db")
	write(t, path, `PRAGMA journal_mode = WAL; CREATE TABLE t (v)`)
	must(t, os.Chtimes(path, time.Time{}, time.Now().Add(-time.Hour))) // file times are coarse
	return path
}

func contents(path string) []byte {
	db, _ := os.ReadFile(path)
	wal, _ := os.ReadFile(path + "-wal") // an absent WAL equals an empty one
	return append(db, wal...)
}

func execute(t *testing.T, s *Session, statement string) {
	t.Helper()
	must(t, s.Write(statement, func() error {
		_, err := s.Conn.ExecContext(t.Context(), statement)
		return err
	}))
}

// Each reader opens a database, reads it, and returns the function that closes it.
var readers = map[string]func(*testing.T, string) func(){
	"source": func(t *testing.T, path string) func() {
		uri, release, err := Source(path, Read)
		must(t, err)
		db, err := sql.Open("sqlite", uri)
		must(t, err)
		must(t, readHeader(db))
		return func() {
			must(t, db.Close())
			release()
		}
	},
	"session": func(t *testing.T, path string) func() {
		s, err := OpenSession(t.Context(), path)
		must(t, err)
		execute(t, s, `CREATE TEMP TABLE notes AS SELECT * FROM sqlite_schema`)
		return func() { must(t, s.Close()) }
	},
}

func restore(t *testing.T, path string, backup []byte) {
	must(t, os.Rename(path+"-wal", path+".old-wal"))
	must(t, os.Rename(path+"-shm", path+".old-shm"))
	must(t, os.WriteFile(path, backup, 0o600))
}

func TestReadersChangeNoFile(t *testing.T) {
	for name, open := range readers {
		t.Run(name, func(t *testing.T) {
			path := newDatabase(t)
			backup := contents(path)
			wantUnchanged := func(when string, do func()) {
				t.Helper()
				before := contents(path)
				do()
				if !bytes.Equal(contents(path), before) {
					t.Fatalf("the files changed %s", when)
				}
			}
			wantUnchanged("after a clean shutdown", func() { open(t, path)() })
			if left, _ := filepath.Glob(path + "-*"); len(left) > 0 {
				t.Errorf("the reader left %v behind", left)
			}

			exit := open(t, path)
			write(t, path, insert)
			restore(t, path, backup)
			wantUnchanged("after a restore", exit)

			exit = open(t, path)
			write(t, path, insert)
			wantUnchanged("when a reader outlived the writer", exit)
			wantUnchanged("after a crash", func() { open(t, path)() })

			must(t, os.Truncate(path, 0))
			wantUnchanged("next to an emptied database", func() { open(t, path)() })
		})
	}
}

func TestOnlyAWriteCheckpointsAnAttachedDatabase(t *testing.T) {
	for script, keepsWAL := range map[string]bool{
		"SELECT * FROM other.t": true, "SELECT * FROM other.t;DETACH other": true, insert: true,
		"DELETE FROM other.t": false, "DELETE FROM other.t;DETACH other": false,
	} {
		crashed := newDatabase(t)
		exit := readers["source"](t, crashed)
		write(t, crashed, insert)
		exit()

		s, err := OpenSession(t.Context(), newDatabase(t))
		must(t, err)
		execute(t, s, "ATTACH '"+crashed+"' AS other")
		for statement := range strings.SplitSeq(script, ";") {
			execute(t, s, statement)
		}
		must(t, s.Close())
		if HasWAL(crashed) != keepsWAL {
			t.Errorf("after %s, the WAL exists: %t", script, HasWAL(crashed))
		}
	}
}

func TestASessionCheckpointsItsWritesUnlessTheFileWasRestored(t *testing.T) {
	for _, restored := range []bool{false, true} {
		path := newDatabase(t)
		backup := contents(path)
		s, err := OpenSession(t.Context(), path)
		must(t, err)
		execute(t, s, insert)
		if restored {
			restore(t, path, backup)
		}
		must(t, s.Close())
		if same := bytes.Equal(contents(path), backup); same != restored || HasWAL(path) {
			t.Errorf("restored: %t; equal to the backup: %t; has a WAL: %t", restored, same, HasWAL(path))
		}
	}
}

func TestASessionCanChangeItsJournalAndLocks(t *testing.T) {
	s, err := OpenSession(t.Context(), newDatabase(t))
	must(t, err)
	for _, pragma := range []string{
		"journal_mode = DELETE", "journal_mode(wal)", "main.locking_mode='exclusive'", "locking_mode = normal",
	} {
		execute(t, s, "PRAGMA "+pragma)
		execute(t, s, insert)
		must(t, s.Check())
	}
	must(t, s.Close())
}

func TestMonitorTellsWritesFromReplacement(t *testing.T) {
	harmless := []string{insert, `DELETE FROM t`, `VACUUM`, `PRAGMA wal_checkpoint`, `PRAGMA wal_checkpoint(TRUNCATE)`}
	random := rand.New(rand.NewPCG(1, 0))
	for _, fault := range []string{"", "-wal", "-shm", "overwritten"} {
		path := newDatabase(t)
		backup := contents(path)
		exit := readers["source"](t, path)
		monitor := NewMonitor(path)
		for range 30 {
			write(t, path, harmless[random.IntN(len(harmless))])
			must(t, monitor.Check())
		}
		if fault == "overwritten" {
			write(t, path, insert)
			must(t, monitor.Check())
			write(t, path, `PRAGMA wal_checkpoint(TRUNCATE)`)
			must(t, monitor.Check())
			must(t, os.WriteFile(path, backup, 0o600))
		} else {
			must(t, os.Rename(path+fault, path+".old"))
			must(t, os.WriteFile(path+fault, nil, 0o600))
		}
		if monitor.Check() == nil {
			t.Errorf("the monitor missed the fault %q", fault)
		}
		exit()
	}
}
