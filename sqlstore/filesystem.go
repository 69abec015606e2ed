package sqlstore

import (
	"fmt"
	"path/filepath"

	sqlite3 "modernc.org/sqlite/lib"
)

// SQLite's WAL mode needs file locks and shared memory. Network file systems and the shared folders of virtual machines
// often lack them.

// explainFileSystem replaces an error with which SQLite reports such a file system.
func explainFileSystem(path string, err error) error {
	switch resultCode(err) {
	case sqlite3.SQLITE_IOERR_SHMMAP, sqlite3.SQLITE_IOERR_SHMOPEN:
		return unsuitable(path, "shared memory", err)
	case sqlite3.SQLITE_IOERR_LOCK, sqlite3.SQLITE_IOERR_RDLOCK, sqlite3.SQLITE_IOERR_SHMLOCK,
		sqlite3.SQLITE_IOERR_CHECKRESERVEDLOCK:
		return unsuitable(path, "file locks", err)
	}
	return err
}

// unsuitable reports that the file system of path lacks a feature.
func unsuitable(path, feature string, cause error) error {
	dir := filepath.Dir(path)
	if kind := fileSystemType(dir); kind != "" {
		dir += " (" + kind + ")"
	}
	return &Error{CodeOpen, fmt.Sprintf("the file system of %s does not provide the %s that the database needs; "+
		"use a directory on a local disk, not a network drive or a virtual machine's shared folder", dir, feature), cause}
}
