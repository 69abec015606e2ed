//go:build unix

package pager

import (
	"errors"

	"golang.org/x/sys/unix"
)

// inputPending reports whether a terminal has unread input. On macOS, poll does not support terminals.
func inputPending(fd int) bool {
	var readable unix.FdSet
	readable.Set(fd)
	for {
		if n, err := unix.Select(fd+1, &readable, nil, nil, &unix.Timeval{}); !errors.Is(err, unix.EINTR) {
			return err == nil && n > 0
		}
	}
}
