package lab

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/submission"
)

var twentyStudents = []string{
	"ada", "brian", "Chen Wei", "dmitri@example.edu", "Émile Zola", "Fatima al-Fihri", "grace", "Hana Novák",
	"ines", "José Núñez", "kofi", "李娜", "Mary O'Brien", "noor", "oleg", "priya.s@example.edu",
	"quinn", "Rosa Díaz", "s1234567", "Tomás",
}

func mustOpen(t *testing.T, from string) *Lab {
	t.Helper()
	l, err := Open(t.Context(), from)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// strictLabs returns the built-in labs in whose right answers every step is needed. The answers of the first four labs
// take detours on purpose, and the practice exams are tested task by task.
func strictLabs(t *testing.T) (strict []*Lab) {
	for _, name := range Names() {
		if !slices.Contains([]string{"detective", "repair", "rollout", "split", "cka", "ckad"}, name) {
			strict = append(strict, mustOpen(t, name))
		}
	}
	return strict
}

// A trial is one answer of one student.
type trial struct {
	answer
	incomplete bool              // a step is left out, so at least one criterion must fail
	seen       map[string]string // part of the feedback, by criterion
}

// waitOrRead matches the lines of an answer that are not steps.
var waitOrRead = regexp.MustCompile(`^kuberow (clock|trace) |^kubectl (-n \S+ )?(exec|rollout status|wait) `)

// trialsOf gives every student all answers. The nth student also leaves out each step of the nth right answer.
func (l *Lab) trialsOf(student int) (trials []trial) {
	for _, a := range l.answers() {
		trials = append(trials, trial{answer: a})
	}
	if student >= len(l.Right) {
		return trials
	}
	lines := linesOf(l.Right[student])
	for i, line := range lines {
		if waitOrRead.MatchString(line) {
			continue
		}
		trials = append(trials, trial{incomplete: true, answer: answer{
			kind:  fmt.Sprintf("right%d-without-line-%d", student+1, i+1),
			typed: strings.Join(slices.Concat(lines[:i], lines[i+1:]), "\n"),
			by:    typeIgnoringStatus,
		}})
	}
	return trials
}

// variations returns the lab's trials from testdata/variations.yaml.
func (l *Lab) variations(t *testing.T) (trials []trial) {
	text, err := os.ReadFile("testdata/variations.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var byLab map[string][]struct {
		Name, Before, After string
		Red                 map[string]string
	}
	if err := yaml.UnmarshalStrict(text, &byLab); err != nil {
		t.Fatal(err)
	}
	for _, v := range byLab[l.Name] {
		trials = append(trials, trial{seen: v.Red, answer: answer{
			kind:  "variation-" + v.Name,
			typed: strings.Join([]string{v.Before, l.Right[0], v.After}, "\n"),
			red:   slices.Sorted(maps.Keys(v.Red)),
			by:    typeLine,
		}})
	}
	return trials
}

// typeIgnoringStatus continues after a command that failed for lack of an earlier step.
func typeIgnoringStatus(ctx context.Context, d *play.Desk, line string) error {
	_, _, err := d.Type(ctx, line)
	return err
}

// inSample selects, for the first student, a right answer of each lab, and two answers that must lose points.
func inSample(lab, kind string) bool {
	return kind == "right1" ||
		lab == "rotate-secret" && kind == "wrong2" ||
		lab == "stuck-deletion" && kind == "right1-without-line-2"
}

// TestGraders plays a sample of the trials, or all with KUBEROW_ALL_ANSWERS=1. Subtests are named LAB/STUDENT/ANSWER.
func TestGraders(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-all runs this")
	}
	sample := os.Getenv("KUBEROW_ALL_ANSWERS") == ""
	for _, l := range strictLabs(t) {
		t.Run(l.Name, func(t *testing.T) {
			t.Parallel()
			variations := l.variations(t)
			for i, student := range twentyStudents {
				trials := slices.DeleteFunc(append(l.trialsOf(i), variations...), func(tr trial) bool {
					return sample && (i > 0 || !inSample(l.Name, tr.kind))
				})
				if len(trials) > 0 {
					t.Run(student, func(t *testing.T) { l.playTrials(t, student, trials) })
				}
			}
		})
	}
}

// playTrials runs the student's setup at most once, and each trial on a copy of that cluster.
func (l *Lab) playTrials(t *testing.T, student string, trials []trial) {
	start := filepath.Join(t.TempDir(), "start")
	setUp := sync.OnceValues(func() ([]string, error) { return l.tryStart(t.Context(), student, start) })
	for _, tr := range trials {
		t.Run(tr.kind, func(t *testing.T) {
			if early, err := setUp(); err != nil || len(early) > 0 {
				t.Fatalf("doing nothing passes %q; error: %v", early, err)
			}
			file := filepath.Join(t.TempDir(), "work"+submission.Suffix)
			if err := l.try(t.Context(), &tr.answer, student, start, file); err != nil {
				t.Fatal(err)
			}
			class, err := l.Grade(t.Context(), file, 5*time.Minute)
			if err != nil {
				t.Fatal(err)
			}
			tr.verify(t, &class.Handins[0])
		})
	}
}

func (tr trial) verify(t *testing.T, h *Handin) {
	var report strings.Builder
	h.One(&report)
	if h.maximum() != 20 {
		t.Fatalf("want a grade out of 20 points:\n%s", &report)
	}
	if tr.incomplete && h.Passed() {
		t.Errorf("this earned all points:\n%s", tr.typed)
	}
	if found := problems(h, tr.red); !tr.incomplete && len(found) > 0 {
		t.Errorf("%s\n%s", strings.Join(found, "\n"), &report)
	}
	for _, r := range h.Results {
		if want := tr.seen[r.Criterion]; !strings.Contains(r.Seen, want) {
			t.Errorf("%q reports %q, want %q", r.Criterion, r.Seen, want)
		}
		if !r.Passed && r.Hint == "" {
			t.Errorf("%q failed without a hint", r.Criterion)
		}
	}
}

// If renaming can be undone, none of a student's names clashes with another word of the lab. That needs no cluster, so
// it runs for all students.
func TestStudentsNamesClashWithNothing(t *testing.T) {
	for _, l := range strictLabs(t) {
		texts := maps.Clone(l.files)
		delete(texts, "lab.yaml") // it lists the alternatives
		delete(texts, "solution.md")
		for _, a := range l.answers() {
			texts[a.kind] = []byte(a.typed)
		}
		variants := map[string]bool{}
		for _, student := range twentyStudents {
			a := l.attempt(student)
			variants[fmt.Sprint(a.names.Words())] = true
			for name, text := range texts {
				if a.words.Replace(a.names.Replace(string(text))) != string(text) {
					t.Errorf("%s: %s already uses one of the names %v", l.Name, name, a.names.Words())
				}
			}
		}
		if len(variants) < 15 {
			t.Errorf("%s has only %d variants for 20 students", l.Name, len(variants))
		}
	}
}

func TestLabsHaveAnswersBothWays(t *testing.T) {
	for _, l := range strictLabs(t) {
		if len(l.Right) < 2 || len(l.Wrong) < 3 {
			t.Errorf("%s has %d right and %d wrong answers, want 2 and 3", l.Name, len(l.Right), len(l.Wrong))
		}
	}
}
