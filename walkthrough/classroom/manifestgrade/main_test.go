package manifestgrade_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"kuberow/cli"
	"kuberow/walkthrough/classroom/internal/manifests"
	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/play/typist"
)

// These tests grade through package lab, which starts the process that a submission needs.

// TestMain lets this binary be kubectl at a desk, and kuberow lab.
func TestMain(m *testing.M) {
	if slices.Contains(cli.Names, cli.Called()) || len(os.Args) > 1 && os.Args[1] == "lab" {
		os.Exit(cli.Run(os.Args, cli.StandardStreams()))
	}
	os.Exit(typist.OnEmptyMachine(m))
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func expectText(t *testing.T, name string, got any, want string) {
	t.Helper()
	if !strings.Contains(fmt.Sprint(got), want) {
		t.Errorf("%s: got %v, want %q", name, got, want)
	}
}

func readAll(t testing.TB, name string) []byte {
	content, err := os.ReadFile(name)
	must(t, err)
	return content
}

type tree = map[string]string

func writeTree(t testing.TB, dir string, files tree) {
	for name, text := range files {
		name = filepath.Join(dir, name)
		must(t, os.MkdirAll(filepath.Dir(name), 0o700))
		must(t, os.WriteFile(name, []byte(text), 0o600))
	}
}

// writeRepositories writes a folder with app.yaml for each student.
func writeRepositories(t testing.TB, answers map[string]string) string {
	dir := t.TempDir()
	for student, text := range answers {
		writeTree(t, filepath.Join(dir, student), tree{"app.yaml": text})
	}
	return dir
}

const (
	manifestLab = "../../../examples/manifest-lab"
	queryLab    = "../lab/testdata/manifest-lab" // the example as f26ae011 had it, with steps and grade.sql
)

// shopAnswer returns the example's plain answer as one text, with pairs of old and new text replaced.
func shopAnswer(t testing.TB, edits ...string) (text string) {
	for _, name := range []string{"namespace", "page", "deployment", "service"} {
		content, err := os.ReadFile(manifestLab + "/answers/plain/" + name + ".yaml")
		must(t, err)
		text += string(content) + "---\n"
	}
	return strings.NewReplacer(edits...).Replace(text)
}

func mustOpen(t testing.TB, from string) *lab.Lab {
	l, err := lab.Open(t.Context(), from)
	must(t, err)
	return l
}

// editedExample opens a copy of the example, with one text replaced in one of its files.
func editedExample(t *testing.T, file, old, replacement string) *lab.Lab {
	dir := filepath.Join(t.TempDir(), filepath.Base(manifestLab))
	must(t, os.CopyFS(dir, os.DirFS(manifestLab)))
	text := string(readAll(t, filepath.Join(dir, file)))
	expectText(t, file, text, old)
	writeTree(t, dir, tree{file: strings.Replace(text, old, replacement, 1)})
	return mustOpen(t, dir)
}

// labWith opens a lab that has a task and the given files.
func labWith(t *testing.T, files tree) *lab.Lab {
	dir := filepath.Join(t.TempDir(), "shop")
	files["task.md"] = "# Shop"
	writeTree(t, dir, files)
	return mustOpen(t, dir)
}

func labOf(t *testing.T, setup, settings, query string) *lab.Lab {
	files := tree{"setup.txt": setup, "lab.yaml": settings}
	if query != "" {
		files["grade.sql"] = query
	}
	return labWith(t, files)
}

// outcome has + or - for each criterion, followed by ? if it is marked for review.
func outcome(h *lab.Handin) (text string) {
	for _, r := range h.Results {
		text += map[bool]string{true: "+", false: "-"}[r.Passed]
		if r.Review != "" {
			text += "?"
		}
	}
	return text
}

func findingsOf(h *lab.Handin, kind string) []manifests.Finding {
	return slices.DeleteFunc(slices.Clone(h.Findings), func(f manifests.Finding) bool { return f.Type != kind })
}

// reasons returns why a submission was not graded, the reasons for its marks, and its findings.
func reasons(h *lab.Handin) string {
	text := h.Refused
	for _, r := range h.Results {
		text += "\n" + r.Review
	}
	return fmt.Sprintln(text, h.Findings)
}

// A gradeCase is a repository, its outcome, and a part of its marks or feedback.
type gradeCase struct {
	files             tree
	outcome, feedback string
}

// gradeCases grades the repositories as one class, which shares the lab's setup.
func gradeCases(t *testing.T, l *lab.Lab, cases map[string]gradeCase) map[string]*lab.Handin {
	dir := t.TempDir()
	from := dir
	for student, c := range cases {
		writeTree(t, filepath.Join(dir, student), c.files)
		if len(cases) == 1 { // a folder with one repository is not a class
			from = filepath.Join(dir, student)
		}
	}
	class, err := l.Grade(t.Context(), from, 10*time.Minute)
	must(t, err)
	handins := map[string]*lab.Handin{}
	for _, h := range class.Handins {
		handins[h.Student] = &h
	}
	for student := range cases {
		if handins[student] == nil {
			t.Fatalf("%q is not among the students: %+v", student, class.Handins)
		}
	}
	return handins
}

func expectGrades(t *testing.T, l *lab.Lab, cases map[string]gradeCase) {
	handins := gradeCases(t, l, cases)
	for name, want := range cases {
		t.Run(name, func(t *testing.T) {
			h := handins[name]
			feedback := reasons(h)
			t.Log(feedback)
			if outcome(h) != want.outcome || !strings.Contains(feedback, want.feedback) {
				t.Errorf("got %s, want %s with %q\n%+v", outcome(h), want.outcome, want.feedback, h.Results)
			}
		})
	}
}
