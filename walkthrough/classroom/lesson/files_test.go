package lesson

import (
	"context"
	"encoding/binary"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"testing/fstest"
	"time"
	"unicode/utf16"

	"kuberow/internal/base/screen"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// testdata/01-first-format passes kuberow lesson test of the f4636c9 binary.
func fixture(t *testing.T) *Lesson {
	t.Helper()
	l, err := Open("testdata/01-first-format")
	must(t, err)
	return l
}

func TestReleasedLessonFormat(t *testing.T) {
	var out strings.Builder
	err := Test(t.Context(), []*Lesson{fixture(t)}, true, &out)
	if got := out.String(); err != nil || strings.Count(got, "Solved.") != 2 || strings.Contains(got, "\x1b") {
		t.Errorf("%v\n%q", err, got)
	}
}

// The f4636c9 binary wrote testdata/progress when lesson 1 was solved.
func TestReleasedProgress(t *testing.T) {
	for _, name := range []string{"HOME", "XDG_CONFIG_HOME", "AppData"} {
		t.Setenv(name, t.TempDir())
	}
	config, err := os.UserConfigDir()
	must(t, err)
	saved, err := os.ReadFile("testdata/progress")
	must(t, err)
	must(t, os.CopyFS(config, fstest.MapFS{"kuberow/lessons": {Data: saved}}))
	all, err := All()
	must(t, err)
	for _, want := range []int{2, 3} {
		next, err := Next(all)
		must(t, err)
		if next.Number != want {
			t.Errorf("the next lesson is %d, want %d", next.Number, want)
		}
		must(t, remember(next))
	}
}

func TestLessonFilesAsEditorsSaveThem(t *testing.T) {
	want := fixture(t)
	folder := fstest.MapFS{}
	for name, ending := range map[string]string{"README.md": " \r\n", "lesson.yaml": "\r\n", "note.txt": "\r\n"} {
		text, err := os.ReadFile(filepath.Join("testdata", want.Name, name))
		must(t, err)
		units := utf16.Encode([]rune("\uFEFF" + strings.ReplaceAll(string(text), "\n", ending)))
		wide, err := binary.Append(nil, binary.LittleEndian, units)
		must(t, err)
		folder[name] = &fstest.MapFile{Data: wide}
	}
	if got, err := read(want.Name, folder); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v\nwant %+v", got, err, want)
	}
	if want.Debrief != `Done.\x1b[2J` {
		t.Errorf("the debrief is not escaped: %q", want.Debrief)
	}
	folder["README.md"].Data = []byte("# 1. Caf\xe9\n")
	if _, err := read(want.Name, folder); err == nil || !strings.Contains(err.Error(), "Windows-1252") {
		t.Errorf("got %v", err)
	}
}

func TestNoBreakSpacesAndFileNameCase(t *testing.T) {
	dir := writeLesson(t, "$ kubectl get pods\n$ kubectl get nothing # fails", "")
	want := load(t, dir)
	folder := fstest.MapFS{}
	pasted := strings.NewReplacer(" # ", "\u00a0#\u00a0", "# ", "#\u00a0", "$ ", "$\u00a0", "Try it", "Try\u00a0it")
	for name, saved := range map[string]string{"README.md": "Readme.md", "lesson.yaml": "lesson.YAML"} {
		text, err := os.ReadFile(filepath.Join(dir, name))
		must(t, err)
		folder[saved] = &fstest.MapFile{Data: []byte(pasted.Replace(string(text)))}
	}
	got, err := read(want.Name, folder)
	must(t, err)
	if !reflect.DeepEqual(got.steps, want.steps) || len(got.files) > 0 {
		t.Errorf("got steps %+v and starter files %v; want %+v and none", got.steps, got.files, want.steps)
	}
}

func TestLeavingKeepsStudentFiles(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	for _, name := range []string{"", "note.txt", "new.yaml"} {
		a, err := fixture(t).Start(t.Context(), "", screen.Screen{})
		must(t, err)
		path := filepath.Join(a.Desk.Dir(), name)
		keep := name != ""
		if keep {
			must(t, os.WriteFile(path, []byte("mine"), 0o600))
		}
		var out strings.Builder
		must(t, a.leave(&out))
		if _, err := os.Stat(path); (err == nil) != keep || strings.Contains(out.String(), a.Desk.Dir()) != keep {
			t.Errorf("%q: %v, printed %q", name, err, &out)
		}
		if _, err := os.Stat(filepath.Join(a.Desk.Dir(), ".kuberow")); err == nil {
			t.Errorf("%q: the cluster was not removed", name)
		}
	}
}

func TestEndlessCheckIsInterrupted(t *testing.T) {
	a, err := fixture(t).Start(t.Context(), "", screen.Screen{})
	must(t, err)
	defer a.Desk.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	const endless = `BEGIN; WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT i FROM n WHERE i = 0`
	if _, _, err := a.cell(ctx, endless); err == nil {
		t.Error("the check succeeded")
	}
	for range 2 { // BEGIN fails if a transaction was left open
		_, _, err = a.cell(t.Context(), `BEGIN; SELECT 1`)
		must(t, err)
	}
}
