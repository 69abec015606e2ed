package hub

import (
	"go/build"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestPackagesKeepToTheirJobs(t *testing.T) {
	for dir, forbidden := range map[string][]string{
		".":                   {"sql"},
		"internal/coursework": {"sql", "hub/engine", "internal/workspaces", "internal/grading", "internal/signin"},
		"internal/grading":    {"sql", "net/http", "hub/engine", "internal/workspaces", "internal/signin"},
		"internal/workspaces": {"sql", "internal/grading", "internal/signin"},
		"internal/signin":     {"sql", "hub/engine", "hub/workspace"},
		"internal/classdb":    {"net/http", "classroom/hub", "classroom/exercise", "classroom/lab", "docker"},
	} {
		pkg, err := build.ImportDir(dir, 0)
		check(t, err)
		for _, imported := range pkg.Imports {
			for _, part := range forbidden {
				if strings.Contains(imported, part) {
					t.Errorf("%s imports %s", dir, imported)
				}
			}
		}
		for _, name := range pkg.GoFiles {
			source, err := os.ReadFile(filepath.Join(dir, name))
			check(t, err)
			if strings.Contains(string(source), ".SQLForTests") {
				t.Errorf("%s/%s uses the tests' connection", dir, name)
			}
		}
	}
}
