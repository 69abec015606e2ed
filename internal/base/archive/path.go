package archive

import (
	"os"
	"path/filepath"
	"strings"
)

// ExistingPart returns the path itself, or the archive that it leads into.
func ExistingPart(from string) string {
	if _, err := os.Stat(from); err == nil {
		return from
	}
	for part := from; part != filepath.Dir(part); part = filepath.Dir(part) {
		if info, err := os.Stat(part); err == nil && info.Mode().IsRegular() {
			return part
		}
	}
	return from
}

// Within reports whether a path is dir, or below it.
func Within(name, dir string) bool { return strings.HasPrefix(name+"/", dir+"/") }
