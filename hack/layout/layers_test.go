package layout

import (
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

const repository = "../.."

// folder is an entry in the drawing of the layers in docs/architecture.md.
type folder struct {
	layer    string
	position int // in reading order
}

// drawing maps import paths to their entries.
type drawing map[string]folder

func readDrawing(t *testing.T) drawing {
	t.Helper()
	page, err := os.ReadFile(repository + "/docs/architecture.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "\n## Layers\n")
	section, _, _ = strings.Cut(section, "\n## ")

	folders := drawing{}
	var layers []string
	for line := range strings.Lines(section) {
		cells := strings.Split(line, "│")
		if len(cells) != 4 {
			continue
		}
		if name := strings.TrimSpace(cells[1]); name != "" {
			layers = append(layers, name)
		}
		for name := range strings.FieldsSeq(cells[2]) {
			folders["kuberow/"+name] = folder{layer: layers[len(layers)-1], position: len(folders)}
		}
	}
	want := []string{"Command line", "Tools", "Server", "Kubernetes", "Storage", "Base"}
	if !slices.Equal(layers, want) {
		t.Fatalf("docs/architecture.md draws the layers %q, want %q", layers, want)
	}
	return folders
}

// find returns the longest listed prefix of an import path.
func (d drawing) find(pkg string) (prefix string, found bool) {
	for prefix = pkg; prefix != "."; prefix = path.Dir(prefix) {
		if _, listed := d[prefix]; listed {
			return prefix, true
		}
	}
	return "", false
}

// readImports returns what each package of the root module imports outside its tests. Unlike go list, it covers every
// platform and build tag, and Go's test cache sees the files that it reads.
func readImports(t *testing.T, files fs.FS) map[string][]string {
	t.Helper()
	imports := map[string][]string{}
	err := fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil || name == ".":
			return err
		case entry.IsDir() && isOutsideModule(files, name):
			return fs.SkipDir
		case path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") || isIgnored(name):
			return nil
		}
		text, err := fs.ReadFile(files, name)
		if err != nil {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.ImportsOnly)
		if err != nil {
			return err
		}
		var paths []string
		for _, imported := range file.Imports {
			paths = append(paths, strings.Trim(imported.Path.Value, `"`))
		}
		pkg := path.Join("kuberow", path.Dir(name))
		imports[pkg] = append(imports[pkg], paths...)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return imports
}

// isIgnored reports whether Go ignores a file or folder because of its name.
func isIgnored(name string) bool {
	base := path.Base(name)
	return base[0] == '.' || base[0] == '_' || base == "testdata"
}

func isOutsideModule(files fs.FS, dir string) bool {
	_, err := fs.Stat(files, path.Join(dir, "go.mod"))
	return err == nil || isIgnored(dir) || dir == "bin" || path.Base(dir) == "node_modules"
}

func TestImportsOfEveryPlatformCount(t *testing.T) {
	got := readImports(t, fstest.MapFS{
		"a/a_windows.go":  {Data: []byte(`package a; import "windows"`)},
		"a/tagged.go":     {Data: []byte("//go:build nodes\n\npackage a; import \"tagged\"")},
		"a/a_test.go":     {Data: []byte(`package a; import "testing"`)},
		"a/testdata/b.go": {Data: []byte(`package b`)},
		"nested/go.mod":   {},
		"nested/c.go":     {Data: []byte(`package c`)},
	})
	if want := []string{"windows", "tagged"}; len(got) != 1 || !slices.Equal(got["kuberow/a"], want) {
		t.Errorf("got %v, want only kuberow/a with %v", got, want)
	}
}

// internal/base is last in the drawing, so this also shows that it imports nothing else of kuberow.
func TestImportsFollowTheLayers(t *testing.T) {
	folders := readDrawing(t)
	used := map[string]bool{}
	for pkg, imports := range readImports(t, os.DirFS(repository)) {
		if pkg == "kuberow" { // main.go, which nothing can import
			continue
		}
		from, found := folders.find(pkg)
		if !found {
			t.Errorf("%s is in no layer of docs/architecture.md", pkg)
			continue
		}
		used[from] = true
		for _, imported := range imports {
			to, found := folders.find(imported)
			if found && folders[to].position < folders[from].position {
				t.Errorf("%s (%s) imports %s (%s), which comes before it in docs/architecture.md",
					pkg, folders[from].layer, imported, folders[to].layer)
			}
		}
	}
	for name := range folders {
		if !used[name] {
			t.Errorf("docs/architecture.md draws %s, which has no package", name)
		}
	}
	if last := folders["kuberow/internal/base"].position; last != len(folders)-1 {
		t.Error("internal/base is not the last folder of the drawing")
	}
}

func TestTheGuideListsEachInternalFolderInItsLayer(t *testing.T) {
	guide, err := os.ReadFile(repository + "/internal/README.md")
	if err != nil {
		t.Fatal(err)
	}
	for pkg, drawn := range readDrawing(t) {
		row := regexp.MustCompile(`(?m)^\| ` + drawn.layer + ` \|[^|]*` + "`" + path.Base(pkg) + "`")
		if path.Dir(pkg) == "kuberow/internal" && !row.Match(guide) {
			t.Errorf("internal/README.md does not list %s in the layer %s", path.Base(pkg), drawn.layer)
		}
	}
}
