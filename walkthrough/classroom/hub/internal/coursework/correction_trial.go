package coursework

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/lab"
)

// GradingTimeout limits the grading of one submission.
const GradingTimeout = time.Minute

// trialSize bounds the submissions that a correction is tried on, while the teacher waits.
const trialSize = 8

// tryCorrection returns an error if the checker of a fails on a submission that old grades. Rejecting the work for
// another edition, as a lesson with new steps does, is not a failure.
func (c *Course) tryCorrection(ctx context.Context, a, old *Assignment) error {
	var grades []classdb.Grade
	for _, s := range c.Students() {
		grades = append(grades, classdb.NewGrade(&old.Assignment, s.ID, s.Person(), s.Record(old.ID), "", c.now()))
	}
	if err := c.db.Grades.Complete(grades); err != nil {
		return err
	}
	for _, g := range trialSample(grades) {
		_, file, err := c.db.Submissions.File(g.Counted)
		if err != nil {
			return err
		}
		after, err := a.Grader.GradeEach(ctx, [][]byte{file}, GradingTimeout)
		if err != nil {
			return err
		}
		if failure := (&lab.Class{Handins: after}).Err(); failure == nil {
			continue
		}
		before, err := old.Grader.GradeEach(ctx, [][]byte{file}, GradingTimeout)
		if err != nil {
			return err
		}
		if before[0].Refused == "" {
			return fmt.Errorf("%s was not replaced, because the new version cannot grade the work of %s: %s",
				a.Name, g.Person.Name, screen.Plain(after[0].Refused))
		}
	}
	return nil
}

// trialSample spans the lowest score to the highest, because a query may fail only for missing or finished work.
func trialSample(grades []classdb.Grade) []classdb.Grade {
	grades = slices.DeleteFunc(grades, func(g classdb.Grade) bool {
		return g.Counted.ID == 0 || g.Counted.Graded && g.Counted.Maximum == 0
	})
	if len(grades) <= trialSize {
		return grades
	}
	slices.SortStableFunc(grades, func(a, b classdb.Grade) int { return cmp.Compare(a.Counted.Points, b.Counted.Points) })
	sample := make([]classdb.Grade, trialSize)
	for i := range sample {
		sample[i] = grades[i*(len(grades)-1)/(trialSize-1)]
	}
	return sample
}
