//go:build compat

package compat

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestBinaryImportsNothingUnderGolden(t *testing.T) {
	for _, path := range strings.Fields(output(t, currentDir, "go", "list", "-deps", ".")) {
		if strings.HasPrefix(path, "kuberow/golden") {
			t.Errorf("the binary imports %s", path)
		}
	}
}

// A module does not inherit kuberow's replace directives, so only a separate one shows that importers can build.
func TestSeparateModuleStartsCluster(t *testing.T) {
	root, err := filepath.Abs(currentDir)
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{
		"go.mod": fmt.Sprintf("module importer\ngo 1.26.0\nrequire kuberow v0.0.0\nreplace kuberow => %q\n", root),
	}
	for _, path := range []string{"testdata/importer/main.go", filepath.Join(root, "go.sum")} {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		files[filepath.Base(path)] = string(text)
	}
	dir := module(t, files)
	got := output(t, dir, "go", "run", "-mod=mod", ".", "serve")
	if want := "deployment-controller kube-apiserver Active\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
