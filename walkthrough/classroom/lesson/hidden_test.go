package lesson

import (
	"os"
	"path/filepath"
	"testing"

	"kuberow/internal/base/screen"
)

func TestHiddenAndSystemFiles(t *testing.T) {
	dir := t.TempDir()
	write := func(name string) { must(t, os.WriteFile(filepath.Join(dir, name), []byte("x"), 0o600)) }
	write(".DS_Store")
	must(t, Create(dir))
	write(".gitignore")
	before := load(t, dir)
	system := []string{".DS_Store", "Thumbs.db", "desktop.ini", "._web.yaml", ".git"}
	for _, name := range system {
		write(name)
	}
	for _, trusted := range []bool{false, true} {
		l, err := Load(t.Context(), dir, trusted)
		must(t, err)
		if l.checksum != before.checksum || !l.sameExercise(before) {
			t.Error("system files made the lesson start over")
		}
		if l.formerChecksum == before.checksum || l.changedSince(savedAttempt{Checksum: l.formerChecksum}) {
			t.Error("an attempt that an earlier release saved with system files would start over")
		}
		l.Setup = nil
		a, err := l.Start(t.Context(), "", screen.Screen{})
		must(t, err)
		for _, name := range append(system, ".gitignore") {
			_, err := os.Stat(filepath.Join(a.Desk.Dir(), name))
			if want := trusted && name == ".gitignore"; (err == nil) != want {
				t.Errorf("trusted %t: %s: want copied %t, got %v", trusted, name, want, err)
			}
		}
		if a.Desk.WriteFile(".kuberow/kubeconfig", "") == nil {
			t.Errorf("trusted %t: the lesson overwrote its kubeconfig", trusted)
		}
		must(t, a.Desk.Close())
	}
}
