package lesson

import (
	"os"
	"strings"
	"testing"
	"time"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/submission"
)

// graded returns the feedback for a submission.
func graded(t *testing.T, by *lab.Lab, w *submission.Work) string {
	t.Helper()
	file, err := w.Save("Ada", t.TempDir())
	must(t, err)
	return gradedFile(t, by, file)
}

func gradedFile(t *testing.T, by *lab.Lab, file string) string {
	t.Helper()
	class, err := by.Grade(t.Context(), file, 5*time.Minute)
	must(t, err)
	var feedback strings.Builder
	class.Handins[0].One(&feedback)
	return feedback.String()
}

// WantFullMarks checks that the history of a solved attempt confirms all of its checks.
func WantFullMarks(t *testing.T, a *Attempt) {
	t.Helper()
	w, err := a.work(t.Context())
	must(t, err)
	expect(t, graded(t, lab.FromRubric(a.Rubric()), w), "Ada: 1 of 1 point")
}

func TestSubmission(t *testing.T) {
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	l := load(t, writeLesson(t, "$ kubectl get pods", ""))
	a, err := l.Start(t.Context(), "seed", screen.Screen{})
	must(t, err)
	defer func() { must(t, a.Desk.Close()) }()
	a.whenSolved = func() string { return a.keepSolved(t.Context()) }
	submit := func() *submission.Work { return a.submit(t.Context(), play.Request{}).Work }
	rubric := l.Rubric()
	strict := l.Rubric()
	strict.Strict = true
	grade := func(r submission.Rubric, w *submission.Work, want string) {
		t.Helper()
		expect(t, graded(t, lab.FromRubric(r), w), want)
	}
	grade(rubric, submit(), "not checked")

	typeLine(t, a, "kubectl get pods")
	a.hint()
	forged := submit()
	grade(rubric, forged, "Ada: 0 of 1 point")
	forged.Receipt.Results["exists"] = submission.Result{Passed: true}
	forged.Receipt.Names["heron"] = "x' OR 'a' = 'a"
	grade(strict, forged, "Ada: 0 of 1 point")
	grade(rubric, forged, "Note: the history does not confirm that exists")

	expect(t, typeLine(t, a, "kubectl create configmap otter"), "kuberow lesson submit")
	typeLine(t, a, "kubectl delete configmap otter")
	grade(strict, submit(), "with 1 hint\nAda: 1 of 1 point")
	kept, err := submission.Kept("lesson", "")
	must(t, err)
	strict.Name = "renamed"
	grade(strict, kept, "Ada: 1 of 1 point")
	strict.Version = "another"
	grade(strict, kept, `not "renamed"`)

	repair, err := lab.Open(t.Context(), "repair")
	must(t, err)
	kept.Receipt.Exercise = "repair"
	expect(t, graded(t, repair, kept), "another kind of exercise")
}

func TestWorkOutlivesRewording(t *testing.T) {
	dir := writeLesson(t, "$ kubectl get pods", "")
	home := t.TempDir()
	original := load(t, dir)
	d := newDraft(t, original.Name, os.DirFS(dir), 0).reword()
	reworded := d.lesson(t)
	d.editCheck("sql", " LIMIT 1")
	edited := d.lesson(t)

	a, err := original.start(t.Context(), home, "seed", screen.Screen{})
	must(t, err)
	typeLine(t, a, "kubectl get pods")
	typeLine(t, a, "kubectl create configmap mine")
	unsolved, err := a.work(t.Context())
	must(t, err)
	must(t, a.close(t.Context(), transition{lesson: original}))
	feedback := graded(t, lab.FromRubric(reworded.Rubric()), unsolved)
	expect(t, feedback, "Ada: 0 of 1 point")
	if strings.Contains(feedback, "not checked") || strings.Contains(feedback, "another version") {
		t.Errorf("the reworded lesson does not recognize the submission:\n%s", feedback)
	}

	saved := savedAttempts(home)[0]
	if edited.canResume(saved) {
		t.Error("the attempt resumes with another check")
	}
	a = mustResume(t, reworded, saved)
	expect(t, typeLine(t, a, "kubectl get configmaps"), "mine")
	expect(t, typeLine(t, a, "kubectl create configmap otter"), "Solved.")
	solved, err := a.work(t.Context())
	must(t, err)
	expect(t, graded(t, lab.FromRubric(original.Rubric()), solved), "Ada: 1 of 1 point")
	expect(t, graded(t, lab.FromRubric(edited.Rubric()), solved), "done with another version")
}
