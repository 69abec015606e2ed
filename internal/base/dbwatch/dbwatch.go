// Package dbwatch notices when another process commits to a SQLite database.
//
// SQLite sends no notifications, but PRAGMA data_version changes after another connection's commit. A Watcher reads
// it shortly after the WAL file was written. It also polls slowly, because a commit becomes visible only after its
// fsync, and because some file systems report no writes.
package dbwatch

import (
	"context"
	"errors"
	"os"
	"runtime"
	"sync"
	"time"

	"github.com/fsnotify/fsnotify"

	"kuberow/internal/base/wakeup"
)

const (
	// PollInterval applies when file notifications are unavailable, and to the retries of OnCommit.
	PollInterval = 200 * time.Millisecond

	// commitDelay gives the writer time to finish its commit, and the next statements of its script. By default,
	// sqlite3 fails at once if the server has taken the write lock.
	commitDelay = 75 * time.Millisecond
)

// A Database is the server's open database, which must be in WAL mode.
type Database interface {
	Path() string
	DataVersion(context.Context) (int64, error)
}

// A Watcher serves any number of listeners while Run is running.
type Watcher struct {
	db       Database
	slowPoll time.Duration

	mu   sync.Mutex
	next chan struct{}
}

// New returns a watcher of db.
func New(db Database) *Watcher {
	return &Watcher{db: db, slowPoll: time.Second, next: make(chan struct{})}
}

// Next returns a channel that is closed after the next commit. Call it before reading, so that no commit is missed.
func (w *Watcher) Next() <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.next
}

// OnCommit calls apply now and after each commit, until ctx ends. It repeats a call that fails.
func (w *Watcher) OnCommit(ctx context.Context, apply func(context.Context) error) {
	for ctx.Err() == nil {
		committed := w.Next()
		var retry <-chan time.Time
		if apply(ctx) != nil {
			retry = wakeup.Next(PollInterval)
		}
		select {
		case <-committed:
		case <-retry:
		case <-ctx.Done():
		}
	}
}

// Run watches the database until ctx ends.
func (w *Watcher) Run(ctx context.Context) {
	interval := PollInterval
	var written <-chan fsnotify.Event
	var overflowed <-chan error
	if notifier, err := watchFile(w.db.Path() + "-wal"); err == nil {
		defer notifier.Close()
		interval = w.slowPoll
		written = notifier.Events
		overflowed = notifier.Errors
	}
	var seen int64 // data_version is never 0
	for ctx.Err() == nil {
		if version, err := w.db.DataVersion(ctx); err == nil && version != seen {
			seen = version
			w.announce()
		}
		select {
		case event := <-written:
			awaitCommit(ctx, event.Name)
		case <-overflowed:
		case <-wakeup.Next(interval):
		case <-ctx.Done():
		}
	}
}

// awaitCommit also limits the cost of a burst of writes, because the kernel merges the events that nobody reads.
func awaitCommit(ctx context.Context, wal string) {
	if info, err := os.Stat(wal); err == nil && info.Size() == 0 { // a checkpoint has truncated it
		return
	}
	select {
	case <-time.After(commitDelay):
	case <-ctx.Done():
	}
}

func (w *Watcher) announce() {
	w.mu.Lock()
	defer w.mu.Unlock()
	close(w.next)
	w.next = make(chan struct{})
}

// watchFile works only on Linux, where a watch needs no descriptor of the file. On macOS, fsnotify opens what it
// watches, and closing a second descriptor drops a process's POSIX locks. Windows reports cached writes late.
func watchFile(path string) (*fsnotify.Watcher, error) {
	if runtime.GOOS != "linux" {
		return nil, errors.ErrUnsupported
	}
	notifier, err := fsnotify.NewWatcher()
	if err != nil {
		return nil, err
	}
	if err := notifier.Add(path); err != nil {
		return nil, errors.Join(err, notifier.Close())
	}
	return notifier, nil
}
