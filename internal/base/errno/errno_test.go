package errno

import (
	"go/build"
	"io/fs"
	"net"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestConnectionRefused(t *testing.T) {
	// The local port of an open connection is reserved, and nothing listens on it.
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer func() { _ = listener.Close() }()
	conn, err := net.Dial("tcp", listener.Addr().String())
	must(t, err)
	defer func() { _ = conn.Close() }()
	if _, err := net.Dial("tcp", conn.LocalAddr().String()); !ConnectionRefused(err) || BrokenPipe(err) {
		t.Errorf("not recognized: %v", err)
	}
}

func TestBrokenPipe(t *testing.T) {
	r, w, err := os.Pipe()
	must(t, err)
	defer func() { _ = w.Close() }()
	must(t, r.Close())
	if _, err := w.WriteString("text"); !BrokenPipe(err) || ConnectionRefused(err) {
		t.Errorf("not recognized: %v", err)
	}
}

func TestWindowsCodeComparesNoPOSIXErrors(t *testing.T) {
	allowed := map[string]bool{
		"docker/dial.go": true, // the agent's protocol sends the error by name
		"walkthrough/classroom/play/typist/machine.go": true, // only Linux has the network namespace that it detects
	}
	constant := regexp.MustCompile(`\bsyscall\.E[A-Z0-9]+\b`)
	comment := regexp.MustCompile(`(?m)^\s*//.*`)
	skipped := []string{"bin", "test", "docker/internal/agent"} // the agent's system calls run on Linux
	windows := build.Default
	windows.GOOS = "windows"
	const root = "../../.."
	must(t, fs.WalkDir(os.DirFS(root), ".", func(file string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case e.IsDir() && file != "." && (slices.Contains(skipped, file) || e.Name()[0] == '.'):
			return fs.SkipDir
		case path.Ext(file) != ".go" || strings.HasSuffix(file, "_test.go") || allowed[file]:
			return nil
		}
		text, err := os.ReadFile(filepath.Join(root, file))
		if err != nil || !constant.Match(text) {
			return err
		}
		builds, err := windows.MatchFile(filepath.Join(root, path.Dir(file)), e.Name())
		if found := constant.Find(comment.ReplaceAll(text, nil)); builds && found != nil {
			t.Errorf("%s uses %s, which Windows never returns; use package errno", file, found)
		}
		return err
	}))
}
