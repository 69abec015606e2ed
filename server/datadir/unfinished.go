package datadir

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// unfinishedPrefix, followed by digits, names the directory in which a database is built. A killed command leaves it.
const unfinishedPrefix = ".kuberow-new-"

func isUnfinished(entry os.DirEntry) bool {
	number, found := strings.CutPrefix(entry.Name(), unfinishedPrefix)
	return found && entry.IsDir() && number != "" && strings.Trim(number, "0123456789") == ""
}

// unfinished returns the directories in dir in which a database is being built, or was.
func unfinished(dir string) (paths []string) {
	entries, _ := os.ReadDir(dir) // whoever uses dir next reports what is wrong with it
	for _, entry := range entries {
		if isUnfinished(entry) {
			paths = append(paths, filepath.Join(dir, entry.Name()))
		}
	}
	return paths
}

// CheckFinished fails if a new, empty cluster in dir would take the place of a restore, fork or import.
func CheckFinished(dir string) error {
	// Without hard links, publishing a database begins with an empty file.
	if info, err := os.Stat(filepath.Join(dir, "cluster.db")); err == nil && info.Size() > 0 {
		return nil
	}
	if paths := unfinished(dir); len(paths) > 0 {
		return fmt.Errorf("a restore, fork or import into %s has not finished; if it was killed, run it again, "+
			"or delete %s to start an empty cluster", dir, strings.Join(paths, " and "))
	}
	return nil
}
