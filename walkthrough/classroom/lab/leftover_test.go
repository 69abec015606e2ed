package lab

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestLeftoversAreNotPacked(t *testing.T) {
	t.Chdir(t.TempDir())
	write := func(name, text string) { must(t, os.WriteFile(filepath.Join("week", name), []byte(text), 0o600)) }
	must(t, New("week"))
	write("solution.md", "Restore app.yaml.orig.")
	write("files/app.yaml.orig", "x")
	clean, err := Open(t.Context(), "week")
	must(t, err)
	for _, name := range []string{
		"grade.sql~", "solution.md.bak", "files/app.yaml~", "files/app.yaml.bak", "files/.app.yaml.swp",
	} {
		write(name, "answers")
	}
	l, err := Open(t.Context(), "week")
	must(t, err)
	name, err := l.Pack()
	must(t, err)
	packed, err := Open(t.Context(), name)
	must(t, err)
	for name, data := range packed.files {
		if string(data) == "answers" {
			t.Errorf("%s is handed out", name)
		}
	}
	if got := packed.starterFiles(); !slices.Equal(got, []string{"files/app.yaml", "files/app.yaml.orig"}) {
		t.Errorf("starter files: %q", got)
	}
	released := l.versionWith(l.filesIn(starterDir))
	for _, version := range []string{clean.version(), packed.version(), released} {
		if l.editedSince(&start{Version: version}) {
			t.Errorf("version %s counts as another lab", version)
		}
	}
}
