package sqlstore_test

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
)

// openUnchecked opens a store that the test is going to break.
func openUnchecked(t *testing.T) *db {
	t.Helper()
	s, err := sqlstore.Open(t.Context(), sqlstore.Options{Path: filepath.Join(t.TempDir(), "cluster.db"), NoSync: true})
	must(t, err)
	t.Cleanup(func() { _ = s.Close() })
	return &db{Store: s, t: t}
}

func (d *db) putKeys(n int) {
	for range n {
		d.do(txn(put(fmt.Sprint(d.Revision()), strings.Repeat("x", 3000))))
	}
}

// idle runs the housekeeping of a server that receives no writes.
func (d *db) idle() {
	for range 30 {
		must(d.t, d.TendWAL())
	}
}

// plainCopy copies files to a new directory. It runs cp, because closing a file here would drop SQLite's locks.
func plainCopy(t *testing.T, files ...string) (path string) {
	t.Helper()
	dir := t.TempDir()
	must(t, exec.Command("cp", append(files, dir)...).Run())
	return filepath.Join(dir, "cluster.db")
}

func wantKeys(t *testing.T, path string, want int) {
	t.Helper()
	d := &db{Store: storetest.OpenWith(t, sqlstore.Options{Path: path}), t: t}
	if got := len(d.all("", 0)); got != want {
		t.Errorf("got %d keys, want %d", got, want)
	}
}

func TestWALIsEmptyWhenIdleOrClosed(t *testing.T) {
	d := open(t)
	foreign(t, d.Path(), `SELECT count(*) FROM kv`)
	for i, step := range []func(){d.idle, func() { must(t, d.Close()) }} {
		d.putKeys(3)
		step()
		if d.WALSize() != 0 {
			t.Errorf("step %d: the WAL has %d bytes", i, d.WALSize())
		}
	}
}

func TestStaleWALIsNotAppliedToACopy(t *testing.T) {
	d := open(t)
	d.putKeys(3)
	d.idle()
	earlier := plainCopy(t, d.Path())
	d.putKeys(40)
	d.idle()
	d.putKeys(3)
	path := plainCopy(t, earlier, d.Path()+"-wal")
	wantRejected(t, path, "cluster.db-wal and cluster.db-shm")
	must(t, os.Remove(path+"-wal"))
	wantKeys(t, path, 3)
}

func TestOverwrittenFileStopsTheStore(t *testing.T) {
	for _, keysInWAL := range []int{0, 3} {
		d := openUnchecked(t)
		earlier := plainCopy(t, d.Path())
		d.putKeys(20)
		foreign(t, d.Path(), `VACUUM; PRAGMA wal_checkpoint(TRUNCATE)`) // a legitimate write by another program
		d.putKeys(20)
		d.idle()
		d.putKeys(keysInWAL)
		must(t, exec.Command("cp", earlier, d.Path()).Run())
		_, err := d.try(txn(put("a", "")))
		wantCode(t, err, sqlstore.CodeClosed)
	}
}

func TestCorruptionFoundByAReadStopsTheStore(t *testing.T) {
	d := openUnchecked(t)
	d.putKeys(3)
	must(t, d.Close())
	var page int
	_, err := fmt.Sscan(queryText(t, d.Path(), `SELECT rootpage FROM sqlite_schema WHERE name = 'proposal'`), &page)
	must(t, err)
	data, err := os.ReadFile(d.Path())
	must(t, err)
	clear(data[(page-1)*4096 : page*4096])
	must(t, os.WriteFile(d.Path(), data, 0o600))
	s, err := openAt(t, d.Path())
	must(t, err)
	_, _, err = s.Proposal(t.Context(), 1)
	wantCode(t, err, sqlstore.CodeCorrupt)
	wantCode(t, s.CheckPlace(), sqlstore.CodeClosed)
}

func TestDeletedWALLosesNoWrites(t *testing.T) {
	for _, reader := range []bool{false, true} {
		d := openUnchecked(t)
		d.putKeys(5)
		if reader {
			foreign(t, d.Path(), `BEGIN; SELECT count(*) FROM kv`)
		}
		must(t, os.Remove(d.Path()+"-wal"))
		d.putKeys(5)
		wantCode(t, d.CheckPlace(), sqlstore.CodeClosed)
		if reader {
			wantKeys(t, d.Path()+".rescued", 10)
		} else {
			wantKeys(t, plainCopy(t, d.Path()), 10)
		}
	}
}

func TestLongReaderCausesNoPartialCheckpoint(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux lists the locks of other processes")
	}
	var log bytes.Buffer
	d := &db{Store: storetest.OpenWith(t, sqlstore.Options{Logger: warningsTo(&log)}), t: t}
	d.putKeys(3)
	d.idle()
	d.putKeys(10)
	reader := shell(t, d.Path())
	reader("BEGIN; SELECT count(*) FROM kv;")
	d.putKeys(10)
	d.idle()
	wantKeys(t, plainCopy(t, d.Path()), 3)
	if strings.Count(log.String(), "kuberow snapshot save") != 1 {
		t.Errorf("want one warning, got: %s", &log)
	}
	reader("COMMIT;")
	d.idle()
	wantKeys(t, plainCopy(t, d.Path()), 23)
}
