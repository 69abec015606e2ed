package dbwatch

import (
	"context"
	"database/sql"
	"errors"
	"path/filepath"
	"sync"
	"testing"
	"time"

	_ "modernc.org/sqlite"
)

type database struct {
	*sql.DB
	path string
}

func (d database) Path() string { return d.path }

func (d database) DataVersion(ctx context.Context) (version int64, err error) {
	err = d.QueryRowContext(ctx, `PRAGMA data_version`).Scan(&version)
	return version, err
}

func open(t *testing.T, path string) database {
	t.Helper()
	db, err := sql.Open("sqlite", path+"?_pragma=journal_mode(WAL)&_pragma=synchronous(OFF)")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	db.SetMaxOpenConns(1)
	if _, err := db.Exec(`CREATE TABLE IF NOT EXISTS note (text)`); err != nil {
		t.Fatal(err)
	}
	return database{db, path}
}

func TestWatcherNoticesCommits(t *testing.T) {
	for name, prepare := range map[string]func(*testing.T, *Watcher, database){
		"by notification": func(_ *testing.T, w *Watcher, _ database) { w.slowPoll = time.Hour },
		"if the watch fails": func(_ *testing.T, w *Watcher, server database) {
			w.slowPoll = time.Hour
			w.db = database{server.DB, server.path + ".absent"}
		},
		"if no notification arrives": func(t *testing.T, w *Watcher, server database) {
			w.slowPoll = time.Millisecond
			w.db = database{server.DB, open(t, server.path+".other").path}
		},
	} {
		t.Run(name, func(t *testing.T) {
			server := open(t, filepath.Join(t.TempDir(), "cluster.db"))
			other := open(t, server.path)
			w := New(server)
			prepare(t, w, server)
			started := w.Next()
			var running sync.WaitGroup
			running.Go(func() { w.Run(t.Context()) })
			t.Cleanup(running.Wait)
			<-started
			for range 3 {
				commitUntilNoticed(t, other, w.Next())
			}
		})
	}
}

// commitUntilNoticed repeats the commit, because on a busy machine it can take longer than commitDelay.
func commitUntilNoticed(t *testing.T, db database, noticed <-chan struct{}) {
	t.Helper()
	for range 30 {
		if _, err := db.Exec(`INSERT INTO note VALUES ('hello')`); err != nil {
			t.Fatal(err)
		}
		select {
		case <-noticed:
			return
		case <-time.After(2 * time.Second):
		}
	}
	t.Fatal("no commit was noticed")
}

func TestOnCommitRepeatsAFailedCall(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	calls := 0
	New(nil).OnCommit(ctx, func(context.Context) error {
		calls++
		if calls == 3 {
			cancel()
		}
		return errors.New("the disk is full")
	})
	if calls != 3 {
		t.Errorf("got %d calls, want 3", calls)
	}
}
