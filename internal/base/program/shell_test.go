package program

import (
	"os"
	"path/filepath"
	"testing"
)

func TestShellIsFoundBesideGit(t *testing.T) {
	root := t.TempDir()
	for _, name := range []string{"cmd/git", "mingw64/bin/git", "bin/bash"} {
		path := Path(root, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, nil, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	for dir, want := range map[string]string{"cmd": Path(root, "bin/bash"), "mingw64/bin": Path(root, "bin/bash"), "none": ""} {
		t.Setenv("PATH", filepath.Join(root, dir))
		if got, err := findGitShell("bash"); got != want || (err == nil) != (want != "") {
			t.Errorf("with %s on PATH: got %q, %v; want %q", dir, got, err, want)
		}
	}
}
