// Package grading turns stored submissions into results, and finds what each assignment is worth.
package grading

import (
	"context"
	"fmt"
	"log"
	"slices"
	"time"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/coursework"
	"kuberow/walkthrough/classroom/lab"
)

const gradingBatch = 16 // submissions that share the grader's setup and one commit

// Grader grades the submissions that have no result. The database is its queue, so a restart loses none.
type Grader struct {
	db       *classdb.DB
	course   *coursework.Course
	log      *log.Logger
	ungraded chan struct{}
}

// NewGrader returns a grader that is not running yet.
func NewGrader(db *classdb.DB, course *coursework.Course, logger *log.Logger) *Grader {
	return &Grader{db: db, course: course, log: logger, ungraded: make(chan struct{}, 1)}
}

// Wake makes Run look for ungraded submissions. It never blocks.
func (g *Grader) Wake() {
	select {
	case g.ungraded <- struct{}{}:
	default:
	}
}

// Run grades submissions as they arrive, until ctx ends.
func (g *Grader) Run(ctx context.Context) {
	for ctx.Err() == nil {
		if err := g.GradePending(ctx); err != nil && ctx.Err() == nil {
			g.log.Printf("grade the submissions: %v", err)
			time.AfterFunc(time.Minute, g.Wake)
		}
		select {
		case <-g.ungraded:
		case <-ctx.Done():
		}
	}
}

// GradePending starts with the newest, so that a waiting student does not queue behind a corrected assignment.
func (g *Grader) GradePending(ctx context.Context) error {
	for {
		if err := g.finishCorrections(); err != nil {
			return err
		}
		pending, err := g.db.Submissions.Pending()
		if err != nil || len(pending) == 0 {
			return err
		}
		batch := nextBatch(pending)
		if err := g.gradeBatch(ctx, g.course.Get(batch[0].Assignment), batch); err != nil {
			return err
		}
	}
}

// nextBatch returns submissions of one assignment, ordered by student and then by age. It never divides a student's,
// so that no score comes from two versions of the assignment.
func nextBatch(pending []classdb.Submission) (batch []classdb.Submission) {
	byPair := map[classdb.Pair][]classdb.Submission{}
	for _, one := range pending {
		byPair[one.Pair] = append(byPair[one.Pair], one)
	}
	newest := pending[len(pending)-1]
	for _, one := range slices.Backward(pending) {
		if one.Assignment == newest.Assignment && len(batch) < gradingBatch {
			batch = append(batch, byPair[one.Pair]...)
			delete(byPair, one.Pair)
		}
	}
	return batch
}

func (g *Grader) gradeBatch(ctx context.Context, a *coursework.Assignment, batch []classdb.Submission) (err error) {
	names := make([]string, len(batch))
	files := make([][]byte, len(batch))
	for i, one := range batch {
		if names[i], files[i], err = g.db.Submissions.File(one); err != nil {
			return err
		}
	}
	results, err := a.Grader.GradeEach(ctx, files, coursework.GradingTimeout)
	if err != nil {
		return err
	}
	stored := make([]classdb.Result, len(batch))
	for i, one := range batch {
		review(a, &results[i], names[i], one.AfterSolution)
		if stored[i], err = Storable(results[i]); err != nil {
			return err
		}
	}
	// If the assignment was corrected meanwhile, the batch stays pending.
	err = g.course.WhileCurrent(a, func() error { return g.db.Submissions.SetResults(batch, stored) })
	for _, s := range g.course.Students() {
		if slices.ContainsFunc(batch, func(one classdb.Submission) bool { return one.Student == s.ID }) {
			s.Notify()
		}
	}
	return err
}

// review corrects a result with what only the hub knows: who sent it, and what happened in earlier attempts.
func review(a *coursework.Assignment, result *lab.Handin, name string, afterSolution bool) {
	if result.Results != nil && result.Student != name {
		*result = lab.Handin{Marks: result.Marks, Refused: fmt.Sprintf("it is the work of %q", result.Student)}
	}
	result.Student = name
	if !afterSolution {
		return
	}
	if note := "viewed the solution"; !slices.Contains(result.Notes, note) {
		result.Notes = append(result.Notes, note)
	}
	unaided := a.Exercise.Traits().Unaided
	for i := range result.Results {
		r := &result.Results[i]
		if unaided != "" && r.Passed && (r.Criterion == unaided || r.Points > 0) {
			r.Passed = false
			r.Seen = "the solution was viewed in an earlier attempt"
		}
	}
}

// finishCorrections reports those whose submissions have all been graded again.
func (g *Grader) finishCorrections() error {
	finished, err := g.db.Assignments.FinishCorrections()
	for _, c := range finished {
		scores := fmt.Sprint(*c.Changed, " scores")
		if *c.Changed == 1 {
			scores = "1 score"
		}
		g.log.Printf("replacing %s changed %s", g.course.Get(c.Assignment).Name, scores)
	}
	return err
}
