package datadir

import (
	"io/fs"
	"os"
	"runtime"
	"strings"
	"testing"
	"testing/fstest"
)

// Package test checks the patterns with Helm itself.

func enterChart(t *testing.T) (must func(error)) {
	must = func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(t.TempDir())
	must(os.CopyFS(".", fstest.MapFS{"shop/Chart.yaml": {}, "shop/.kuberow/cluster.db": {}}))
	return must
}

func TestHelmignoreKeepsTheUsersLinesAndRepeatsNothing(t *testing.T) {
	for _, old := range []string{"", "*.log", "*.log\r\n*.tmp\r\n", "\ufeff*.log\n", ".kuberow/\r\n"} {
		must := enterChart(t)
		must(os.WriteFile("shop/.helmignore", []byte(old), 0o600))
		must(IgnoreInCharts("shop/.kuberow"))
		must(IgnoreInCharts("shop/.kuberow"))
		got, err := os.ReadFile("shop/.helmignore")
		must(err)
		added, isKept := strings.CutPrefix(string(got), old)
		isOnItsOwnLine := old == "" || added == "" || added[0] == '\n'
		if !isKept || !isOnItsOwnLine || strings.Count(string(got), ".kuberow/") != 1 {
			t.Errorf("%q became %q", old, got)
		}
		if _, err := os.Stat(".helmignore"); err == nil {
			t.Error("a directory that is no chart got a .helmignore")
		}
	}
}

func TestHelmignoreIsWrittenThroughNoOtherLink(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("no symbolic links here")
	}
	for target, isWritten := range map[string]bool{".helmignore": true, ".profile": false} {
		must := enterChart(t)
		must(os.WriteFile(target, nil, 0o600))
		must(os.Symlink("../"+target, "shop/.helmignore"))
		err := IgnoreInCharts("shop/.kuberow")
		if got, _ := os.ReadFile(target); (err == nil) != isWritten || (len(got) > 0) != isWritten {
			t.Errorf("a link to %s: got %q (%v)", target, got, err)
		}
	}
}

func TestSharedDirectoryIsNoChart(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("no sticky bit here")
	}
	must := enterChart(t)
	must(os.Chmod("shop", 0o777|fs.ModeSticky))
	must(IgnoreInCharts("shop/.kuberow"))
	if _, err := os.Stat("shop/.helmignore"); err == nil {
		t.Error("the directory got a .helmignore")
	}
}
