//go:build !windows

package sqlstore

import (
	"errors"
	"os"
	"syscall"
)

// keepsOpenFiles tells whether a file that is open can be neither deleted nor renamed.
const keepsOpenFiles = false

// tryLock takes the lock of an open file; false when another process has it.
func tryLock(f *os.File) (bool, error) {
	err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return false, nil
	}
	return err == nil, err
}
