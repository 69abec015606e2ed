package lab

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"kuberow/internal/base/screen"
	"kuberow/server/datadir"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/submission"
)

// Trying a lab: two students, with names of their own, begin it. Each answer of lab.yaml is typed on a copy of what one of them has then, and
// handed in; all are graded as a class is. At the start nothing may have passed; a right answer gets all points, and a wrong one fails
// exactly what its red says.

// answer is one of lab.yaml.
type answer struct {
	kind  string
	typed string
	red   []string
	by    Typing

	wasNamed bool // on the command line, so its feedback is printed
}

// Typing types a line at a desk, and returns when all that it caused has settled. The line must succeed.
type Typing func(ctx context.Context, d *play.Desk, line string) error

func (l *Lab) answers() []answer {
	var all []answer
	for i, typed := range l.Right {
		all = append(all, answer{fmt.Sprint("right", i+1), typed, nil, typeLine, false})
	}
	for i, w := range l.Wrong {
		all = append(all, answer{fmt.Sprint("wrong", i+1), w.Type, w.Red, typeLine, false})
	}
	return all
}

// Try plays the answers, or the one of a name such as wrong2. The error says that the lab is not as it must be; out has the rest.
func (l *Lab) Try(ctx context.Context, only string, out io.Writer) error {
	return l.TryBy(ctx, only, out, typeLine)
}

// TryBy is Try, with somebody else who types the first answer.
func (l *Lab) TryBy(ctx context.Context, only string, out io.Writer, first Typing) error {
	answers := slices.DeleteFunc(l.answers(), func(a answer) bool { return only != "" && a.kind != only })
	if len(answers) == 0 && only == "" {
		return fmt.Errorf("%s has no answers to test; add them to lab.yaml, as in: right: [kubectl create configmap answer]", l.Name)
	}
	if len(answers) == 0 {
		return fmt.Errorf("%s has no answer %s; the entries of right and wrong in lab.yaml are named right1, wrong1 and so on", l.Name, only)
	}
	answers[0].wasNamed = only != ""
	if l.Manifests {
		return l.tryManifests(ctx, answers, out)
	}
	answers[0].by = first
	dir, err := os.MkdirTemp("", "kuberow-lab-")
	if err != nil {
		return fmt.Errorf("create a temporary directory: %w", err)
	}
	defer os.RemoveAll(dir)
	students := []string{"ada", "brian"}[:min(2, len(answers))]
	var early []string
	err = all(len(students), func(i int) error {
		passed, err := l.tryStart(ctx, students[i], filepath.Join(dir, students[i]))
		if i == 0 {
			early = passed
		}
		return err
	})
	if err != nil {
		return err
	}
	files := make([]upload, len(answers))
	err = all(len(answers), func(i int) error {
		student := students[i%len(students)]
		files[i].path = filepath.Join(dir, answers[i].kind, student+submission.Suffix)
		if err := l.try(ctx, &answers[i], student, filepath.Join(dir, student), files[i].path); err != nil {
			return fmt.Errorf("run %s: %w", answers[i].kind, err)
		}
		return nil
	})
	if err != nil {
		return err
	}
	verdicts, err := l.gradeAll(ctx, dir, files, Grading{Timeout: time.Minute})
	if err != nil {
		return err
	}
	return l.reportAnswers(out, answers, verdicts, early)
}

// reportAnswers compares the verdicts with lab.yaml. early lists the criteria that pass without any answer.
func (l *Lab) reportAnswers(out io.Writer, answers []answer, verdicts []verdict, early []string) error {
	var class Class
	for _, v := range verdicts {
		class.Handins = append(class.Handins, v.Handin)
	}
	class.agree()
	bad := len(early) > 0
	for _, name := range early {
		fmt.Fprintf(out, "FAILED: %q passes before the student does anything\n", name)
	}
	for i, a := range answers {
		h := &class.Handins[i]
		found := problems(h, a.red)
		if a.red == nil && verdicts[i].Doubt != "" {
			found = append(found, verdicts[i].Doubt)
		}
		if found == nil && !a.wasNamed {
			fmt.Fprintf(out, "%s: as expected, %s\n", a.kind, cmp.Or(h.WhyNoScore(), formatPoints(h.Score())+" of "+plural(h.maximum(), "point")))
			continue
		}
		fmt.Fprintf(out, "\n%s\n", a.kind)
		for _, s := range verdicts[i].Steps {
			fmt.Fprintf(out, "$ %s\n  status %d: %s\n", plain(s.Command, 0), s.Status, plain(s.Output, 200))
		}
		h.One(out)
		(&Class{Handins: []Handin{*h}}).PrintRemedies(out)
		for _, problem := range found {
			fmt.Fprintf(out, "FAILED: %s\n", screen.Escape(problem))
			bad = true
		}
		if i < len(answers)-1 {
			fmt.Fprintln(out)
		}
	}
	if !l.Manifests { // whose query reads the whole database
		fmt.Fprint(out, l.unseenNotes(bad))
	}
	if bad {
		return fmt.Errorf("lab %s failed its tests", l.Name)
	}
	fmt.Fprintf(out, "\n%s passed: %s graded as expected.\n", l.Name, plural(float64(len(answers)), "answer"))
	return nil
}

