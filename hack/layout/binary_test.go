package layout

import (
	"os"
	"strings"
	"testing"
)

// TestImportsFollowTheLayers covers the other packages of the binary.
func TestMainImportsNoTestSuite(t *testing.T) {
	imports := readImports(t, os.DirFS(repository))["kuberow"]
	if len(imports) == 0 {
		t.Fatal("found no imports of the main package")
	}
	for _, path := range imports {
		if strings.HasPrefix(path, "kuberow/test") {
			t.Errorf("the binary imports %s", path)
		}
	}
}
