// Package e2e finds, starts and awaits the programs of end-to-end tests. It imports nothing of kuberow, so a test that
// uses it links quickly.
//
// Get a program's path from here, not from the environment. Otherwise, go test may repeat a cached pass after the
// program has changed.
package e2e

import (
	"os"
	"path/filepath"
	"testing"
)

// Kuberow returns the path of the binary under test. Without one, it skips the test.
func Kuberow(t testing.TB) string {
	t.Helper()
	return required(t, "KUBEROW")
}

// Kubectl returns the path of upstream's kubectl. Without one, it skips the test.
func Kubectl(t testing.TB) string {
	t.Helper()
	return required(t, "KUBECTL")
}

func required(t testing.TB, variable string) string {
	t.Helper()
	path := Optional(t, variable)
	if path == "" {
		t.Skipf("%s is not set; run this package with make test PKG=...", variable)
	}
	return path
}

// Optional returns the path of the program that an environment variable names, or "" if it names none.
func Optional(t testing.TB, variable string) string {
	t.Helper()
	if os.Getenv(variable) == "" {
		return ""
	}
	path, err := filepath.Abs(os.Getenv(variable))
	Must(t, err)
	if _, err := os.Stat(path); err != nil {
		t.Fatalf("%s names no program: %v", variable, err)
	}
	addToCacheKey(t, path)
	return path
}

// addToCacheKey makes the test's cached result depend on a file. Go rechecks the files that a test passes to os.Stat,
// but only if their path starts in the module. So this reaches the file from the package's directory, through "..".
func addToCacheKey(t testing.TB, path string) {
	t.Helper()
	dir, err := os.Getwd()
	Must(t, err)
	if resolved, err := filepath.EvalSymlinks(dir); err == nil {
		dir = resolved
	}
	if relative, err := filepath.Rel(dir, path); err == nil { // it fails for another drive on Windows
		_, _ = os.Stat(dir + string(filepath.Separator) + relative) // filepath.Join would remove the ".."
	}
}
