package layout

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/mod/modfile"

	"kuberow/internal/base/version"
)

// A different version of one basic module, such as golang.org/x/net, makes Go compile all of Kubernetes again.
func TestNestedModulesShareCompiledPackages(t *testing.T) {
	own := requirements(t, ".")
	for _, dir := range []string{
		"examples/operator", "test/clients", "test/conformance", "test/conformance/gateway", "hack/programs/etcdctl",
		"hack/programs/kubectl/1.37", "test/reference", "examples/gotest",
	} {
		for path, version := range requirements(t, dir) {
			if want, shared := own[path]; shared && version != want {
				t.Errorf("%s requires %s %s, and the root %s; raise the lower one", dir, path, version, want)
			}
		}
	}
}

func TestTheServedVersionIsThatOfTheModules(t *testing.T) {
	want := strings.Replace(requirements(t, ".")["k8s.io/api"], "v0.", "v1.", 1)
	if version.Kubernetes != want {
		t.Errorf("version.Kubernetes is %s, but go.mod has the modules of %s", version.Kubernetes, want)
	}
}

// requirements returns the versions in a directory's go.mod, by module path.
func requirements(t *testing.T, dir string) map[string]string {
	t.Helper()
	path := filepath.Join(repository, dir, "go.mod")
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	file, err := modfile.Parse(path, text, nil)
	if err != nil {
		t.Fatal(err)
	}
	versions := map[string]string{}
	for _, required := range file.Require {
		versions[required.Mod.Path] = required.Mod.Version
	}
	for _, replaced := range file.Replace {
		if versions[replaced.Old.Path] != "" {
			versions[replaced.Old.Path] = replaced.New.Version
		}
	}
	return versions
}
