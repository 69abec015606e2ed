package datadir

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
	"kuberow/sqlstore"
)

// Viewer reads a database for a long time, during which servers may start and stop on it.
type Viewer struct {
	DB        *sqlx.DB
	Untrusted *sqlx.DB // for a user's statements, which may be interrupted or leave state behind
	Path      string   // the file that both read: an upgraded copy, if the original is an older release's

	original      database
	schemaVersion int64 // SQLite's count of changes to the original's tables and views
	file          fs.FileInfo
	monitor       *dbfile.Monitor
	stale         atomic.Pointer[error] // the first failed check
}

// DatabaseOf returns the database of a data directory. Of several members, it picks the one that is furthest ahead.
func DatabaseOf(ctx context.Context, dir string) string { return newestDatabase(ctx, dir) }

// OpenDirViewer opens the database that OpenToRead would.
func OpenDirViewer(ctx context.Context, dir string) (*Viewer, error) {
	return OpenViewer(ctx, databasePath(dir))
}

// OpenViewer opens a cluster.db or a snapshot.
func OpenViewer(ctx context.Context, path string) (*Viewer, error) {
	original, err := openFile(ctx, path, dbfile.Read, queryOnly, nil)
	if err != nil {
		return nil, err
	}
	v := &Viewer{original: original, monitor: dbfile.NewMonitor(path)}
	if v.file, err = os.Stat(path); err != nil {
		return nil, errors.Join(err, v.Close())
	}
	if err := original.GetContext(ctx, &v.schemaVersion, `PRAGMA schema_version`); err != nil {
		return nil, errors.Join(err, v.Close())
	}
	current, err := openWithViews(ctx, path)
	if err != nil {
		return nil, errors.Join(err, v.Close())
	}
	v.DB = current.DB
	v.Path = current.path
	untrusted, err := openFile(ctx, v.Path, dbfile.Read, queryOnly, nil)
	if err != nil {
		return nil, errors.Join(err, v.Close())
	}
	v.Untrusted = untrusted.DB
	return v, nil
}

// Check returns an error if the file was deleted, replaced or upgraded since it was opened. The error is final.
func (v *Viewer) Check(ctx context.Context) error {
	// An interrupted query would close the connection that keeps the -wal and -shm files in place.
	if err := v.check(context.WithoutCancel(ctx)); err != nil {
		v.stale.CompareAndSwap(nil, &err)
	}
	if err := v.stale.Load(); err != nil {
		return *err
	}
	return nil
}

func (v *Viewer) check(ctx context.Context) error {
	if err := v.monitor.Check(); err != nil {
		return err
	}
	path := v.original.path
	file, err := os.Stat(path)
	if err != nil {
		return err
	}
	hasServer := filepath.Base(path) == "cluster.db" // whose checkpoints change the file
	if !hasServer && !file.ModTime().Equal(v.file.ModTime()) {
		return fmt.Errorf("%s was replaced", path)
	}
	var version int64
	if err := v.original.GetContext(ctx, &version, `PRAGMA user_version`); err != nil {
		return fmt.Errorf("read %s: %w", path, err)
	}
	isUpgraded := version > v.original.version
	if v.Path != path && version == sqlstore.SchemaVersion && !isUpgraded { // only its views were older
		if err := v.original.GetContext(ctx, &version, `PRAGMA schema_version`); err != nil {
			return fmt.Errorf("read %s: %w", path, err)
		}
		isUpgraded = version != v.schemaVersion
	}
	if isUpgraded {
		return fmt.Errorf("%s was upgraded", path)
	}
	return nil
}

// Reopen closes the viewer, and waits until its path has a readable database. It reports the reason and any later
// obstacle to log, and returns nil if ctx is canceled first.
func (v *Viewer) Reopen(ctx context.Context, reason error, log io.Writer) *Viewer {
	_ = v.Close() // it has only read
	for reported := ""; ctx.Err() == nil; {
		if reason.Error() != reported {
			reported = reason.Error()
			_, _ = fmt.Fprintf(log, "kuberow: %s; waiting to open it again\n", reported)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(time.Second):
		}
		if slices.ContainsFunc(v.pools(), func(db *sqlx.DB) bool { return db.Stats().OpenConnections > 0 }) {
			continue // new connections would share the old WAL index with a query that is still running
		}
		next, err := openIntact(ctx, v.original.path)
		if err == nil {
			_, _ = fmt.Fprintf(log, "kuberow: showing %s again\n", v.original.path)
			return next
		}
		reason = err
	}
	return nil
}

// openIntact is OpenViewer for a file that may be half copied.
func openIntact(ctx context.Context, path string) (*Viewer, error) {
	v, err := OpenViewer(ctx, path)
	if err != nil {
		return nil, err
	}
	if err := v.DB.GetContext(ctx, new(int64), `SELECT current_revision FROM store`); err != nil {
		return nil, errors.Join(fmt.Errorf("read %s: %w", path, err), v.Close())
	}
	return v, nil
}

// Close closes all connections.
func (v *Viewer) Close() (err error) {
	for _, db := range v.pools() {
		err = errors.Join(err, db.Close())
	}
	return err
}

func (v *Viewer) pools() []*sqlx.DB {
	return slices.DeleteFunc([]*sqlx.DB{v.Untrusted, v.DB, v.original.DB}, func(db *sqlx.DB) bool { return db == nil })
}
