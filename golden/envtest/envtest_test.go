package envtest

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"kuberow/internal/base/program"
)

func TestFlagsOfOtherVersionsAreLeftOut(t *testing.T) {
	f := pflag.NewFlagSet("", pflag.ContinueOnError)
	f.String("data-dir", "", "")
	f.Bool("quick", false, "")
	f.IntP("v", "v", 0, "")
	for _, c := range []struct{ args, kept, unknown string }{
		{"--data-dir=a --quick -v=3", "--data-dir=a --quick -v=3", ""},
		{"--data-dir a --new b --quick --newer=c", "--data-dir a --quick", "--new b|--newer=c"},
		{"-data-dir=a -v 3 --new --quick", "--data-dir=a -v 3 --quick", "--new"},
		{"--quick stray", "--quick", "stray"},
	} {
		kept, unknown := split(f, strings.Fields(c.args))
		if strings.Join(kept, " ") != c.kept || strings.Join(unknown, "|") != c.unknown {
			t.Errorf("%s: kept %q and left out %q", c.args, kept, unknown)
		}
		if err := f.Parse(kept); err != nil {
			t.Errorf("%s: %v", c.args, err)
		}
	}
}

// A suite calls kubectl by its path, or has the directory on its PATH.
func TestOnlyASuitesProgramsStandIn(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("HOME", t.TempDir()) // where the cache is on a Mac
	dir, err := Directory()
	if err != nil {
		t.Fatal(err)
	}
	other := filepath.Join(t.TempDir(), "kubectl")
	if err := os.Symlink(filepath.Join(dir, "kubectl"), other); err != nil {
		t.Skip("no symbolic links here")
	}
	t.Setenv("PATH", dir)
	t.Setenv("HOME", "")
	t.Setenv("XDG_CACHE_HOME", "")
	for called, want := range map[string]bool{filepath.Join(dir, "kubectl"): true, "kubectl": true, other: false, "nothing-is-called-so": false} {
		if got := StandsIn(called); got != want {
			t.Errorf("%s stands in: %v", called, got)
		}
	}
}

func TestAnotherEtcdIsNamed(t *testing.T) {
	other := httptest.NewServer(http.NotFoundHandler())
	defer other.Close()
	if _, err := borrow(t.Context(), []string{other.URL}); err == nil || !strings.Contains(err.Error(), "kuberow envtest") {
		t.Errorf("the error does not say what to do: %v", err)
	}
}

func TestOnlyOtherWishesAreWarnedOf(t *testing.T) {
	if got := apiWarnings(map[string]string{"apps/v1": "true", "v1": "true", "batch/v2alpha1": "false"}); got != nil {
		t.Errorf("what is so already: %q", got)
	}
	got := apiWarnings(map[string]string{"batch/v2alpha1": "true", "apps/v1": "false"})
	if len(got) != 2 || !slices.IsSorted(got) {
		t.Errorf("what is otherwise: %q", got)
	}
}

func TestDirectoryKeepsForeignFiles(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("HOME", t.TempDir())
	dir, err := Directory()
	if err != nil {
		t.Fatal(err)
	}
	path := program.Path(dir, "etcd")
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte("mine"), 0o700); err != nil {
		t.Fatal(err)
	}
	if _, err := Directory(); err == nil || !strings.Contains(err.Error(), path) {
		t.Errorf("got %v, want an error that names %s", err, path)
	}
	if got, err := os.ReadFile(path); err != nil || string(got) != "mine" {
		t.Errorf("the file was replaced: %v", err)
	}
}
