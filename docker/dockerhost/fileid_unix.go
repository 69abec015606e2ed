//go:build unix

package dockerhost

import (
	"fmt"
	"os"
	"syscall"
)

// fileID returns the inode number of a directory, or "". It omits the device number, which a reboot can change.
func fileID(dir string) string {
	info, err := os.Stat(dir)
	if err != nil {
		return ""
	}
	return fmt.Sprint(info.Sys().(*syscall.Stat_t).Ino)
}