// all does n things abreast, and gives the first error: most slips of an author go wrong for all.
func all(n int, do func(i int) error) error {
	failed := make([]error, n)
	abreast(n, func(i int) { failed[i] = do(i) })
	return cmp.Or(failed...)
}

// tryStart has a student begin in a directory. It gives the criteria that have passed then.
func (l *Lab) tryStart(ctx context.Context, student, dir string) (early []string, err error) {
	d, err := l.Begin(ctx, student, dir)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, d.Close()) }()
	untouched := dir + submission.Suffix
	if err := submission.WriteFile(ctx, d.Databases(), untouched, Given(filepath.Join(dir, ".kuberow"))); err != nil {
		return nil, err
	}
	if l.files["check.sql"] != nil {
		if _, err := l.checker().gradeFile(ctx, untouched); err != nil {
			return nil, fmt.Errorf("run check.sql in place of grade.sql: %w", err)
		}
	}
	results, err := l.gradeFile(ctx, untouched)
	for _, r := range results {
		if r.met() {
			early = append(early, r.Criterion)
		}
	}
	return early, err
}

// try types an answer on a copy of a student's start, and hands it in.
func (l *Lab) try(ctx context.Context, answer *answer, student, start, handin string) error {
	dir := filepath.Dir(handin)
	if err := copyCluster(filepath.Join(start, ".kuberow"), filepath.Join(dir, ".kuberow")); err != nil {
		return fmt.Errorf("copy the initial cluster: %w", err)
	}
	d, err := l.openDesk(ctx, student, dir, true)
	if err != nil {
		return err
	}
	defer d.Close()
	a := l.attempt(student, d.Databases()...)
	files := append(l.starterFiles(), l.filesIn("answers/")...)
	if err := a.within(d, files, func() error { return a.typeAll(ctx, d, linesOf(answer.typed), answer.by) }); err != nil {
		return err
	}
	return submission.WriteFile(ctx, d.Databases(), handin, Given(filepath.Join(start, ".kuberow")))
}

// copyCluster copies what a cluster goes on from. Members also need the keys by which they know each other.
func copyCluster(from, to string) error {
	servers, err := datadir.MemberDirs(from)
	if err != nil {
		return err
	}
	for _, server := range servers {
		into := filepath.Join(to, strings.TrimPrefix(server, from))
		db, err := os.ReadFile(filepath.Join(server, "cluster.db"))
		if err == nil {
			err = errors.Join(os.MkdirAll(into, 0o700), os.WriteFile(filepath.Join(into, "cluster.db"), db, 0o600))
		}
		if err == nil && server != from {
			err = os.CopyFS(filepath.Join(into, "pki"), os.DirFS(filepath.Join(server, "pki")))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// problems are the differences between what became of an answer and what lab.yaml says.
func problems(h *Handin, red []string) (all []string) {
	if h.Refused != "" {
		return []string{"it was not graded"}
	}
	var criteria []string
	for _, r := range h.Results {
		criteria = append(criteria, r.Criterion)
		switch listed := slices.Contains(red, r.Criterion); {
		case r.Manual, r.undecided() && listed: // a wrong answer gets no points from the grader
		case r.undecided():
			all = append(all, fmt.Sprintf("%q is undecided, but was expected to pass: %s", r.Criterion, r.Review))
		case r.Passed && listed:
			all = append(all, fmt.Sprintf("%q passed, but is listed under red", r.Criterion))
		case !r.Passed && !listed:
			all = append(all, fmt.Sprintf("%q failed, but was expected to pass", r.Criterion))
		}
	}
	for _, name := range red {
		if !slices.Contains(criteria, name) {
			all = append(all, fmt.Sprintf("red lists unknown criterion %q; the criteria are %s", name, strings.Join(criteria, ", ")))
		}
	}
	return all
}
