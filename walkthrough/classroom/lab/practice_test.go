package lab

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"
)

// writeQuiz returns the folder of a small practice exam.
func writeQuiz(t *testing.T, name string) string {
	dir := filepath.Join(t.TempDir(), name)
	must(t, os.CopyFS(dir, fstest.MapFS{
		"task.md":  {Data: []byte("# Quiz\n\nCreate two ConfigMaps.\n")},
		"lab.yaml": {Data: []byte("practiceMinutes: 90\nnames: {heron: [otter]}\n")},
		"solution.md": {Data: []byte("## Easy\n### 1. First\nCreate first.\n" +
			"## Hard\n### 10. Second\n```\n## a comment\n```\nCreate heron.\n")},
		"grade.sql": {Data: []byte(`SELECT column1 AS criterion, column2 AS points,
			column3 IN (SELECT name FROM live) AS passed
			FROM (VALUES ('1a', 1, 'first'), ('10a', 2, 'heron'), ('Bonus', 4, 'bonus'))`)},
	}))
	return dir
}

func TestPracticeExam(t *testing.T) {
	l, err := Open(t.Context(), writeQuiz(t, "quiz"))
	must(t, err)
	s := sitExam(t, l, "ada")
	s.answer(taskAnswer{lines: []string{"kubectl create configmap first"}})
	dir := filepath.Join(s.desk.Dir(), ".kuberow")
	p, err := OpenPractice(dir)
	must(t, err)

	review, err := p.Review(t.Context(), s.submit())
	must(t, err)
	for _, want := range []string{
		"Create otter.", "score: 1 of 7", "| Easy | 1 of 1 |  |", "| Hard | 0 of 2 | 10 |", "| Other | 0 of 4 |",
	} {
		if !strings.Contains(review, want) {
			t.Errorf("the review lacks %q:\n%s", want, review)
		}
	}
	if strings.Contains(review, "Create first.") || !strings.Contains(contents(t, dir, "review.md"), "Create first.") {
		t.Error("the solution of a solved task must be in the file, and only there")
	}

	must(t, l.writeFiles(t.Context(), s.desk)) // resuming must not move the deadline
	var r reminder
	for _, step := range []struct {
		minute time.Duration
		want   string
	}{
		{-9, "You have 9 minutes left.\n"}, {-5, ""}, {-1, "You have 1 minute left.\n"},
		{1, "The time ran out 1 minute ago.\n"}, {2, ""},
	} {
		if got := r.text(dir, p.Deadline.Add(step.minute*time.Minute)); got != step.want {
			t.Errorf("minute %d: got %q, want %q", step.minute, got, step.want)
		}
	}

	for _, damaged := range []string{"", "{}", `{"deadline":`} {
		must(t, os.WriteFile(filepath.Join(dir, practiceFile), []byte(damaged), 0o600))
		if _, err := OpenPractice(dir); err == nil {
			t.Errorf("the record %q was accepted", damaged)
		}
	}
}

func TestPackedExamHasNoAnswers(t *testing.T) {
	forEachExam(t, func(t *testing.T, l *Lab) {
		t.Chdir(t.TempDir())
		name, err := l.Pack()
		must(t, err)
		packed, err := Open(t.Context(), name)
		must(t, err)
		if packed.PracticeMinutes != 0 || packed.OffersCheck() || packed.files["solution.md"] != nil {
			t.Errorf("it has %d minutes and the files %s", packed.PracticeMinutes, packed.filesIn(""))
		}
	})
}

func TestOwnLabWithABuiltInNameNeedsItsPath(t *testing.T) {
	for _, name := range []string{"ckad", "repair"} {
		t.Chdir(filepath.Dir(writeQuiz(t, name)))
		_, err := Open(t.Context(), name)
		if err == nil || !strings.Contains(err.Error(), "write ./"+name) {
			t.Errorf("%s: got %v, want an error that names the path", name, err)
		}
		l, err := Open(t.Context(), "./"+name)
		must(t, err)
		if l.Title() != "Quiz" {
			t.Errorf("./%s opens %q", name, l.Title())
		}
		must(t, os.Remove(filepath.Join(name, "task.md")))
		_, err = Open(t.Context(), name) // a folder without a lab hides nothing
		must(t, err)
	}
}
