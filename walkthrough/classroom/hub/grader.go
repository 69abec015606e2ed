package hub

import (
	"fmt"
	"slices"
	"time"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/lab"
)

const (
	gradingTimeout = time.Minute
	gradingBatch   = 16 // submissions that share the grader's setup and one commit
)

// runGrader grades submissions as they arrive, until the hub shuts down.
func (h *hub) runGrader() {
	for h.ctx.Err() == nil {
		if err := h.gradePending(); err != nil && h.ctx.Err() == nil {
			h.log.Printf("grade the submissions: %v", err)
			time.AfterFunc(time.Minute, func() { wake(h.ungraded) })
		}
		select {
		case <-h.ungraded:
		case <-h.ctx.Done():
		}
	}
}

// gradePending starts with the newest, so that a waiting student does not queue behind a corrected assignment.
func (h *hub) gradePending() error {
	for {
		if err := h.finishCorrections(); err != nil {
			return err
		}
		pending, err := h.db.Submissions.Pending()
		if err != nil || len(pending) == 0 {
			return err
		}
		batch := nextBatch(pending)
		if err := h.gradeBatch(h.assignment(batch[0].Assignment), batch); err != nil {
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

func (h *hub) gradeBatch(a *assignment, batch []classdb.Submission) (err error) {
	names := make([]string, len(batch))
	files := make([][]byte, len(batch))
	for i, one := range batch {
		if names[i], files[i], err = h.db.Submissions.File(one); err != nil {
			return err
		}
	}
	results, err := a.grader.GradeEach(h.ctx, files, gradingTimeout)
	if err != nil {
		return err
	}
	h.recording.Lock()
	defer h.recording.Unlock()
	if h.assignment(a.ID).grader != a.grader { // it was corrected meanwhile, and the batch stays pending
		return nil
	}
	stored := make([]classdb.Result, len(batch))
	for i, one := range batch {
		a.review(&results[i], names[i], one.AfterSolution)
		if stored[i], err = storable(results[i]); err != nil {
			return err
		}
	}
	err = h.db.Submissions.SetResults(batch, stored)
	for _, one := range batch {
		if s := h.student(one.Student); s != nil {
			h.locked(s.notify)
		}
	}
	return err
}

// review corrects a result with what only the hub knows: who sent it, and what happened in earlier attempts.
func (a *assignment) review(result *lab.Handin, name string, afterSolution bool) {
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
	unaided := a.exercise.Traits().Unaided
	for i := range result.Results {
		r := &result.Results[i]
		if unaided != "" && r.Passed && (r.Criterion == unaided || r.Points > 0) {
			r.Passed = false
			r.Seen = "the solution was viewed in an earlier attempt"
		}
	}
}

// retry repeats a failed collection, and the grading of submissions that got no score, such as after a timeout.
func (h *hub) retry(s *student, a *assignment) error {
	defer wake(h.ungraded)
	h.locked(func() { delete(s.failures, a.ID) })
	return h.db.Submissions.Retry(s.pair(a.ID))
}

// finishCorrections reports those whose submissions have all been graded again.
func (h *hub) finishCorrections() error {
	finished, err := h.db.Assignments.FinishCorrections()
	for _, c := range finished {
		scores := fmt.Sprint(*c.Changed, " scores")
		if *c.Changed == 1 {
			scores = "1 score"
		}
		h.log.Printf("replacing %s changed %s", h.assignment(c.Assignment).Name, scores)
	}
	return err
}
