package clusterenv

import (
	"io/fs"
	"time"

	"golang.org/x/sys/unix"
)

// birthTime returns when a file was created, if its file system says so. It does not follow a link.
func birthTime(path string, _ fs.FileInfo) (born time.Time, known bool) {
	var stat unix.Statx_t
	err := unix.Statx(unix.AT_FDCWD, path, unix.AT_SYMLINK_NOFOLLOW, unix.STATX_BTIME, &stat)
	known = err == nil && stat.Mask&unix.STATX_BTIME != 0 && stat.Btime.Sec != 0
	return time.Unix(stat.Btime.Sec, int64(stat.Btime.Nsec)), known
}
