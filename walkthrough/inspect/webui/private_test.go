package webui

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestPrivateFilesAndTheirCopiesAreWithheld(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("users.csv", "abc,ada,1\n")
	write("copy.csv", "abc,ada,1\n")
	write("table.csv", "xyz,ada,1\n")
	var out strings.Builder
	files, err := findDownloads(dir, []string{"", filepath.Join(dir, "users.csv")}, &out)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]bool{"users.csv": false, "copy.csv": false, "table.csv": true} {
		if _, shared := files[name]; shared != want || strings.Contains(out.String(), name) == want {
			t.Errorf("%s: shared is %v, with the output %q", name, shared, &out)
		}
	}
	write("table.csv", "abc,ada,1\n")
	if files["table.csv"].shareable() {
		t.Error("a file that became a copy is shared")
	}
}
