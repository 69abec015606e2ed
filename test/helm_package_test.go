package test

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"kuberow/test/e2e"
)

// A chartFolder is a chart with a subchart, in which kuberow creates data directories.
type chartFolder struct {
	t         *testing.T
	dir, helm string
}

func newChartFolder(t *testing.T) chartFolder {
	needBinary(t)
	c := chartFolder{t: t, dir: t.TempDir(), helm: exampleCopy{t: t, bin: t.TempDir()}.addHelm()}
	e2e.Must(t, os.CopyFS(c.dir, fstest.MapFS{
		"Chart.yaml":           {Data: []byte("{apiVersion: v2, name: shop, version: 1.0.0}")},
		".helmignore":          {Data: []byte("*.log\r\n*.tmp")},
		"skipped.tmp":          {},
		"files/notes.yaml":     {Data: []byte("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: notes}")},
		"ab/kubeconfig":        {}, // matches the data directories a* and a[b], if they are taken for patterns
		"charts/db/Chart.yaml": {Data: []byte("{apiVersion: v2, name: db, version: 1.0.0}")},
	}))
	return c
}

func (c chartFolder) command(program string, args ...string) *exec.Cmd {
	cmd := exec.Command(program, args...)
	cmd.Dir = c.dir
	cmd.Env = append(os.Environ(), "KUBEROW_DATA_DIR=", "HOME="+c.t.TempDir())
	return cmd
}

func (c chartFolder) run(program string, args ...string) {
	c.t.Helper()
	if out, err := c.command(program, args...).CombinedOutput(); err != nil {
		c.t.Fatalf("%s: %v\n%s", args, err, out)
	}
}

func (c chartFolder) start(args ...string) *e2e.Process {
	c.t.Helper()
	return e2e.Serve(c.t, c.command(e2e.Kuberow(c.t), args...))
}

// packaged returns the files that helm package ships, apart from the lists of ignored files.
func (c chartFolder) packaged(chart string) (names []string) {
	c.t.Helper()
	into := c.t.TempDir()
	c.run(c.helm, "package", chart, "--destination", into)
	archives, err := filepath.Glob(filepath.Join(into, "*.tgz"))
	e2e.Must(c.t, err)
	file, err := os.Open(archives[0])
	e2e.Must(c.t, err)
	defer file.Close()
	unpacked, err := gzip.NewReader(file)
	e2e.Must(c.t, err)
	for entries := tar.NewReader(unpacked); ; {
		entry, err := entries.Next()
		if errors.Is(err, io.EOF) {
			return slices.Sorted(slices.Values(names))
		}
		e2e.Must(c.t, err)
		if !strings.HasSuffix(entry.Name, "ignore") {
			names = append(names, entry.Name)
		}
	}
}

var serveInChart = []string{"serve", "--secure-port=0", "--container-runtime=simulated", "--nodes=1"}

func TestHelmPackagesNoDataDirectory(t *testing.T) {
	t.Parallel()
	c := newChartFolder(t)
	kuberow := e2e.Kuberow(t)
	want := slices.Concat(c.packaged("."), c.packaged("charts/db"))

	c.start(serveInChart...)
	snapshot := filepath.Join(t.TempDir(), "backup")
	c.run(kuberow, "snapshot", "save", snapshot)
	c.run(kuberow, "snapshot", "restore", snapshot, "--data-dir=charts/db/deep/er", "--pki=.kuberow/pki")
	c.run(kuberow, "import", "--data-dir=files", "files/notes.yaml")
	outside := t.TempDir()
	e2e.Must(t, os.Symlink(outside, filepath.Join(c.dir, "out")))
	e2e.Must(t, os.Symlink(filepath.Join(c.dir, "ab"), filepath.Join(t.TempDir(), "../in")))
	for _, dir := range []string{
		".", "charts/db/.kuberow", "a*", "a[b]", "**", "#c", "!d", " e ", `f\g`, "h\ni", "out/linked",
		filepath.Join(outside, "../in/linked"),
	} {
		c.run(kuberow, "fork", "--data-dir=.kuberow", dir)
	}
	if diff := cmp.Diff(want, slices.Concat(c.packaged("."), c.packaged("charts/db"))); diff != "" {
		t.Errorf("the packages changed:\n%s", diff)
	}
}

func TestHelmPackagesNoClusterThatPrecedesTheChart(t *testing.T) {
	t.Parallel()
	c := newChartFolder(t)
	want := c.packaged(".")
	definition := filepath.Join(c.dir, "Chart.yaml")
	e2e.Must(t, os.Rename(definition, definition+".later"))
	server := c.start(serveInChart...)
	e2e.Must(t, os.Rename(definition+".later", definition))
	e2e.Must(t, server.Stop(syscall.SIGTERM))
	if diff := cmp.Diff(want, c.packaged(".")); diff != "" {
		t.Errorf("after a stop:\n%s", diff)
	}

	e2e.Must(t, os.WriteFile(filepath.Join(c.dir, ".helmignore"), []byte("*.tmp"), 0o600))
	c.start(serveInChart...)
	if diff := cmp.Diff(want, c.packaged(".")); diff != "" {
		t.Errorf("after a restart:\n%s", diff)
	}
}
