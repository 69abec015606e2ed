package sqlstore_test

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
)

// A foreign reader that never ends keeps the WAL from shrinking: writes go on, and the log says why the disk fills.
func TestAForeignReaderThatPinsTheWALIsNamed(t *testing.T) {
	var log bytes.Buffer
	d := &db{Store: storetest.OpenWith(t, sqlstore.Options{WALWarning: 1 << 20, Logger: slog.New(slog.NewTextHandler(&log, nil))}), t: t}
	grow := func() {
		for range 30 {
			d.do(txn(put("a", strings.Repeat("x", 50_000))))
		}
	}
	grow()
	own, err := d.Reader().Beginx()
	must(t, err)
	var n int
	must(t, own.Get(&n, `SELECT count(*) FROM kv`))
	grow()
	must(t, d.WatchWAL())
	must(t, own.Rollback())
	must(t, d.WatchWAL())
	must(t, d.WatchWAL())
	if log.Len() != 0 {
		t.Errorf("a warning of a large WAL that nobody pins: %s", log.String())
	}
	sqlite3 := shell(t, d.Path())
	sqlite3("BEGIN; SELECT count(*) FROM kv;")
	grow()
	must(t, d.WatchWAL())
	must(t, d.WatchWAL())
	program := "program=unknown"
	if runtime.GOOS == "linux" {
		program = `program="sqlite3 (process `
	}
	if !strings.Contains(log.String(), "level=WARN") || !strings.Contains(log.String(), "wal_bytes=") || !strings.Contains(log.String(), program) {
		t.Errorf("the log does not name who pins %d bytes: %s", d.WALSize(), log.String())
	}
}

// shell starts sqlite3 on the file; what it returns runs SQL there and waits until that is done.
func shell(t *testing.T, path string) func(sql string) string {
	t.Helper()
	name, err := exec.LookPath("sqlite3")
	if err != nil {
		t.Skip("no sqlite3 on this machine")
	}
	c := exec.Command(name, path)
	in, err := c.StdinPipe()
	must(t, err)
	out, err := c.StdoutPipe()
	must(t, err)
	must(t, c.Start())
	t.Cleanup(func() { _ = in.Close(); _ = c.Wait() })
	return func(sql string) string {
		t.Helper()
		_, err := fmt.Fprintf(in, "%s\n.print done\n", sql)
		must(t, err)
		var answer strings.Builder
		for b := make([]byte, 1); !strings.HasSuffix(answer.String(), "done\n"); {
			if _, err := out.Read(b); err != nil {
				t.Fatalf("sqlite3 ended after %q: %v", answer.String(), err)
			}
			answer.Write(b)
		}
		return strings.TrimSuffix(answer.String(), "done\n")
	}
}

func TestTheWALStaysSmallUnderLoad(t *testing.T) {
	d := open(t)
	if largest := d.write100MB(); largest > 2*4000*4200 {
		t.Errorf("the WAL grew to %d bytes", largest)
	}
}

// At each moment somebody reads, each for some commits, but nobody for long.
func TestTheWALStaysSmallUnderReadersThatOverlap(t *testing.T) {
	d := open(t)
	d.do(txn(put("a", "")))
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() {
		var last *sqlx.Tx
		for {
			next, err := d.Reader().Beginx()
			if err == nil {
				var n int
				err = next.Get(&n, `SELECT count(*) FROM live`)
				short, stop := context.WithTimeout(ctx, 5*time.Millisecond)
				_ = d.Wait(short, d.Revision()+2)
				stop()
			}
			if last != nil {
				_ = last.Rollback()
			}
			if last = next; err != nil || ctx.Err() != nil {
				_ = last.Rollback()
				ended <- err
				return
			}
		}
	}()
	largest := d.write100MB()
	cancel()
	must(t, <-ended)
	if largest > 8*4000*4200 { // on a busy machine a reader lasts; without a new beginning it would have 170 MB
		t.Errorf("the WAL grew to %d bytes", largest)
	}
}

// write100MB commits about a hundred megabytes of pages and says how large the WAL was at most.
func (d *db) write100MB() (largest int64) {
	d.t.Helper()
	for i := range 3000 {
		d.do(txn(put(fmt.Sprint(i%10), strings.Repeat("x", 10_000))))
		largest = max(largest, d.WALSize())
	}
	return largest
}

// When nobody writes, cluster.db by itself is the whole cluster.
func TestACopyOfAnIdleServersFileIsWhole(t *testing.T) {
	d := open(t)
	for i := range 100 {
		d.do(txn(put(fmt.Sprint(i), "x")))
	}
	must(t, d.TendWAL()) // sees that something was written,
	must(t, d.TendWAL()) // and that nothing was since
	dst := filepath.Join(t.TempDir(), "cluster.db")
	if out, err := exec.Command("cp", d.Path(), dst).CombinedOutput(); err != nil { // in this process it would drop SQLite's locks
		t.Fatalf("%v: %s", err, out)
	}
	again := &db{Store: storetest.OpenWith(t, sqlstore.Options{Path: dst}), t: t}
	if got := len(again.all("", 0)); got != 100 || again.Revision() != d.Revision() {
		t.Errorf("the copy has %d keys at revision %d, want 100 at %d", got, again.Revision(), d.Revision())
	}
}

// A checkpoint blocks writers, so it waits for a pause between writes.
func TestTheWALIsEmptiedOnlyWhenIdle(t *testing.T) {
	d := open(t)
	for i := range 3 {
		d.do(txn(put("a", fmt.Sprint(i))))
		must(t, d.TendWAL())
		if d.WALSize() == 0 {
			t.Fatalf("the WAL was emptied right after write %d", i)
		}
	}
	must(t, d.TendWAL())
	if size := d.WALSize(); size != 0 {
		t.Errorf("the WAL of an idle store has %d bytes, want 0", size)
	}
}
