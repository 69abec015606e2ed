package lesson

import (
	"archive/zip"
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/play"
)

// writeLesson returns the folder of a lesson with the given guided commands and additions to lesson.yaml.
func writeLesson(t *testing.T, console, spec string) string {
	t.Helper()
	dir := t.TempDir()
	readme := "# 1. Test\n\nWhy?\n\n## Guess\n\nWell?\n\n## Try it\n\n```console\n" + console + "\n```\n\n## Your turn\n"
	must(t, os.CopyFS(dir, fstest.MapFS{
		"README.md":    {Data: []byte(readme)},
		"app/note.txt": {Data: []byte("old")},
		"lesson.yaml": {Data: []byte(spec + `
names: {heron: [otter]}
checks: [{fact: exists, sql: SELECT 1 FROM live WHERE name = 'heron', hints: [First., Second.]}]
solve: [kubectl create cm heron, kubectl create sa heron]
wrong: [{type: kubectl get pods, red: exists}]
debrief: Done.`)},
	}))
	return dir
}

func load(t *testing.T, from string) *Lesson {
	t.Helper()
	l, err := Load(t.Context(), from, false)
	must(t, err)
	return l
}

func expect(t *testing.T, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) {
		t.Fatalf("want %q in:\n%s", want, got)
	}
}

func typeLine(t *testing.T, a *Attempt, line string) string {
	t.Helper()
	var shown strings.Builder
	must(t, a.types(t.Context(), &shown)(line))
	return shown.String()
}

func TestStepsAdvanceOnOutcome(t *testing.T) {
	l := load(t, writeLesson(t, `$ kubectl create configmap a --from-literal=n=2
$ kubectl label configmap a color=red
$ kubectl get configmap a  # fails`, "version: 2"))
	a, err := l.Start(t.Context(), "", screen.Screen{})
	must(t, err)
	defer func() { must(t, a.Desk.Close()) }()
	for _, step := range [][2]string{
		{"kubectl create configmap a", "not in the way"},
		{"kubectl create configmap a --from-literal=n=2", "That command failed"},
		{"kubectl delete configmap a", "To continue"},
		{"kubectl create cm --from-literal n=2 a", "Type this:\n\nkubectl label"},
		{`kubectl patch cm a -p '{"metadata":{"labels":{"color":"red"}}}'`, "Type this:\n\nkubectl get configmap a\n"},
		{"kubectl get cm/a", "meant to fail"},
		{"kubectl delete configmap a", "To continue"},
		{"kubectl get cm/a", "Your turn"},
	} {
		expect(t, typeLine(t, a, step[0]), step[1])
	}
}

func TestResumeKeepsClusterFilesAndHints(t *testing.T) {
	// Version 1 does not mark the command that fails.
	l := load(t, writeLesson(t, "$ kubectl get pod missing", ""))
	home := t.TempDir()
	a, err := l.start(t.Context(), home, "seed", screen.Screen{})
	must(t, err)
	expect(t, typeLine(t, a, "kubectl get pod missing"), "Your turn")
	typeLine(t, a, "kubectl create configmap mine")
	typeLine(t, a, "kuberow controllers stop kube-scheduler")
	typeLine(t, a, "edit app/note.txt old new")
	expect(t, a.hint(), "First.")
	expect(t, a.solution(), "after the last hint")
	must(t, a.save())
	if len(savedAttempts(home)) != 0 {
		t.Error("an attempt that is still open can be resumed")
	}
	must(t, a.close(t.Context(), transition{lesson: l}))

	saved := savedAttempts(home)
	if len(saved) != 1 || !l.canResume(saved[0]) || fixture(t).canResume(saved[0]) {
		t.Fatalf("saved attempts: %+v", saved)
	}
	a, err = l.resume(t.Context(), saved[0], screen.Screen{})
	must(t, err)
	expect(t, typeLine(t, a, "kubectl get configmaps"), "mine")
	expect(t, typeLine(t, a, `kuberow sql "SELECT name FROM controller WHERE NOT running"`), "default-scheduler")
	expect(t, a.hint(), "Second.")
	expect(t, a.solution(), "kubectl create cm otter")
	expect(t, typeLine(t, a, "kubectl create cm otter"), "Solved.")
	must(t, a.leave(io.Discard))
	note, err := os.ReadFile(filepath.Join(a.Desk.Dir(), "app", "note.txt"))
	if string(note) != "new" || len(savedAttempts(home)) != 0 {
		t.Errorf("want only the edited files to remain; got %q, %v", note, err)
	}
}

func TestNewLessonPassesFromZip(t *testing.T) {
	parent := t.TempDir()
	must(t, Create(filepath.Join(parent, "week 3")))
	if Create(parent) == nil {
		t.Error("a lesson was created in a folder that is not empty")
	}
	var zipped, out bytes.Buffer
	w := zip.NewWriter(&zipped)
	file := filepath.Join(t.TempDir(), "lesson.zip")
	must(t, errors.Join(w.AddFS(os.DirFS(parent)), w.Close()))
	must(t, os.WriteFile(file, zipped.Bytes(), 0o600))
	if err := Test(t.Context(), []*Lesson{load(t, file)}, false, &out); err != nil {
		t.Errorf("%v\n%s", err, &out)
	}
}

func TestUntrustedLessonIsRestricted(t *testing.T) {
	outside := filepath.Join(t.TempDir(), "outside")
	command := "kuberow snapshot save '" + outside + "'"
	for _, trusted := range []bool{false, true} {
		if _, err := Load(t.Context(), writeLesson(t, "$ "+command, ""), trusted); (err == nil) != trusted {
			t.Errorf("trusted %t: %v", trusted, err)
		}
	}
	l := load(t, writeLesson(t, "$ kubectl get pods", "setup:\n- "+command))
	if _, err := l.Start(t.Context(), "", screen.Screen{}); !errors.Is(err, play.ErrRestricted) {
		t.Errorf("setup: %v", err)
	}
	if _, err := os.Stat(outside); err == nil {
		t.Error("the lesson wrote outside its directory")
	}
}
