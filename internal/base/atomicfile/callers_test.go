package atomicfile

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"strings"
	"testing"
)

// otherRenames lists the files and folders that may rename a file, each with the reason why Write does not fit.
var otherRenames = map[string]string{
	"walkthrough/classroom/scenario/resume.go":  "moves a saved attempt into an empty folder",
	"walkthrough/classroom/lesson/undo.go":      "moves a complete copy of a folder to a new name",
	"simulator/":                                "the simulated file system is in memory",
	"docker/internal/agent/volume/atomic.go":    "switches a volume's ..data link, as the kubelet does",
	"docker/internal/agent/volume/logs.go":      "rotates logs, and stays inside an os.Root",
	"test/":                                     "test tools",
	"internal/base/atomicfile/":                 "the implementation",
	"internal/base/clusterenv/":                 "replaces the private kubeconfig, and stays inside an os.Root",
	"server/datadir/volumes.go":                 "moves a directory of synced archives",
	"server/datadir/snapshot.go":                "moves a directory of synced keys",
	"internal/base/dbfile/copy.go":              "publishes a database, and must never replace one",
	"internal/base/program/program.go":          "replaces links to a running program",
	"server/localmembers/localmembers.go":       "moves a database that SQLite wrote",
	"server/nodes/scratch.go":                   "moves a synced file to the new leader's directory",
	"internal/tools/":                           "build tools",
	"walkthrough/inspect/gitexport/checkout.go": "stays inside an os.Root, and keeps its temporary file in .git",
	"walkthrough/classroom/lab/folder.go":       "moves the student's files aside",
}

// Writing a temporary file and renaming it looks easy, and most hand-written versions forget a sync.
func TestNoOtherCodeReplacesFiles(t *testing.T) {
	root := os.DirFS("../../..")
	used := map[string]bool{}
	err := fs.WalkDir(root, ".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (path == "bin" || path == ".git" || entry.Name() == "node_modules"):
			return fs.SkipDir
		case !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go"):
			return nil
		}
		source, err := fs.ReadFile(root, path)
		if err != nil || !renames(t, path, string(source)) {
			return err
		}
		for prefix := range otherRenames {
			if strings.HasPrefix(path, prefix) {
				used[prefix] = true
				return nil
			}
		}
		t.Errorf("%s renames a file; use atomicfile.Write, or add it to otherRenames with a reason", path)
		return nil
	})
	must(t, err)
	for prefix := range otherRenames {
		if !used[prefix] {
			t.Errorf("%s renames no file; remove it from otherRenames", prefix)
		}
	}
}

// renames finds os.Rename, the method of os.Root, and the system calls.
func renames(t *testing.T, path, source string) (found bool) {
	if !strings.Contains(source, ".Rename") {
		return false
	}
	file, err := parser.ParseFile(token.NewFileSet(), path, source, parser.SkipObjectResolution)
	must(t, err)
	for node := range ast.Preorder(file) {
		if selector, ok := node.(*ast.SelectorExpr); ok {
			found = found || selector.Sel.Name == "Rename" || strings.HasPrefix(selector.Sel.Name, "Renameat")
		}
	}
	return found
}
