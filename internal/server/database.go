package server

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/datadir"
	"kuberow/internal/nodeos"
	"kuberow/sqlstore"
	"kuberow/tables"
)

// database manages the data directory and cluster.db.
type database struct {
	*shared
	startingReaders int // limits the pool of readers until restoreReaders; 0 for no limit
	readers         int // the pool's own size, while it is limited
}

func (d *database) createEphemeralDir(context.Context) error {
	if !d.config.Ephemeral {
		return nil
	}
	dir, err := os.MkdirTemp("", "kuberow-")
	if err != nil {
		return fmt.Errorf("create a temporary data directory: %w", err)
	}
	d.config.DataDir, d.config.UnsafeNoFsync = dir, true
	d.onStop(func() (err error) {
		if d.started {
			err = datadir.Keep(dir, os.Stderr)
		}
		return errors.Join(err, os.RemoveAll(dir))
	})
	return nil
}

// inspect reads the stored state and checks that the data directory can be used.
func (d *database) inspect(ctx context.Context) (err error) {
	if err := sqlstore.CheckUnlocked(d.config.database()); err != nil {
		return err
	}
	if d.stored, err = readStoredFile(ctx, d.config.database()); err != nil {
		// The file is foreign or damaged. The store explains which, or repairs it.
		store, err := sqlstore.Open(ctx, d.options())
		if err != nil {
			return err
		}
		d.stored, err = readStored(ctx, store.Reader())
		if err := errors.Join(err, store.Close()); err != nil {
			return fmt.Errorf("read %s: %w", d.config.database(), err)
		}
	}
	if _, err := readKubeconfig(d.config.kubeconfig()); err != nil {
		return err
	}
	d.keepServiceRange()
	return d.sameSeed()
}

func (d *database) createDir(context.Context) error {
	d.removeOnFailure(d.config.DataDir)
	if err := os.MkdirAll(filepath.Clean(d.config.DataDir), 0o700); err != nil {
		return fmt.Errorf("create the data directory: %w; choose another --data-dir", err)
	}
	return nil
}

// removeOnFailure is called before creating path. If the start fails, it removes path and its parents, provided that
// they are new and still empty.
func (s *shared) removeOnFailure(path string) {
	path = filepath.Clean(path)
	if exists(path) || filepath.Dir(path) == path {
		return
	}
	s.removeOnFailure(filepath.Dir(path))
	s.onStop(func() error {
		if info, err := os.Lstat(path); !s.started && err == nil && (info.IsDir() || info.Size() == 0) {
			_ = os.Remove(path) // fails for a directory with content
		}
		return nil
	})
}

func (d *database) options() sqlstore.Options {
	return sqlstore.Options{
		Path: d.config.database(), Logger: d.plane.Logger(nodeos.Etcd, d.log),
		ClusterID: d.config.clusterID(), NoSync: d.config.UnsafeNoFsync,
		Fields:    datadir.FieldsOf,
		OnFailure: func(err error) { d.fail("the database is no longer writable", err) },
	}
}

// open locks the database, and creates or migrates it.
func (d *database) open(ctx context.Context) (err error) {
	if d.store, err = sqlstore.Open(ctx, d.options()); err == nil {
		d.onStop(d.store.Close)
	}
	return err
}

// limitReaders makes the controllers, which all start at once, share a few connections. Each new one parses every
// view, which takes longer than waiting for another.
func (d *database) limitReaders(context.Context) error {
	if pool := d.store.Reader(); d.startingReaders > 0 {
		d.readers = pool.Stats().MaxOpenConnections
		pool.SetMaxOpenConns(d.startingReaders)
	}
	return nil
}

func (d *database) restoreReaders() {
	if pool := d.store.Reader(); d.readers > 0 {
		pool.SetMaxOpenConns(d.readers)
		pool.SetMaxIdleConns(d.readers) // which limitReaders lowered too
	}
}

// installViews creates missing or outdated views. That is slow, so a live cluster starts serving first.
func (d *database) installViews(ctx context.Context) error {
	err := d.store.WithWriter(ctx, func(ctx context.Context, db *sqlx.Conn) error { return tables.Install(ctx, db) })
	if err == nil {
		close(d.views)
	}
	return err
}
