package lesson

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"kuberow/internal/base/screen"
)

func studentFiles(t *testing.T, a *Attempt) map[string]string {
	t.Helper()
	files := map[string]string{}
	dir := os.DirFS(a.Desk.Dir())
	must(t, fs.WalkDir(dir, ".", func(name string, entry fs.DirEntry, err error) error {
		if name == clusterDir {
			return fs.SkipDir
		}
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := fs.ReadFile(dir, name)
		files[name] = string(text)
		return err
	}))
	return files
}

func TestBackRestoresFilesFromTheStartOfTheExercise(t *testing.T) {
	dir := writeLesson(t, "$ kubectl get pods", "")
	must(t, os.WriteFile(filepath.Join(dir, "unwanted.txt"), []byte("starter"), 0o600))
	a, err := load(t, dir).start(t.Context(), t.TempDir(), "seed", screen.Screen{})
	must(t, err)
	t.Cleanup(func() { must(t, a.leave(io.Discard)) })
	back := func(want map[string]string) {
		t.Helper()
		before := a
		after, err := before.back(t.Context())
		must(t, err)
		a = after
		must(t, before.leave(io.Discard))
		if diff := cmp.Diff(want, studentFiles(t, a)); diff != "" {
			t.Errorf("files (-want +got):\n%s", diff)
		}
	}
	must(t, a.Desk.WriteFile("app/note.txt", "edited"))
	must(t, a.Desk.WriteFile("mine.txt", "early"))
	must(t, os.Remove(filepath.Join(a.Desk.Dir(), "unwanted.txt")))
	expect(t, typeLine(t, a, "kubectl get pods"), "Your turn")

	for range 2 {
		must(t, a.Desk.WriteFile("mine.txt", "late"))
		must(t, a.Desk.WriteFile("answer.txt", "late"))
		must(t, os.RemoveAll(filepath.Join(a.Desk.Dir(), "app")))
		back(map[string]string{"app/note.txt": "edited", "mine.txt": "early"})
	}

	must(t, os.RemoveAll(savedFilesDir(a.Desk.Dir()))) // as in an attempt of an earlier release
	back(map[string]string{"app/note.txt": "old", "unwanted.txt": "starter"})
}
