package layout

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/mod/modfile"

	"kuberow/internal/base/version"
)

// A different version of one basic module, such as golang.org/x/net, makes Go compile all of Kubernetes again.
func TestNestedModulesShareCompiledPackages(t *testing.T) {
	for _, group := range [][]string{
		{".", "test/conformance", "test/reference", "examples/gotest", "hack/programs/etcdctl", "hack/programs/kubectl/" + version.Release},
		// Helm and controller-runtime have no release for the root's client-go, so these stay one version behind.
		{"hack/programs/kubectl/1.37", "test/clients", "examples/operator", "test/conformance/gateway"},
	} {
		first := requirements(t, group[0])
		for _, dir := range group[1:] {
			for path, got := range requirements(t, dir) {
				if want, shared := first[path]; shared && got != want {
					t.Errorf("%s requires %s %s, and %s requires %s; raise the lower one", dir, path, got, group[0], want)
				}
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
	return requirementsIn(t, filepath.Join(repository, dir, "go.mod"))
}

func requirementsIn(t *testing.T, path string) map[string]string {
	t.Helper()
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

// The makers of both modules test only the pair that the driver names.
func TestLibcIsTheOneThatSQLiteRequires(t *testing.T) {
	const libc = "modernc.org/libc"
	list := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.GoMod}}", "modernc.org/sqlite")
	path, err := list.Output()
	if err != nil {
		t.Fatal(err)
	}
	want := requirementsIn(t, strings.TrimSpace(string(path)))[libc]
	if got := requirements(t, ".")[libc]; got != want {
		t.Errorf("go.mod requires %s %s, but the SQLite driver needs exactly %s", libc, got, want)
	}
}
