package layout

import (
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const repository = "../../.."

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

// internal/base is last in the drawing, so this also shows that it imports nothing else of kuberow.
func TestImportsFollowTheLayers(t *testing.T) {
	folders := readDrawing(t)
	used := map[string]bool{}
	list := exec.Command("go", "list", "-f", `{{.ImportPath}} {{join .Imports " "}}`, "./...")
	list.Dir = repository
	list.Stderr = t.Output()
	listing, err := list.Output()
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(listing)) {
		paths := strings.Fields(line)
		pkg := paths[0]
		if pkg == "kuberow" { // main.go, which nothing can import
			continue
		}
		from, found := folders.find(pkg)
		if !found {
			t.Errorf("%s is in no layer of docs/architecture.md", pkg)
			continue
		}
		used[from] = true
		for _, imported := range paths[1:] {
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
