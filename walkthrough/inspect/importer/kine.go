package importer

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	_ "modernc.org/sqlite"

	"kuberow/internal/base/archive"
	"kuberow/internal/base/dbfile"
	"kuberow/walkthrough/inspect/importer/dump"
)

// k3s and k0s store their objects through kine, in a SQLite table with one row per change. The newest changes are
// usually only in the write-ahead log (WAL). Even a read-only connection writes to the files beside a database, so
// SQLite is only ever given a private copy of the database and its WAL.

const (
	sqliteMagic    = "SQLite format 3\x00"
	walMagic       = "\x37\x7f\x06"
	walHeaderBytes = 32 // includes a salt, which changes whenever the WAL starts again
	walSuffix      = "-wal"
	copyAttempts   = 5

	// kineObjects selects the newest row of each key that exists.
	kineObjects = `SELECT name, substr(CAST(value AS BLOB), 1, ?) FROM kine
		WHERE id IN (SELECT max(id) FROM kine GROUP BY name) AND NOT deleted ORDER BY id`
)

var errNotKine = errors.New("this SQLite database has no table kine, as the state.db of k3s has; " +
	"to copy a kuberow cluster, use kuberow fork")

// sqliteCopy is a database that is read after the walk, because its WAL may come later in an archive.
type sqliteCopy struct {
	file    archive.File // of the database; its Reader is nil if only a WAL was found
	path    string
	usesWAL bool
}

func isSQLite(f archive.File) bool { return f.Has(0, sqliteMagic) }

func isSQLiteSidecar(name string) bool {
	return strings.HasSuffix(name, walSuffix) || strings.HasSuffix(name, "-shm")
}

// isOnDisk is false for a file in an archive or a pipe.
func isOnDisk(f archive.File) bool {
	info, err := os.Stat(f.Path)
	return err == nil && info.Mode().IsRegular() && !f.Packed()
}

func (r *fileReader) copyOf(name string) *sqliteCopy {
	if r.databases[name] == nil {
		r.databases[name] = &sqliteCopy{path: filepath.Join(r.into.dir, fmt.Sprint("source-", len(r.databases)))}
	}
	return r.databases[name]
}

func (r *fileReader) copyDatabase(f archive.File, name string) (err error) {
	c := r.copyOf(name)
	c.usesWAL = f.Has(18, "\x02")
	if isOnDisk(f) {
		err = copyConsistently(f.Path, c.path)
	} else {
		err = save(c.path, f)
	}
	if err == nil {
		c.file = f
	}
	return err
}

// copySidecar keeps a WAL that copyConsistently cannot reach. If that fails, the database must not be read without it.
func (r *fileReader) copySidecar(f archive.File, name string) error {
	if isOnDisk(f) || !f.Has(0, walMagic) {
		return nil
	}
	err := save(r.copyOf(strings.TrimSuffix(name, walSuffix)).path+walSuffix, f)
	if err != nil {
		r.walker.Stop(fmt.Errorf("%s: %w", f.Path, err))
	}
	return err
}

// copyConsistently copies a database that a server may be writing to. A checkpoint can change the database during the
// copy, but only with pages from the WAL, which is copied afterwards. So the pair is consistent unless the WAL has
// started again in between.
func copyConsistently(from, to string) error {
	from, err := filepath.EvalSymlinks(from)
	if err != nil {
		return err
	}
	for range copyAttempts {
		before := generation(from)
		_ = os.Remove(to + walSuffix) // of the previous attempt
		if err := copyFile(from, to); err != nil {
			return err
		}
		if err := copyFile(from+walSuffix, to+walSuffix); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
		if bytes.Equal(before, generation(from)) {
			return nil
		}
	}
	return errors.New("the database keeps changing; stop its server, or import the live cluster")
}

// generation returns the header of a database's WAL, or the database's modification time if it has none.
func generation(path string) []byte {
	if wal, err := os.Open(path + walSuffix); err == nil {
		defer func() { _ = wal.Close() }()
		header := make([]byte, walHeaderBytes)
		if _, err := io.ReadFull(wal, header); err == nil {
			return header
		}
	}
	if info, err := os.Stat(path); err == nil {
		return fmt.Append(nil, info.ModTime().UnixNano())
	}
	return nil
}

func copyFile(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }()
	return save(to, in)
}

func save(path string, content io.Reader) error {
	out, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, content)
	return errors.Join(err, out.Close())
}

// readDatabase reads a copy and removes it. Only an error that must stop the import is returned.
func (r *fileReader) readDatabase(ctx context.Context, c *sqliteCopy) (stop error) {
	defer func() {
		for _, suffix := range []string{"", walSuffix, "-shm"} {
			_ = os.Remove(c.path + suffix) // otherwise they go with their directory
		}
	}()
	if c.file.Reader == nil {
		return nil
	}
	lacksWAL := c.usesWAL && !dbfile.HasWAL(c.path)
	err := eachKineKey(ctx, c.path, func(key string, value []byte) error {
		stop = r.addStored(c.file, key, value)
		return stop
	})
	switch {
	case stop != nil:
	case errors.Is(err, errNotKine) && !c.file.Named():
		r.report.add(otherFiles, c.file.Path)
	case err != nil:
		r.skipFile(c.file.Entry, err)
	default:
		r.ledger.snapshot = true
	}
	if err == nil && lacksWAL {
		r.report.add("Read without a -wal file, so it lacks the latest changes if its server was running", c.file.Path)
	}
	return stop
}

// eachKineKey visits the newest value of each key that exists. A value that is too large is cut off.
func eachKineKey(ctx context.Context, path string, visit func(key string, value []byte) error) error {
	if err := dbfile.RejectShare(path); err != nil {
		return err
	}
	db, err := sql.Open("sqlite", dbfile.URI(path, "mode=rw&_pragma=query_only(1)&_pragma=trusted_schema(0)"))
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }()
	const hasTable = `SELECT EXISTS (SELECT * FROM sqlite_schema WHERE type = 'table' AND name = 'kine')`
	var isKine bool
	if err := db.QueryRowContext(ctx, hasTable).Scan(&isKine); err != nil {
		return err
	}
	if !isKine {
		return errNotKine
	}
	rows, err := db.QueryContext(ctx, kineObjects, dump.MaxObjectSize+1)
	if err != nil {
		return err
	}
	defer func() { _ = rows.Close() }()
	for rows.Next() {
		var key string
		var value []byte
		if err := rows.Scan(&key, &value); err != nil {
			return err
		}
		if err := visit(key, value); err != nil {
			return err
		}
	}
	return rows.Err()
}
