package sqlstore

import (
	"errors"
	"os"

	"golang.org/x/sys/windows"
)

// keepsOpenFiles tells whether a file that is open can be neither deleted nor renamed.
const keepsOpenFiles = true

// lockedByte is behind all that the file holds: a lock of Windows keeps others from reading what it covers, and
// they want to read the holder's pid.
const lockedByte = 1 << 30

// tryLock takes the lock of an open file; false when another process has it.
func tryLock(f *os.File) (bool, error) {
	err := windows.LockFileEx(windows.Handle(f.Fd()), windows.LOCKFILE_EXCLUSIVE_LOCK|windows.LOCKFILE_FAIL_IMMEDIATELY, 0, 1, 0, &windows.Overlapped{Offset: lockedByte})
	if errors.Is(err, windows.ERROR_LOCK_VIOLATION) || errors.Is(err, windows.ERROR_IO_PENDING) {
		return false, nil
	}
	return err == nil, err
}
