package sqlstore

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"kuberow/internal/base/filelock"
)

// keepsOpenFiles tells whether a file that is open can be neither deleted nor renamed.
const keepsOpenFiles = runtime.GOOS == "windows"

// One server per file. The lock is the system's (flock, or LockFileEx on Windows) on a file of its own next to the
// database, never on the database: closing any descriptor of cluster.db that
// SQLite did not open would drop SQLite's POSIX locks, and then another
// process that closes the file deletes the WAL under the server. The kernel
// releases it when its holder dies, so there is nothing to clean up after a crash.

// lockRange is a range of bytes of cluster.db-shm, where SQLite has its locks: see "The WAL-Index" in its documentation.
type lockRange struct{ first, last int64 }

var (
	walWriteLock = lockRange{120, 120} // held by who writes
	walReadLocks = lockRange{123, 127} // held by who reads
)

// lockFile names the lock of the database at path: cluster.lock for cluster.db.
func lockFile(path string) string {
	return strings.TrimSuffix(path, filepath.Ext(path)) + ".lock"
}

// serverLock is a lock file that this process holds.
type serverLock struct {
	file        *os.File
	provisional bool // takeLock created the file, and Open has not succeeded yet
}

// takeLock locks name, or reports which process holds it.
func takeLock(name string) (*serverLock, error) {
	_, missing := os.Lstat(name)
	f, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, &Error{CodeOpen, "open the lock file: check that the data directory is writable", err}
	}
	l := &serverLock{file: f, provisional: missing != nil}
	locked, err := filelock.Try(f)
	if locked && l.inPlace() {
		return l, nil
	}
	defer f.Close()
	if err != nil {
		return nil, unsuitable(name, "file locks", err)
	}
	return nil, l.heldError()
}

// CheckUnlocked returns nil only if no server is running on the database at path. If one is, the error has CodeLocked.
// Any other error means that the answer is unknown. It creates and writes nothing.
func CheckUnlocked(path string) error {
	path, err := resolve(path)
	if err != nil {
		return err
	}
	if info, err := os.Stat(filepath.Dir(path)); err == nil && !info.IsDir() {
		return nil
	}
	name := lockFile(path)
	f, err := os.OpenFile(name, os.O_RDWR, 0)
	if err != nil {
		f, err = os.Open(name) // enough for a lock, except on NFS
	}
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return &Error{CodeOpen, "cannot tell whether a server is running; " +
			"check that the data directory belongs to this user", err}
	}
	defer f.Close()
	switch free, err := filelock.Try(f); {
	case err != nil:
		return unsuitable(name, "file locks", err)
	case free:
		return nil
	}
	return (&serverLock{file: f}).heldError()
}

func (l *serverLock) heldError() error {
	pid, _ := l.pid()
	return newError(CodeLocked, "another server (process %s) is running on %s; stop it, or choose another --data-dir",
		cmp.Or(pid, "unknown"), filepath.Dir(l.file.Name()))
}

// inPlace reports whether the file still has its name. The previous holder may have removed it.
func (l *serverLock) inPlace() bool {
	held, err := l.file.Stat()
	named, nameErr := os.Stat(l.file.Name())
	return err == nil && nameErr == nil && os.SameFile(held, named)
}

// pid returns the recorded process ID. ours is false if the file has other content, which kuberow did not write.
func (l *serverLock) pid() (pid string, ours bool) {
	var content [16]byte
	n, _ := l.file.ReadAt(content[:], 0)
	pid = strings.TrimSpace(string(content[:n]))
	if n == len(content) || strings.Trim(pid, "0123456789") != "" {
		return "", false
	}
	return pid, true
}

// confirm keeps the file and records the process ID, which is only used in messages.
func (l *serverLock) confirm() {
	l.provisional = false
	if _, ours := l.pid(); ours && l.file.Truncate(0) == nil {
		_, _ = fmt.Fprintf(l.file, "%d\n", os.Getpid())
	}
}

// Close releases the lock. A provisional file is removed first, except on Windows, which requires closing it.
func (l *serverLock) Close() error {
	if l.provisional && os.Remove(l.file.Name()) != nil && keepsOpenFiles {
		return errors.Join(l.file.Close(), os.Remove(l.file.Name()))
	}
	return l.file.Close()
}
