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

	Start string         // the database after the lab's setup
	Dir   string         // for temporary files
	Keep  string         // if set, where to save the graded cluster, in place of reporting results
	Part  string         // the one to keep; empty for the first
	Helm  manifests.Helm // if the lab has a chart
	Own   bool           // the submission is the user's own folder, whose repository may be read

	files manifests.Files
}

// A Report is the outcome of a [Task].
type Report struct {
	Results  []Result
	Findings []manifests.Finding
	Notes    []string

	Steps      []StepResult // only for a task with an Answer
	OtherPorts []string     // the lab's images for which the manifests declare other ports
	Incomplete bool         // the feedback may lack some problems
	Doubt      error        // a mistake in the lab, if the submission is a right answer
}

// Grade grades one student's manifests. If the files can be applied in several ways, it grades each, and marks the
// criteria whose result changes as undecided. marks.go has the other reasons for a mark.
//
// It must run in a process of its own, which exits if the manifests create more than [MaxPods]. Once the points are
// final, early gets the report that counts if the process exceeds a limit while it completes the feedback.
// With an error, the report still has what was found in the files.
func (t *Task) Grade(ctx context.Context, l *Lab, early func(Report) error) (r Report, err error) {
	parts, err := t.read(ctx, l)
	if err != nil {
		return r, err
	}
	r.Findings = findingsOf(parts)
	if t.Own {
		r.Notes = commitNotes(parts, t.Submission.Source())
	}
	if t.Answer == nil && !slices.ContainsFunc(parts, func(p *gradedPart) bool { return !p.set.Empty() }) {
		return r, errors.New("no manifests found")
	}
	var reviews []*review
	for _, p := range parts {
		if len(p.lab.Criteria) == 0 && p.name != "" && t.Keep == "" { // as in a check, if all of them are hidden
			p.best = new(planTrial)
			continue
		}
		var trials []*planTrial
		if p.best, trials, err = t.tryPlans(ctx, p.lab, p.set); err != nil {
			return r, err
		}
		if t.Keep != "" {
			return r, p.best.save(ctx, t.Keep)
		}
		review, err := p.best.openReview(ctx, p.lab)
		if err != nil {
			return r, err
		}
		defer review.close()
		if err := review.markUndecided(ctx, p.set, trials); err != nil {
			return r, err
		}
		reviews = append(reviews, review)
		p.best.reportCrashes()
		r.OtherPorts = append(r.OtherPorts, p.best.plan.Contradicted(l.descriptionOf)...)
		if t.Answer != nil {
			r.Steps = append(r.Steps, p.best.steps...)
		}
		r.Doubt = cmp.Or(r.Doubt, p.best.doubt)
	}
	r.OtherPorts = slices.Compact(slices.Sorted(slices.Values(r.OtherPorts)))
	r.Results = resultsOf(l, parts)
	r.Findings = findingsOf(parts)
	if err := early(r.incomplete("the search for them exceeded a limit")); err != nil {
		return r, err
	}
	for _, review := range reviews {
		if err := review.explain(ctx); err != nil && !r.Incomplete {
			r = r.incomplete(excerpt(err.Error()))
		}
	}
	r.Findings = findingsOf(parts)
	return r, nil
}

func (r Report) incomplete(reason string) Report {
	const note = "the points are final, but there may be more problems than are listed: "
	r.Notes = append(slices.Clip(r.Notes), note+reason)
	r.Incomplete = true
	return r
}

// commitNotes warns a student that the teacher's clone may get another score.
func commitNotes(parts []*gradedPart, dir string) []string {
	var all []string
	for _, p := range parts {
		uncommitted, err := p.set.Uncommitted(dir)
		if err != nil {
			return []string{"could not check that these files are committed: " + excerpt(err.Error())}
		}
		all = append(all, uncommitted...)
	}
	if all == nil {
		return nil
	}
	return []string{"your last commit may get another score, because these files differ from it: " +
		strings.Join(slices.Compact(slices.Sorted(slices.Values(all))), ", ")}
}

// read finds the objects of each part.
func (t *Task) read(ctx context.Context, l *Lab) (parts []*gradedPart, err error) {
	if err := os.MkdirAll(t.Dir, 0o700); err != nil {
		return nil, fmt.Errorf(submission.CheckerFailed+"%w", err)
	}
	t.files = manifests.Files{Content: t.Answer}
	if t.Answer == nil {
		if t.files, err = t.Submission.Read(ctx, t.Dir); err != nil {
			return nil, err
		}
	}
	if parts, err = t.split(l); err != nil {
		return nil, err
	}
	for _, p := range parts {
		if p.set, err = manifests.Parse(t.files, p.lab.Parsing); err != nil {
			return nil, err
		}
		if err := p.set.Render(ctx, t.Helm, l.Release, t.Dir); err != nil {
			return nil, err
		}
	}
	return parts, nil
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
		best.mark(doubt{reason: "the result differs with the definition of " + best.plan.Difference(other.plan) +
			"; decide which definition counts"}, other.disagrees)
	}
	if !complete {
		const reason = "there are too many conflicting definitions to try every combination; decide which count"
		best.mark(doubt{reason: reason}, isFailed)
	}
	return best, trials, nil
}

// try applies a plan to a new cluster, and grades the result.
func (t *Task) try(ctx context.Context, l *Lab, set *manifests.Set, plan manifests.Plan) (*planTrial, error) {
	dir, err := os.MkdirTemp(t.Dir, "")
	next := &planTrial{
		plan: plan, dir: dir, start: t.Start, student: t.Submission.Student, unparsed: set.Unparsed,
		guesses: newGuessLog(), files: t.files,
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
		return own.Criterion == r.Criterion && own.Passed == r.Passed && own.Review == r.Review
	})
}

// mark keeps a criterion's first reason, which is the most specific.
func (t *planTrial) mark(d doubt, applies func(Result) bool) {
	for i, r := range t.results {
		if r.Review == "" && applies(r) {
			t.results[i].Review = excerpt(d.reason)
			t.results[i].Remedy = d.remedy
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
