// Package walvfs is kept for compatibility. It no longer registers a VFS.
//
// Deprecated: use SQLite's default VFS. Buffering WAL frames is unsafe, because SQLite does not report a
// rollback to the VFS.
package walvfs

import (
	"cmp"
	"runtime"
)

// On returns base, or the name of SQLite's default VFS if base is empty.
//
// Deprecated: open the database with the underlying VFS.
func On(base string) (name string, err error) {
	if runtime.GOOS == "windows" {
		return cmp.Or(base, "win32"), nil
	}
	return cmp.Or(base, "unix"), nil
}
