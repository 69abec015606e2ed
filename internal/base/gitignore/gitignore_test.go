package gitignore

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestAddKeepsTheUsersLinesAndRepeatsNothing(t *testing.T) {
	for old, want := range map[string]string{
		"":              heading + "\n/a\n/b\n",
		"*.log":         "*.log\n" + heading + "\n/a\n/b\n",
		"/a\r\n":        "/a\r\n\n" + heading + "\n/b\n",
		"/a\n/b\n!/b\n": "/a\n/b\n!/b\n",
	} {
		t.Chdir(t.TempDir())
		must(t, os.WriteFile(File, []byte(old), 0o600))
		must(t, Add(".", "/a", "/b"))
		must(t, Add(".", "/a", "/b"))
		if got, err := os.ReadFile(File); err != nil || string(got) != want {
			t.Errorf("%q became %q (%v), want %q", old, got, err, want)
		}
	}
}

func TestAddFollowsNoLink(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("no symbolic links here")
	}
	t.Chdir(t.TempDir())
	must(t, os.Symlink("target", File))
	if err := Add(".", "/a"); err == nil {
		t.Error("Add wrote through the link")
	}
}

func TestGitIgnoresOnlyTheLiteralName(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil || runtime.GOOS == "windows" {
		t.Skip("needs git, and file names with wildcards")
	}
	t.Chdir(t.TempDir())
	must(t, os.Mkdir("sub", 0o700))
	for _, name := range []string{"*", "a?", "[b]", "#c", "!d", "e ", `f\g`, "h\ni", "j"} {
		must(t, os.WriteFile(name, nil, 0o600))
		must(t, Add(".", Literal(name)))
	}
	kept := []string{File, "ab", "b", "e", "fg", "h", "sub/j"}
	for _, name := range kept[1:] {
		must(t, os.WriteFile(filepath.FromSlash(name), nil, 0o600))
	}
	must(t, exec.CommandContext(t.Context(), "git", "init", "-q").Run())
	got, err := exec.CommandContext(t.Context(), "git", "ls-files", "--others", "--exclude-per-directory="+File).Output()
	if want := strings.Join(kept, "\n") + "\n"; err != nil || string(got) != want {
		t.Errorf("Git lists\n%s(%v), want\n%s", got, err, want)
	}
}
