package lab

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"kuberow/walkthrough/classroom/internal/manifests"
	"kuberow/walkthrough/classroom/submission"
)

// Grading a class: a process for each hand-in (judge.go), as many at a time as there are cores. Whatever one can do to us, the next is graded.

// Class is what came out for all.
type Class struct {
	Lab     string     `json:"lab"`
	Handins []Handin   `json:"handins"`
	Copies  [][]string `json:"copies,omitempty"` // students who handed in the same cluster

	Skipped []Skipped `json:"skipped,omitempty"`

	doubtedImages []string
	hidden        []string // the criteria that the student must not see until grades are published
	onlyChecked   []Result // of the student's check, under titles that the grade lacks
	check         Handin   // what check.sql returns for one submission
	feedbackErr   error    // why Hide had to omit every row
}

func (l *Lab) gradeClass(ctx context.Context, path string, g Grading) (*Class, error) {
	if l.Manifests {
		return l.gradeManifests(ctx, path, g)
	}
	dir, err := os.MkdirTemp("", "kuberow-lab-")
	if err != nil {
		return nil, fmt.Errorf("create a temporary directory: %w", err)
	}
	defer os.RemoveAll(dir)
	uploads, skipped, err := collect(ctx, path, dir)
	if err != nil {
		return nil, err
	}
	uploads, earlier := latestAttempts(uploads)
	var expected Class // the name in a submission may turn out to be another
	for _, u := range uploads {
		expected.Handins = append(expected.Handins, Handin{Student: studentOf(u.source), File: u.source, digest: u.digest})
	}
	if err := cmp.Or(g.Decisions.checkDays(new(Class), g.LatePenalty), l.checkDecisions(&expected, g.Decisions)); err != nil {
		return nil, err
	}
	verdicts, err := l.gradeAll(ctx, dir, uploads, g)
	if err != nil {
		return nil, err
	}
	class := &Class{Lab: l.Name, Skipped: append(skipped, earlier...)}
	class.addLatest(verdicts)
	class.agree()
	class.findCopies()
	class.annotate(true)
	return class, l.learnPublicRows(class, g, func(file string) ([]verdict, error) {
		scratch, err := os.MkdirTemp(dir, "check-")
		if err != nil {
			return nil, err
		}
		i := slices.IndexFunc(uploads, func(u upload) bool { return u.source == file })
		return l.checker().gradeAll(ctx, scratch, uploads[i:i+1], Grading{Timeout: g.Timeout, Cache: g.Cache})
	})
}

// gradeFile grades one submission, and fails if that gives no results.
func (l *Lab) gradeFile(ctx context.Context, path string) ([]Result, error) {
	class, err := l.Grade(ctx, path, time.Minute)
	if err != nil {
		return nil, err
	}
	if reason := class.Handins[0].Refused; reason != "" {
		return nil, errors.New(plain(reason, 0))
	}
	return class.Handins[0].Results, nil
}

// Err returns an error if the checker failed or exceeded a limit. An invalid submission is not an error.
func (c *Class) Err() error {
	var reasons []string
	for _, h := range c.Handins {
		for _, prefix := range []string{submission.CheckerFailed, timedOut, outOfMemory} {
			if strings.HasPrefix(h.Refused, prefix) {
				reasons = append(reasons, h.Refused)
			}
		}
	}
	if reasons == nil {
		return c.feedbackErr
	}
	return fmt.Errorf("could not grade %s: %s", plural(float64(len(reasons)), "submission"), plain(reasons[0], 0))
}

// gradeAll keeps its temporary files in dir.
func (l *Lab) gradeAll(ctx context.Context, dir string, uploads []upload, g Grading) ([]verdict, error) {
	if err := l.requireGrader(); err != nil && l.rubric == nil {
		return nil, err
	}
	empty := filepath.Join(dir, "empty.db")
	if err := makeEmpty(ctx, empty); err != nil {
		return nil, err
	}
	results := g.Cache.forLab(l, g.Timeout, manifests.Helm{})
	return judgeAll(ctx, len(uploads), g.Progress, func(i int) verdict {
		u, scratch := uploads[i], filepath.Join(dir, fmt.Sprint(i, ".db"))
		defer os.Remove(scratch) // a class may fill a disk
		v := results.get(u.digest, func() verdict {
			return judged(ctx, g.Timeout, &task{
				Lab: l.Name, Files: l.files, Checking: l.checking, Rubric: l.rubric,
				Handin: u.path, Scratch: scratch, Empty: empty,
			})
		})
		h := &v.Handin
		h.Student, h.File, h.Uploader = cmp.Or(h.Student, u.uploader.Name, studentOf(u.source)), u.source, u.uploader
		h.digest = u.digest
		return v
	})
}

// judgeAll collects n verdicts on all cores, and reports its progress.
func judgeAll(ctx context.Context, n int, progress func(done, all int), judge func(i int) verdict) ([]verdict, error) {
	verdicts := make([]verdict, n)
	var mu sync.Mutex // guards done
	done := 0
	abreast(n, func(i int) {
		verdicts[i] = judge(i)
		mu.Lock()
		defer mu.Unlock()
		if done++; ctx.Err() == nil && progress != nil {
			progress(done, n)
		}
	})
	return verdicts, ctx.Err()
}

// abreast does n things, as many at a time as there are cores.
func abreast(n int, do func(i int)) {
	turns := make(chan struct{}, runtime.GOMAXPROCS(0))
	var work sync.WaitGroup
	for i := range n {
		work.Go(func() {
			turns <- struct{}{}
			defer func() { <-turns }()
			do(i)
		})
	}
	work.Wait()
}

// JudgeCommand is how this program is told to call Judge.
var JudgeCommand = []string{"lab", "judge"}

// agree keeps the table one. What is asked may depend on a history, and so on whoever made one up: what most were asked counts, or else the longer list.
func (c *Class) agree() {
	asked := func(h *Handin) string {
		var b strings.Builder
		for _, r := range h.Results {
			fmt.Fprintln(&b, r.worth(), r.Criterion)
		}
		return b.String()
	}
	times, most := map[string]int{}, ""
	for i := range c.Handins {
		if a := asked(&c.Handins[i]); a != "" {
			if times[a]++; times[a] > times[most] || times[a] == times[most] && len(a) > len(most) {
				most = a
			}
		}
	}
	for i := range c.Handins {
		if h := &c.Handins[i]; h.Refused == "" && asked(h) != most {
			h.Results, h.Points, h.Refused = nil, 0, submission.CheckerFailed+"grade.sql returned different criteria, or a different order, than for the other submissions"
		}
	}
}
