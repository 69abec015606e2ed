package sqlstore

import (
	"fmt"
	"os"
	"strings"

	"golang.org/x/sys/unix"
)

// fileSystemType returns a name such as vboxsf, or "" if it is unknown. proc_pid_mountinfo(5) describes the format.
func fileSystemType(dir string) string {
	var stat unix.Stat_t
	mounts, err := os.ReadFile("/proc/self/mountinfo")
	if err != nil || unix.Stat(dir, &stat) != nil {
		return ""
	}
	device := fmt.Sprintf(" %d:%d ", unix.Major(stat.Dev), unix.Minor(stat.Dev))
	for line := range strings.Lines(string(mounts)) {
		if mount, source, _ := strings.Cut(line, " - "); strings.Contains(mount, device) {
			kind, _, _ := strings.Cut(source, " ")
			return kind
		}
	}
	return ""
}
