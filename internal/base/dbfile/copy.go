package dbfile

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"kuberow/internal/base/atomicfile"
)

// Vacant returns an error that matches fs.ErrExist unless a new database can be put at path. The names of its
// journals must be unused too, because SQLite would apply or delete whatever it finds there.
func Vacant(path string) error {
	for _, suffix := range []string{"", "-wal", "-shm", "-journal"} {
		if _, err := os.Lstat(path + suffix); err == nil {
			return existsError(path + suffix)
		}
	}
	return nil
}

type existsError string

func (e existsError) Error() string { return string(e) + " already exists" }
func (existsError) Unwrap() error   { return fs.ErrExist }

// Reserve creates an empty file that only its owner can read. It fails if path is not vacant.
func Reserve(path string) error {
	if err := RejectShare(path); err != nil {
		return err
	}
	if err := Vacant(path); err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	return f.Close()
}

// Copy writes a consistent copy of db to path, which must be vacant. The file appears only once it is complete.
func Copy(ctx context.Context, db *sql.Conn, path string) error {
	if err := Vacant(path); err != nil {
		return err
	}
	if err := RejectShare(path); err != nil {
		return err
	}
	scratch, err := NewScratch(filepath.Dir(path), ".kuberow-copy-")
	if err != nil {
		return err
	}
	defer scratch.Remove()
	scratch.RemoveAbandoned()
	partial := filepath.Join(scratch.Dir, "partial")
	if err := Reserve(partial); err != nil {
		return err
	}
	_, err = db.ExecContext(ctx, `VACUUM INTO ?`, URI(partial, ""))
	if e, ok := errors.AsType[*sqlite.Error](err); ok && e.Code()&0xff == sqlite3.SQLITE_ERROR {
		// VACUUM recreates the user's objects, which may need a function or collation that only their own tool has.
		err = Backup(db, URI(partial, ""))
	}
	if err != nil {
		return err
	}
	return Publish(partial, path)
}

// Backup copies db page by page, in one read transaction, into the database with the given URI.
func Backup(db *sql.Conn, uri string) error {
	return db.Raw(func(conn any) error {
		source, ok := conn.(interface {
			NewBackup(uri string) (*sqlite.Backup, error)
		})
		if !ok {
			return fmt.Errorf("the driver %T cannot make backups", conn)
		}
		backup, err := source.NewBackup(uri)
		if err != nil {
			return err
		}
		_, err = backup.Step(-1)
		return errors.Join(err, backup.Finish())
	})
}

// syncFile makes a closed database durable.
func syncFile(path string) error {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// Publish durably moves a closed database to a vacant path on the same file system.
// Unlike os.Rename, it never replaces a file.
func Publish(from, to string) error {
	err := errors.Join(syncFile(from), Vacant(to))
	if err != nil {
		return err
	}
	if os.Link(from, to) == nil {
		err = os.Remove(from)
	} else if err = Reserve(to); err == nil { // the file system has no hard links
		if err = os.Rename(from, to); err != nil {
			_ = os.Remove(to)
		}
	}
	if err != nil {
		return err
	}
	return atomicfile.SyncDir(filepath.Dir(to))
}
