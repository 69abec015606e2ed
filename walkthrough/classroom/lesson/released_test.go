package lesson

import (
	"archive/zip"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/lab"
)

// releasedAttempt unpacks the attempts that a release's binary saved, and returns the one in a folder.
// Their keys and caches are left out.
func releasedAttempt(t *testing.T, release, folder string) savedAttempt {
	t.Helper()
	files, err := zip.OpenReader("testdata/attempt-" + release + ".zip")
	must(t, err)
	defer func() { must(t, files.Close()) }()
	home := t.TempDir()
	must(t, os.CopyFS(home, files))
	all := savedAttempts(home)
	i := slices.IndexFunc(all, func(s savedAttempt) bool { return filepath.Base(s.dir) == folder })
	if i < 0 {
		t.Fatalf("%s is not among %+v", folder, all)
	}
	return all[i]
}

func mustResume(t *testing.T, l *Lesson, saved savedAttempt) *Attempt {
	t.Helper()
	if !l.canResume(saved) {
		t.Fatalf("lesson %s cannot resume %+v", l.Name, saved)
	}
	a, err := l.resume(t.Context(), saved, screen.Screen{})
	must(t, err)
	t.Cleanup(func() { must(t, a.leave(io.Discard)) })
	return a
}

// The d44d064 binary saved this attempt during the exercise, after one hint.
func TestReleasedAttemptResumes(t *testing.T) {
	saved := releasedAttempt(t, "d44d064", "lesson-11")
	d := builtInDraft(t, saved.Lesson, 0).reword()
	d.entries("checks")[0]["hints"] = []string{"First.", "Second."}
	a := mustResume(t, d.lesson(t), saved)
	expect(t, typeLine(t, a, "kubectl get configmaps"), "mine")
	expect(t, a.hint(), "Second.")
	expect(t, typeLine(t, a, `kubectl patch configmap drinks -p '{"data":{"juice":"5","coffee":"3"}}'`), "Solved.")
}

// The d4a9d98 binary saved this attempt after the first step.
func TestReleasedAttemptResumesInGuidedSteps(t *testing.T) {
	saved := releasedAttempt(t, "d4a9d98", "lesson-27")
	a := mustResume(t, builtInDraft(t, saved.Lesson, 0).reword().lesson(t), saved)
	expect(t, typeLine(t, a, "kubectl get configmaps"), "mine")
	expect(t, a.awaited(), "FROM rbac_permissions")
	expect(t, typeLine(t, a, a.awaited()), "FROM pod_containers")
}

// The d4a9d98 binary saved this attempt during the exercise of testdata/01-first-format.
func TestReleasedAttemptAtOwnLessonResumes(t *testing.T) {
	saved := releasedAttempt(t, "d4a9d98", "own")
	original := fixture(t)
	reworded := newDraft(t, original.Name, os.DirFS("testdata/01-first-format"), 0).reword().lesson(t)
	if !reworded.changedSince(saved) {
		t.Error("an attempt resumes, although its checksum is of an unknown text")
	}
	a := mustResume(t, original, saved)
	expect(t, typeLine(t, a, "kubectl get configmaps"), "mine")
	if !reworded.canResume(a.state()) {
		t.Error("the attempt still depends on the prose after it was saved again")
	}
	if a.state().Checksum != saved.Checksum {
		t.Error("d4a9d98 could not resume the attempt after a downgrade")
	}
}

// testdata/checksums identifies each lesson's text in the attempts that d44d064 and d4a9d98 saved.
func TestReleasedAttemptsResume(t *testing.T) {
	released, err := os.ReadFile("testdata/checksums")
	must(t, err)
	for line := range strings.Lines(string(released)) {
		name, sum, _ := strings.Cut(strings.TrimSpace(line), " ")
		l := builtInDraft(t, name, 0).reword().lesson(t)
		saved := savedAttempt{Checksum: sum, Step: len(l.steps) - 1}
		if !l.canResume(saved) {
			t.Errorf("the setup, steps or checks of %s changed, so its saved attempts start over; "+
				"if that is intended, say so in docs/upgrading.md and remove the lesson from testdata/checksums; "+
				"if they stay valid, add %s to corrections", name, l.identity)
		}
		for what, edit := range exerciseEdits {
			d := builtInDraft(t, name, 0)
			edit(d)
			if !d.lesson(t).changedSince(saved) {
				t.Errorf("%s: a released attempt resumes after editing %s", name, what)
			}
		}
	}
}

// A saved position stays valid, because the added commands only extend the last guided step.
func TestLessonsExtendTheReleasedOnes(t *testing.T) {
	for _, number := range []string{"10", "23"} {
		l, err := BuiltIn(number)
		must(t, err)
		last := &l.steps[len(l.steps)-2]
		last.commands = last.commands[:1]
		if got := l.computeIdentity(l.countedFiles()); got != l.identity {
			t.Errorf("without those commands, the identity of %s is %s, want %s", number, got, l.identity)
		}
	}
}

// The d4a9d98 binary wrote these submissions of lesson 11: Ada's after solving it, and Ben's before.
func TestReleasedSubmissionsGrade(t *testing.T) {
	const name = "11-two-writers"
	edited := builtInDraft(t, name, 0)
	edited.spec["members"] = 3
	// Another version finds a result only by the wording of its fact.
	checks := edited.entries("checks")
	checks[0]["fact"] = "drinks has both of Carla's changes"
	checks[1]["fact"] = "Ben's changes were never undone"
	edited.spec["wrong"] = []wrong{{Red: factList{"Ben's changes were never undone"}}}
	for _, c := range []struct {
		version      string
		lesson       *Lesson
		otherVersion bool
	}{
		{"reworded", builtInDraft(t, name, 0).reword().lesson(t), false},
		{"another setup", edited.lesson(t), true},
	} {
		for student, want := range map[string]string{"ada": "Ada: 1 of 1 point", "ben": "Ben: 0 of 1 point"} {
			feedback := gradedFile(t, lab.FromRubric(c.lesson.Rubric()), "testdata/"+student+"-d4a9d98.handin")
			expect(t, feedback, want)
			if strings.Contains(feedback, "another version") != c.otherVersion {
				t.Errorf("%s: want a note on the version: %t; got:\n%s", c.version, c.otherVersion, feedback)
			}
		}
	}
}

// Ada solved the lesson, but nothing shows which of her results belongs to which check.
func TestUnmatchedChecksAreNotAZero(t *testing.T) {
	d := builtInDraft(t, "11-two-writers", 0).reword()
	d.spec["members"] = 3
	grader := lab.FromRubric(d.lesson(t).Rubric())
	class, err := grader.Grade(t.Context(), "testdata/ada-d4a9d98.handin", time.Minute)
	must(t, err)
	expect(t, class.Handins[0].Refused, "grade it with the text that it was written for")
	if results := class.Handins[0].Results; results != nil {
		t.Errorf("it has the results %+v", results)
	}
	expect(t, gradedFile(t, grader, "testdata/ben-d4a9d98.handin"), "Ben: 0 of 1 point")
}
