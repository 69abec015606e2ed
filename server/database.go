package server

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"

	"github.com/jmoiron/sqlx"

	"kuberow/server/datadir"
	"kuberow/server/settings"
	"kuberow/sqlstore"
	"kuberow/tables"
)

// database is the open cluster.db.
type database struct {
	store *sqlstore.Store
	log   *slog.Logger
	views chan struct{} // closed once the SQL views exist

	lazyViews func() error // installs the views once; nil without Config.LazyViews
}

// createEphemeralDir returns a data directory that is removed when the cluster stops.
func createEphemeralDir(life *lifecycle) (string, error) {
	dir, err := os.MkdirTemp("", "kuberow-")
	if err != nil {
		return "", fmt.Errorf("create a temporary data directory: %w", err)
	}
	life.onStop(func() (err error) {
		if life.started {
			err = datadir.Keep(dir, os.Stderr)
		}
		return errors.Join(err, os.RemoveAll(dir))
	})
	return dir, nil
}

// inspect reads what a cluster has stored, and checks that its data directory can be used.
func inspect(ctx context.Context, life *lifecycle, flags *settings.Flags) (settings.Stored, error) {
	if err := sqlstore.CheckUnlocked(flags.Database()); err != nil {
		return settings.Stored{}, err
	}
	stored, err := settings.ReadFile(ctx, flags.Database())
	if err != nil {
		// The file is foreign or damaged. The store explains which, or repairs it.
		store, err := sqlstore.Open(ctx, storeOptions(life, flags, life.log))
		if err != nil {
			return stored, err
		}
		stored, err = settings.Read(ctx, store.Reader())
		if err := errors.Join(err, store.Close()); err != nil {
			return stored, fmt.Errorf("read %s: %w", flags.Database(), err)
		}
	}
	_, err = readKubeconfig(flags.Kubeconfig())
	return stored, err
}

// RemembersRuntime reports whether the cluster in a member's directory has a runtime that "auto" would keep.
func RemembersRuntime(ctx context.Context, dir string) bool {
	stored, err := settings.ReadFile(ctx, filepath.Join(dir, "cluster.db"))
	return err == nil && stored.Runtime.Name != ""
}

func createDataDir(life *lifecycle, dir string) error {
	life.removeOnFailure(dir)
	if err := os.MkdirAll(filepath.Clean(dir), 0o700); err != nil {
		return fmt.Errorf("create the data directory: %w; choose another --data-dir", err)
	}
	return nil
}

// removeOnFailure is called before creating path. If the start fails, it removes path and its parents, provided that
// they are new and still empty.
func (l *lifecycle) removeOnFailure(path string) {
	path = filepath.Clean(path)
	if exists(path) || filepath.Dir(path) == path {
		return
	}
	l.removeOnFailure(filepath.Dir(path))
	l.onStop(func() error {
		if l.started {
			return nil
		}
		if info, err := os.Lstat(path); err == nil && (info.IsDir() || info.Size() == 0) {
			_ = os.Remove(path) // fails for a directory with content
		}
		return nil
	})
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

func storeOptions(life *lifecycle, flags *settings.Flags, log *slog.Logger) sqlstore.Options {
	return sqlstore.Options{
		Path: flags.Database(), Logger: log, ClusterID: clusterID(flags), NoSync: flags.UnsafeNoFsync,
		Fields:    datadir.FieldsOf,
		OnFailure: func(err error) { life.fail("the database is no longer writable", err) },
	}
}

// openDatabase locks the database, and creates or migrates it.
func openDatabase(ctx context.Context, life *lifecycle, flags settings.Flags, log *slog.Logger) (*database, error) {
	store, err := sqlstore.Open(ctx, storeOptions(life, &flags, log))
	if err != nil {
		return nil, err
	}
	life.onStop(store.Close)
	if err := keepOutOfGit(life, store, flags.DataDir); err != nil {
		return nil, err
	}
	return &database{store: store, log: log, views: make(chan struct{})}, nil
}

// keepOutOfGit precedes the first key or object. A cluster that has them already must start even on a full disk.
func keepOutOfGit(life *lifecycle, store *sqlstore.Store, dir string) error {
	const exposed = "Git or Helm can pick up the cluster's keys and database"
	life.onStop(func() error { // the user may have started a chart around dir meanwhile
		if err := datadir.IgnoreInCharts(dir); err != nil && !errors.Is(err, fs.ErrNotExist) {
			life.log.Warn(exposed, "error", err)
		}
		return nil
	})
	err := datadir.Ignore(dir)
	if err != nil && store.Revision() > 1 {
		life.log.Warn(exposed, "error", err)
		return nil
	}
	return err
}

// withoutViews is the store as the controllers see it. They query only tables.
type withoutViews struct{ *sqlstore.Store }

func (s withoutViews) Reader() *sqlx.DB { return s.TableReader() }

// installViews creates missing or outdated views. It precedes the first request, because other processes query them.
func (d *database) installViews(ctx context.Context) error {
	if d.lazyViews != nil {
		return nil
	}
	return d.createViews(ctx)
}

// postponeViews saves their installation, and the time in which each connection would parse them.
func (d *database) postponeViews() {
	d.lazyViews = sync.OnceValue(func() error { return d.createViews(context.Background()) })
}

func (d *database) createViews(ctx context.Context) error {
	err := d.store.WithWriter(ctx, func(ctx context.Context, db *sqlx.Conn) error {
		return tables.Installer{Log: d.log}.Install(ctx, db)
	})
	if err == nil {
		close(d.views)
	}
	return err
}
