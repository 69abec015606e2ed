package datadir

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"kuberow/internal/base/screen"
)

// Default is the data directory of a command without --data-dir.
func Default() string { return cmp.Or(os.Getenv("KUBEROW_DATA_DIR"), ".kuberow") }

// StartCommand returns the command that starts the cluster in dir. Without the directory, the user would start another
// cluster; the remembered flags supply the rest.
func StartCommand(dir string) string {
	dir = filepath.Clean(dir)
	quoted := screen.QuotePath(dir)
	if members, err := MemberDirs(dir); err == nil && !slices.Contains(members, dir) {
		return fmt.Sprintf("kuberow cluster up %d --data-dir %s", len(members), quoted)
	}
	if _, err := os.Stat(filepath.Join(dir, "pid")); err == nil { // kuberow cluster writes it
		return "kuberow cluster start " + quoted
	}
	if dir == filepath.Clean(Default()) {
		return "kuberow serve"
	}
	return "kuberow serve --data-dir " + quoted
}

// NotRunning is the error of a command that needs the server of dir.
func NotRunning(dir string) error {
	return fmt.Errorf("the server of %s is not running; start it with %s", dir, StartCommand(dir))
}
