package manifestgrade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"kuberow/walkthrough/classroom/internal/manifests"
	"kuberow/walkthrough/classroom/submission"
)

// A Task is one student's work, and the places in which to grade it. It reaches the grading process as JSON.
type Task struct {
	Submission manifests.Submission
	Answer     map[string][]byte // for lab test, the files that replace the submission's; it may be empty

	Start string // the database after the lab's setup
	Dir   string // for temporary files
	Keep  string // if set, where to save the graded cluster, in place of reporting results
	Own   bool   // the submission is the user's own folder, whose repository may be read
}

// A Report is the outcome of a [Task].
type Report struct {
	Results  []Result
	Findings []manifests.Finding
	Notes    []string

	Steps      []StepResult // only for a task with an Answer
	OtherPorts []string     // the lab's images for which the manifests declare other ports
	Doubt      error        // a mistake in the lab, if the submission is a right answer
}

// Grade grades one student's manifests. If the files can be applied in several ways, it grades each, and marks the
// criteria whose result changes as undecided. marks.go has the other reasons for a mark.
//
// It must run in a process of its own, which exits if the manifests create more than [MaxPods]. Once the points are
// final, early gets the report that counts if the process exceeds a limit while it completes the feedback.
// With an error, the report still has what was found in the files.
func (t *Task) Grade(ctx context.Context, l *Lab, early func(Report) error) (r Report, err error) {
	set, err := t.read(ctx, l)
	if err != nil {
		return r, err
	}
	r.Findings = summarize(set.Findings)
	if t.Own {
		r.Notes = commitNotes(set.Uncommitted(t.Submission.Source()))
	}
	if set.Empty() && t.Answer == nil {
		return r, errors.New("no manifests found")
	}
	best, trials, err := t.tryPlans(ctx, l, set)
	if err != nil {
		return r, err
	}
	if t.Keep != "" {
		return r, best.save(ctx, t.Keep)
	}
	review, err := best.openReview(ctx, l)
	if err != nil {
		return r, err
	}
	defer review.close()
	if err := review.markUndecided(ctx, set, trials); err != nil {
		return r, err
	}
	best.reportCrashes()
	r.Results = best.results
	r.Findings = summarize(slices.Concat(set.Findings, best.findings))
	r.OtherPorts = best.plan.Contradicted(l.descriptionOf)
	if t.Answer != nil {
		r.Steps = best.steps
	}
	r.Doubt = best.doubt
	if err := early(r.incomplete("the search for them exceeded a limit")); err != nil {
		return r, err
	}
	if err := review.explain(ctx); err != nil {
		r = r.incomplete(excerpt(err.Error()))
	}
	r.Findings = summarize(slices.Concat(set.Findings, best.findings))
	return r, nil
}

func (r Report) incomplete(reason string) Report {
	const note = "the points are final, but there may be more problems than are listed: "
	r.Notes = append(slices.Clip(r.Notes), note+reason)
	return r
}

// commitNotes warns a student that the teacher's clone may get another score.
func commitNotes(uncommitted []string, err error) []string {
	switch {
	case err != nil:
		return []string{"could not check that these files are committed: " + excerpt(err.Error())}
	case uncommitted == nil:
		return nil
	}
	return []string{"your last commit may get another score, because these files differ from it: " +
		strings.Join(uncommitted, ", ")}
}

func (t *Task) read(ctx context.Context, l *Lab) (*manifests.Set, error) {
	if err := os.MkdirAll(t.Dir, 0o700); err != nil {
		return nil, fmt.Errorf(submission.CheckerFailed+"%w", err)
	}
	if t.Answer != nil {
		return manifests.Parse(manifests.Files{Content: t.Answer}, l.Parsing)
	}
	files, err := t.Submission.Read(ctx, t.Dir)
	if err != nil {
		return nil, err
	}
	return manifests.Parse(files, l.Parsing)
}

