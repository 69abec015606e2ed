package webui

import (
	"context"
	"math"
	"os"
	"path/filepath"
	"time"

	"kuberow/sqlstore"
)

// serverState says whether a server is running on the database that a page shows.
type serverState string

const (
	stateCopy    serverState = "" // a snapshot, a submission or another copy, which no server updates
	stateRunning serverState = "running"
	stateStopped serverState = "stopped" // or crashed, which leaves the same free lock
	stateUnknown serverState = "unknown"

	stateUnresponsive serverState = "unresponsive" // it holds the lock, but may be suspended
)

const lockPollInterval = 500 * time.Millisecond

// lockWatch finds the state of a data directory's server from its lock.
type lockWatch struct {
	last     serverState
	modified [2]time.Time // of the database and its lock file, when the lock was last tested
}

// check leaves a stopped server alone until its files change. Testing a free lock takes it for an instant, in which
// a server could not start. A start rewrites the lock file.
func (w *lockWatch) check(database string) (state serverState, tested bool) {
	modified := [2]time.Time{modTime(database), modTime(filepath.Join(filepath.Dir(database), "cluster.lock"))}
	if w.last == stateStopped && modified == w.modified {
		return w.last, false
	}
	w.modified = modified
	switch err := sqlstore.CheckUnlocked(database); {
	case err == nil:
		w.last = stateStopped
	case sqlstore.CodeOf(err) == sqlstore.CodeLocked:
		w.last = stateRunning
	default:
		w.last = stateUnknown
	}
	return w.last, true
}

// modTime is zero for a missing file.
func modTime(path string) time.Time {
	info, err := os.Stat(path)
	if err != nil {
		return time.Time{}
	}
	return info.ModTime()
}

// watchServer reports the state of a database's server to a feed, once before it returns and then until ctx is
// canceled. isCopy is true if the page shows an upgraded copy, which does not follow the server.
func watchServer(ctx context.Context, f *feed, database string, isCopy bool) {
	var lock lockWatch
	server := prober{kubeconfig: filepath.Join(filepath.Dir(database), "kubeconfig")}
	report := func() {
		state, _ := lock.check(database)
		switch {
		case state != stateRunning:
		case isCopy:
			state = stateCopy
		case server.isOverdue(ctx):
			state = stateUnresponsive
		}
		f.setServer(state)
	}
	report()
	go func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(lockPollInterval):
				report()
			}
		}
	}()
}

// runOnServer runs the feed of a server in this process, and reports when its store has closed.
func (f *feed) runOnServer(ctx context.Context) {
	err := f.run(ctx)
	if ctx.Err() == nil && sqlstore.CodeOf(err) != sqlstore.CodeClosed {
		f.setServer(stateUnknown) // a read failed, perhaps because the store is closing
		err = f.store.Wait(ctx, math.MaxInt64)
	}
	if sqlstore.CodeOf(err) == sqlstore.CodeClosed {
		f.setServer(stateStopped)
	}
}

// setServer wakes the feed's followers if the state has changed.
func (f *feed) setServer(state serverState) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.all.Server == state {
		return
	}
	f.all.Server = state
	close(f.grown)
	f.grown = make(chan struct{})
}
