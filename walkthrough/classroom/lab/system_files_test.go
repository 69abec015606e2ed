package lab

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestSystemFilesAreNotPartOfALab(t *testing.T) {
	dir := t.TempDir()
	write := func(name string) { must(t, os.WriteFile(filepath.Join(dir, name), []byte("x"), 0o600)) }
	write("desktop.ini")
	must(t, New(dir))
	write("files/.gitignore")
	clean, err := Open(t.Context(), dir)
	must(t, err)
	for _, name := range []string{".DS_Store", "Thumbs.db", "desktop.ini", "._app.yaml"} {
		write(name)
		write("files/" + name)
	}
	l, err := Open(t.Context(), dir)
	must(t, err)
	if got := l.starterFiles(); !slices.Equal(got, []string{"files/.gitignore", "files/app.yaml"}) {
		t.Errorf("starter files: %q", got)
	}
	if _, omitted := l.Contents(); !slices.Equal(omitted, []string{"solution.md"}) {
		t.Errorf("reported as left out: %q", omitted)
	}
	former := l.versionWith([]string{
		"files/._app.yaml", "files/.gitignore", "files/Thumbs.db", "files/app.yaml", "files/desktop.ini",
	})
	for _, version := range []string{clean.version(), former} {
		if l.editedSince(&start{Version: version}) {
			t.Errorf("version %s counts as another lab", version)
		}
	}
}