// tryPlans tries the combinations of conflicting definitions. The best has the most points. Hidden criteria decide only
// between those that have the same visible results.
func (t *Task) tryPlans(
	ctx context.Context, l *Lab, set *manifests.Set,
) (best *planTrial, trials []*planTrial, err error) {
	plans, _ := set.Plans()
	first, err := t.try(ctx, l, set, plans[0])
	if err != nil {
		return nil, nil, err
	}
	// The first trial has checked every definition, and applied those that the first of the remaining plans prefers.
	for _, r := range first.rejections {
		set.Reject(r)
	}
	plans, complete := set.Plans()
	trials = []*planTrial{first}
	first.plan = plans[0]
	for _, plan := range plans[1:] {
		next, err := t.try(ctx, l, set, plan)
		if err != nil {
			return nil, nil, err
		}
		trials = append(trials, next)
	}
	best = slices.MaxFunc(trials, func(a, b *planTrial) int {
		if a.agreesVisibly(b, l) {
			return cmp.Compare(a.score(), b.score())
		}
		return cmp.Compare(a.visibleScore(l), b.visibleScore(l))
	})
	for _, other := range trials {
		best.mark("the result differs with the definition of "+best.plan.Difference(other.plan)+
			"; decide which definition counts", other.disagrees)
	}
	if !complete {
		best.mark("there are too many conflicting definitions to try every combination; decide which count", isFailed)
	}
	return best, trials, nil
}

// try applies a plan to a new cluster, and grades the result.
func (t *Task) try(ctx context.Context, l *Lab, set *manifests.Set, plan manifests.Plan) (*planTrial, error) {
	dir, err := os.MkdirTemp(t.Dir, "")
	next := &planTrial{
		plan: plan, dir: dir, start: t.Start, student: t.Submission.Student, unparsed: set.Unparsed,
		guesses: newGuessLog(),
	}
	if err == nil {
		err = next.playAll(ctx, l)
	}
	if err != nil {
		return nil, fmt.Errorf(submission.CheckerFailed+"%w", err)
	}
	// A teacher opens a cluster to develop the query, so that must work even if the query does not.
	if err := next.grade(ctx, l); err != nil && t.Keep == "" {
		return nil, err
	}
	return next, next.requireLastingReadiness(ctx, l)
}

func isFailed(r Result) bool { return !r.Passed }

func isPassed(r Result) bool { return r.Passed }

func isPlainFailure(r Result) bool { return !r.Passed && r.Review == "" }

func (t *planTrial) score() float64 { return scoreOf(t.results) }

func (t *planTrial) visibleScore(l *Lab) float64 { return scoreOf(t.visibleResults(l)) }

func (t *planTrial) agreesVisibly(other *planTrial, l *Lab) bool {
	return t.visibleScore(l) == other.visibleScore(l) && !slices.ContainsFunc(t.visibleResults(l), other.disagrees)
}

func (t *planTrial) visibleResults(l *Lab) []Result {
	return slices.DeleteFunc(slices.Clone(t.results), func(r Result) bool {
		c := l.criterionOf(r)
		return c != nil && c.Hidden
	})
}

// disagrees reports whether the trial has another result for a criterion.
func (t *planTrial) disagrees(r Result) bool {
	return !slices.ContainsFunc(t.results, func(own Result) bool {
		return own.Criterion == r.Criterion && own.Passed == r.Passed
	})
}

// mark keeps a criterion's first reason, which is the most specific.
func (t *planTrial) mark(reason string, applies func(Result) bool) {
	for i, r := range t.results {
		if r.Review == "" && applies(r) {
			t.results[i].Review = excerpt(reason)
		}
	}
}

// save writes a copy of the cluster that is safe to serve.
func (t *planTrial) save(ctx context.Context, to string) error {
	if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
		return err
	}
	if err := submission.CopyHistory(ctx, databaseIn(t.dir), to); err != nil {
		return err
	}
	db, err := openWithSteps(ctx, to, t.steps)
	if err != nil {
		return err
	}
	return db.Close()
}

// maxFindings bounds each type, since the results of a whole class stay in memory.
const maxFindings = 40

// summarize sorts findings, drops repeated ones, and folds the skipped files into one.
func summarize(findings []manifests.Finding) (kept []manifests.Finding) {
	for _, kind := range manifests.Types {
		some := slices.DeleteFunc(slices.Clone(findings), func(f manifests.Finding) bool { return f.Type != kind })
		slices.SortFunc(some, func(a, b manifests.Finding) int { return cmp.Compare(a.String(), b.String()) })
		some = slices.Compact(some)
		if kind == manifests.Skipped && len(some) > 1 {
			some = []manifests.Finding{manifests.FoldSkipped(some)}
		}
		if extra := len(some) - maxFindings; extra > 0 {
			more := manifests.Finding{Type: kind, Subject: fmt.Sprint(extra, " more"), Message: "not listed"}
			some = append(some[:maxFindings], more)
		}
		kept = append(kept, some...)
	}
	return kept
}
