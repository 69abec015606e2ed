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

// layers holds the folders that docs/architecture.md lists, from the top one to the bottom one.
type layers []string

func readLayers(t *testing.T) layers {
	t.Helper()
	page, err := os.ReadFile(repository + "/docs/architecture.md")
	if err != nil {
		t.Fatal(err)
	}
	list := regexp.MustCompile("(?s)\n## Layers\n.*?```text\n(.*?)```").FindSubmatch(page)
	if list == nil {
		t.Fatal("docs/architecture.md has no list of layers")
	}
	return parseLayers(string(list[1]))
}

// parseLayers reads lines of folders and their description. Indented folders replace the folder above them, so that
// each of its packages must be in one of them.
func parseLayers(list string) (all layers) {
	var parent string
	for line := range strings.Lines(list) {
		names, _, _ := strings.Cut(strings.TrimSpace(line), "  ")
		for name := range strings.SplitSeq(names, ", ") {
			if !strings.HasPrefix(line, " ") {
				parent = name
				all = append(all, name)
				continue
			}
			all = slices.DeleteFunc(all, func(folder string) bool { return folder == parent })
			all = append(all, path.Join(parent, name))
		}
	}
	return all
}

// position returns the index of a package's folder, or -1.
func (l layers) position(pkg string) int {
	return slices.IndexFunc(l, func(folder string) bool { return strings.HasPrefix(pkg+"/", "kuberow/"+folder+"/") })
}

// violations describes each package that is in no layer or imports a higher one, and each layer without a package.
func (l layers) violations(imports map[string][]string) (found []string) {
	used := map[int]bool{}
	for pkg, imported := range imports {
		from := l.position(pkg)
		if pkg == "kuberow" { // main.go links the product, which begins with the commands
			from = slices.Index(l, "cli")
		}
		if from < 0 {
			found = append(found, pkg+" is in no layer")
		}
		used[from] = true
		for _, other := range imported {
			if to := l.position(other); to >= 0 && to < from {
				found = append(found, pkg+" imports "+other+", which is above it")
			}
		}
	}
	for i, folder := range l {
		if !used[i] {
			found = append(found, folder+" has no package")
		}
	}
	slices.Sort(found)
	return found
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

func TestImportsFollowTheLayers(t *testing.T) {
	for _, violation := range readLayers(t).violations(readImports(t, os.DirFS(repository))) {
		t.Errorf("%s; see the layers in docs/architecture.md", violation)
	}
}

func TestViolationsOfTheLayersAreFound(t *testing.T) {
	listed := parseLayers("test, cli  top\nlow  bottom\n  model  first\n  base, empty  second\n")
	got := listed.violations(map[string][]string{
		"kuberow":             {"kuberow/cli", "kuberow/test"},
		"kuberow/test":        {"kuberow/cli", "fmt"},
		"kuberow/cli/sub":     {"kuberow/cli", "kuberow/low/base/file"},
		"kuberow/client":      nil,
		"kuberow/low/model":   {"kuberow/low/base", "kuberow/cli/sub"},
		"kuberow/low/base":    {"kuberow/low/model"},
		"kuberow/low/another": nil,
	})
	want := []string{
		"kuberow imports kuberow/test, which is above it",
		"kuberow/client is in no layer",
		"kuberow/low/another is in no layer",
		"kuberow/low/base imports kuberow/low/model, which is above it",
		"kuberow/low/model imports kuberow/cli/sub, which is above it",
		"low/empty has no package",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// A README lists the folders directly below it, and those below each indented folder of the layers.
func TestEachLayerListsItsPackages(t *testing.T) {
	listed := readLayers(t)
	for pkg := range readImports(t, os.DirFS(repository)) {
		position := listed.position(pkg)
		if position < 0 {
			continue
		}
		folder := listed[position]
		top, _, _ := strings.Cut(folder, "/")
		guide, err := os.ReadFile(path.Join(repository, top, "README.md"))
		if err != nil {
			t.Fatal(err)
		}
		below, isBelow := strings.CutPrefix(pkg, "kuberow/"+folder+"/")
		name, _, _ := strings.Cut(below, "/")
		isDetail := name == "internal" || path.Base(folder) == "internal" || folder == "walkthrough/manual"
		if isBelow && !isDetail && !regexp.MustCompile("[`[]"+name+`\b`).Match(guide) {
			t.Errorf("%s/README.md does not list %s", top, name)
		}
	}
}
