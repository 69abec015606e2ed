// Package dbfile opens and copies SQLite files at paths that a user named. It knows nothing about their schema.
package dbfile

import (
	"database/sql"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"
)

// URI returns the SQLite URI of path with the given query string. Its connections erase what they delete or move.
// SQLite keeps that setting per connection, and one writer without it leaves copies of Secrets in the file.
func URI(path, query string) string {
	escaped := (&url.URL{Path: path}).EscapedPath()
	if strings.HasPrefix(escaped, "//") {
		escaped = "//" + escaped // an empty authority, or SQLite would take the first directory for a host
	}
	return "file:" + escaped + "?_pragma=secure_delete(1)&" + query
}

// Access is what the caller of Source intends to do.
type Access int

const (
	// Read cannot write or checkpoint, whatever happens to the files while they are open.
	Read Access = iota
	// Write allows writes if the file system does. A connection that stays open for long needs a [Session].
	Write
)

// A busy server holds the write lock most of the time, hence the long timeout. Any connection may run a
// checkpoint, which is durable on macOS only with fullfsync.
const pragmas = "&_pragma=busy_timeout(30000)&_pragma=fullfsync(1)"

// Source returns a URI that opens the existing database at path, even in a read-only directory, where SQLite
// cannot create the -wal and -shm files. More parameters may be appended with "&". The caller must call release
// after closing its connections.
func Source(path string, access Access) (uri string, release func(), err error) {
	info, err := os.Stat(path)
	if err != nil {
		return "", nil, err
	}
	if !info.Mode().IsRegular() {
		return "", nil, fmt.Errorf("%s is not a regular file", path)
	}
	if err := RejectShare(path); err != nil {
		return "", nil, err
	}
	nothing := func() {}
	immutable := URI(path, "mode=ro&immutable=1")
	if _, err := os.Stat(walOf(path)); err != nil && info.Mode().Perm()&0o200 == 0 {
		return immutable, nothing, nil // SQLite would leave read-only -wal and -shm files behind
	}
	if info.Size() == 0 && HasWAL(path) {
		return immutable, nothing, nil // any other connection would delete the WAL
	}
	uri = URI(path, "mode=ro"+pragmas)
	// Only a writer can roll back the journal of a database that is not in WAL mode.
	mayRollBack := access == Write && stat(path+"-journal") != nil
	if mayRollBack || !denied(uri) {
		if access == Write {
			uri = URI(path, "mode=rw"+pragmas)
		}
		return uri, func() { removeEmptyWAL(path) }, nil
	}
	if denied(immutable) {
		return "", nil, fmt.Errorf("cannot open %s: check that you have permission to read it", path)
	}
	if !HasWAL(path) {
		return immutable, nothing, nil
	}
	return copyWithWAL(path)
}

// removeEmptyWAL removes the -wal and -shm files that a read-only connection leaves behind.
func removeEmptyWAL(path string) {
	if wal := stat(walOf(path)); wal != nil && wal.Size() == 0 {
		removeWALIfUnused(path)
	}
}

// removeWALIfUnused checkpoints, and removes the -wal and -shm files. SQLite does that when the last read-write
// connection closes, under a lock that proves that no other program uses them.
func removeWALIfUnused(path string) {
	db, err := sql.Open("sqlite", URI(path, "mode=rw&_pragma=fullfsync(1)"))
	if err != nil {
		return
	}
	_ = readHeader(db) // the files do no harm if they stay
	_ = db.Close()
}

// readHeader makes SQLite open the WAL. From then on, the connection holds a shared lock on the database.
func readHeader(db *sql.DB) error { return db.QueryRow(`PRAGMA user_version`).Scan(new(int64)) }

// HasWAL reports whether the database has a non-empty WAL, which may hold commits that the main file lacks.
func HasWAL(path string) bool {
	info, err := os.Stat(walOf(path))
	return err == nil && info.Size() > 0
}

// walOf names the WAL, which SQLite keeps next to the target of a symbolic link.
func walOf(path string) string {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	return path + "-wal"
}

// denied reports whether the file system prevents reading. Other errors are left to the caller's first query.
func denied(uri string) bool {
	db, err := sql.Open("sqlite", uri)
	if err != nil {
		return false
	}
	defer db.Close()
	var failure *sqlite.Error
	if !errors.As(readHeader(db), &failure) {
		return false
	}
	class := failure.Code() & 0xff
	return class == sqlite3.SQLITE_CANTOPEN || class == sqlite3.SQLITE_READONLY
}

// copyWithWAL copies a database and its WAL to a temporary directory, where SQLite can rebuild the WAL index.
func copyWithWAL(path string) (uri string, release func(), err error) {
	dir, release, err := Temporary()
	if err != nil {
		return "", nil, err
	}
	copied := filepath.Join(dir, "cluster.db")
	if err := errors.Join(copyBytes(path, copied), copyBytes(walOf(path), copied+"-wal")); err != nil {
		release()
		return "", nil, fmt.Errorf("copy %s out of its read-only directory: %w", path, err)
	}
	return URI(copied, "mode=ro"+pragmas), release, nil
}

func copyBytes(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.OpenFile(to, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Close())
}
