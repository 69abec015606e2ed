package datadir

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
)

// Viewer reads a database for a long time, during which servers may start and stop on it.
type Viewer struct {
	DB        *sqlx.DB
	Untrusted *sqlx.DB // for a user's statements; see OpenReadOnly
	Path      string   // the file that both read: an upgraded copy, if the original has an older schema

	original database
	file     fs.FileInfo
}

// DatabaseOf returns the database of a data directory. Of several members, it picks the one that is furthest ahead.
func DatabaseOf(ctx context.Context, dir string) string { return newestDatabase(ctx, dir) }

// OpenViewer opens a cluster.db or a snapshot.
func OpenViewer(ctx context.Context, path string) (*Viewer, error) {
	file, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	original, err := openFile(ctx, path, dbfile.Read, queryOnly, nil)
	if err != nil {
		return nil, err
	}
	v := &Viewer{original: original, file: file}
	current, err := openCurrent(ctx, path, queryOnly)
	if err != nil {
		return nil, errors.Join(err, v.Close())
	}
	v.DB = current.DB
	v.Path = current.path
	untrusted, err := openFile(ctx, v.Path, dbfile.Read, "&mode=ro"+queryOnly, nil)
	if err != nil {
		return nil, errors.Join(err, v.Close())
	}
	v.Untrusted = untrusted.DB
	return v, nil
}

// Check returns an error if the file was deleted, replaced or upgraded since it was opened.
func (v *Viewer) Check(ctx context.Context) error {
	path := v.original.path
	file, err := os.Stat(path)
	if err != nil {
		return err
	}
	hasServer := filepath.Base(path) == "cluster.db" // whose checkpoints change the file
	if !os.SameFile(file, v.file) || !hasServer && !file.ModTime().Equal(v.file.ModTime()) {
		return fmt.Errorf("%s was replaced", path)
	}
	var version int64
	if err := v.original.GetContext(ctx, &version, `PRAGMA user_version`); err != nil {
		return fmt.Errorf("read %s: %w", path, err)
	}
	if version > v.original.version {
		return fmt.Errorf("%s was upgraded", path)
	}
	return nil
}

// Close closes the read-only connections first, because they cannot remove SQLite's -wal and -shm files.
func (v *Viewer) Close() (err error) {
	for _, db := range []*sqlx.DB{v.Untrusted, v.DB, v.original.DB} {
		if db != nil {
			err = errors.Join(err, db.Close())
		}
	}
	return err
}
