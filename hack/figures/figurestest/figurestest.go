// Package figurestest gives tests a manual in which they can publish figures.
package figurestest

import (
	"os"
	"path/filepath"
	"testing"

	"kuberow/hack/figures"
)

// Copy copies the README, the manual and the results of the repository at root, and returns the copy's root.
func Copy(t testing.TB, root string) string {
	t.Helper()
	target := t.TempDir()
	for _, dir := range []string{"docs", figures.ResultsDir} {
		if err := os.CopyFS(filepath.Join(target, dir), os.DirFS(filepath.Join(root, dir))); err != nil {
			t.Fatal(err)
		}
	}
	readme, err := os.ReadFile(filepath.Join(root, "README.md"))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(target, "README.md"), readme, 0o600); err != nil {
		t.Fatal(err)
	}
	return target
}
