package lab

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestEveryBuiltInLabCanBeCopied(t *testing.T) {
	for _, name := range Names() {
		dir := filepath.Join(t.TempDir(), "week 5")
		if err := NewFrom(dir, name); err != nil {
			t.Fatal(err)
		}
		copied := mustOpen(t, dir)
		want := mustOpen(t, name).files
		want["task.md"] = aside().ReplaceAll(want["task.md"], nil)
		if copied.Name != "week 5" || !maps.EqualFunc(copied.files, want, bytes.Equal) {
			t.Errorf("the copy of %s, named %q, differs from it", name, copied.Name)
		}
		if strings.Contains(string(copied.files["task.md"]), "lab start "+name) {
			t.Errorf("the copy of %s tells students to start the original", name)
		}
	}
}

func TestRejectedCopyWritesNothing(t *testing.T) {
	dir := t.TempDir()
	task := filepath.Join(dir, "task.md")
	if err := os.WriteFile(task, []byte("mine"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ folder, from, want string }{
		{"new", "repiar", "choose one of"},
		{"new", "", "choose one of"},
		{"new", "repair/answers", "choose one of"},
		{"repair", "repair", "the name of a built-in lab"},
		{".", "repair", "already exists"},
		{"task.md", "repair", "already exists"},
	} {
		err := NewFrom(filepath.Join(dir, c.folder), c.from)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s from %q: got %v, want %q", c.folder, c.from, err, c.want)
		}
	}
	if entries, err := os.ReadDir(dir); err != nil || len(entries) != 1 {
		t.Errorf("the folder has %v: %v", entries, err)
	}
	if text, err := os.ReadFile(task); err != nil || string(text) != "mine" {
		t.Errorf("task.md has %q: %v", text, err)
	}
}
