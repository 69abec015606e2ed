package sqlstore_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"

	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
)

// A copy of both files is what a killed server leaves.
func TestAWALThatEndsInZerosRecoversEveryCommit(t *testing.T) {
	synced, err := sqlstore.Open(t.Context(), sqlstore.Options{Path: filepath.Join(t.TempDir(), "cluster.db")})
	must(t, err)
	t.Cleanup(func() { must(t, synced.Close()) })
	d := &db{Store: synced, t: t}
	const commits = 100
	for i := range commits {
		d.do(txn(put(strconv.Itoa(i), "x")))
	}
	after := t.TempDir()
	// Closing cluster.db in this process would drop SQLite's locks.
	if out, err := exec.CommandContext(t.Context(), "cp", d.Path(), d.Path()+"-wal", after).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	wal, err := os.ReadFile(filepath.Join(after, "cluster.db-wal"))
	must(t, err)
	if !bytes.HasSuffix(wal, make([]byte, 256<<10)) {
		t.Errorf("the WAL has %d bytes, and no reserve", len(wal))
	}
	again := &db{Store: storetest.OpenWith(t, sqlstore.Options{Path: filepath.Join(after, "cluster.db")}), t: t}
	if got := len(again.all("", 0)); got != commits || again.Revision() != d.Revision() {
		t.Errorf("recovered %d keys at revision %d, want %d at %d", got, again.Revision(), commits, d.Revision())
	}
}
