package envtest

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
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

// A program that was replaced is the new one under its other names, too, whichever way it stands there.
func TestStandInsFollowTheProgram(t *testing.T) {
	dir := t.TempDir()
	program := filepath.Join(dir, "kuberow")
	for name, stand := range map[string]func(name string) error{
		"etcd":    func(name string) error { return standIn(program, name) },
		"kubectl": func(name string) error { return duplicate(program, name) }, // where the system allows no links
	} {
		name = filepath.Join(dir, name)
		for n, text := range []string{"first", "second one"} {
			next := program + ".new"
			if err := os.WriteFile(next, []byte(text), 0o755); err != nil {
				t.Fatal(err)
			}
			if err := os.Chtimes(next, time.Time{}, time.Unix(int64(n+1), 0)); err != nil {
				t.Fatal(err)
			}
			if err := os.Rename(next, program); err != nil {
				t.Fatal(err)
			}
			if n == 0 {
				if err := stand(name); err != nil {
					t.Fatal(err)
				}
			}
			if err := standIn(program, name); err != nil {
				t.Fatal(err)
			}
			if got, err := os.ReadFile(name); err != nil || string(got) != text {
				t.Errorf("%s is %q, %v; want %q", name, got, err, text)
			}
		}
	}
	files, err := filepath.Glob(filepath.Join(dir, "*"))
	if err != nil || len(files) != 3 {
		t.Errorf("it leaves %q, %v", files, err)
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
	path := fileOf(dir, "etcd")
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
