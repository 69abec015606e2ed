package layout

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

func TestNoNameIsKeptForOldPrograms(t *testing.T) {
	deprecation := regexp.MustCompile(`(?m)^\s*// Deprecated:`)
	files := os.DirFS(repository)
	for pkg := range readImports(t, files) {
		sources, err := fs.Glob(files, path.Join("."+strings.TrimPrefix(pkg, "kuberow"), "*.go"))
		if err != nil || len(sources) == 0 {
			t.Fatalf("%s has no files: %v", pkg, err)
		}
		for _, name := range sources {
			source, err := fs.ReadFile(files, name)
			if err != nil {
				t.Fatal(err)
			}
			if deprecation.Match(source) {
				t.Errorf("%s deprecates a name; delete the name instead", name)
			}
		}
	}
}

// A stale entry would exempt a new file of the same name.
func TestFilesThatLintExemptsExist(t *testing.T) {
	list, err := os.ReadFile(repository + "/hack/lint-exempt.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(list)) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		if _, err := os.Stat(path.Join(repository, strings.TrimSpace(line))); err != nil {
			t.Errorf("hack/lint-exempt.txt: %v", err)
		}
	}
}
