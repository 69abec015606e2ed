package hub

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/jmoiron/sqlx"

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
		pending, err := h.submissions(`result IS NULL OR typeof(marks) = 'null'`)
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
func nextBatch(pending []submissionRow) (batch []submissionRow) {
	byPair := map[pair][]submissionRow{}
	for _, one := range pending {
		byPair[one.pair] = append(byPair[one.pair], one)
	}
	newest := pending[len(pending)-1]
	for _, one := range slices.Backward(pending) {
		if one.Assignment == newest.Assignment && len(batch) < gradingBatch {
			batch = append(batch, byPair[one.pair]...)
			delete(byPair, one.pair)
		}
	}
	return batch
}

func (h *hub) gradeBatch(a *assignment, batch []submissionRow) (err error) {
	names := make([]string, len(batch))
	files := make([][]byte, len(batch))
	for i, one := range batch {
		if names[i], files[i], err = h.file(one); err != nil {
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
	for i, one := range batch {
		a.review(&results[i], names[i], one.AfterSolution)
	}
	err = transact(h.db, func(tx *sqlx.Tx) error { return h.storeResults(tx, batch, results) })
	for _, one := range batch {
		if s := h.student(one.Student); s != nil {
			h.locked(s.notify)
		}
	}
	return err
}

// storeResults records one change of the score for neighbors in the batch that have the same student and cause.
func (h *hub) storeResults(tx *sqlx.Tx, batch []submissionRow, results []lab.Handin) error {
	for next := 0; next < len(batch); {
		first := batch[next]
		write := func() error {
			for ; next < len(batch) && batch[next].pair == first.pair && batch[next].Cause == first.Cause; next++ {
				if err := storeResult(tx, batch[next].ID, results[next]); err != nil {
					return err
				}
			}
			return nil
		}
		if err := h.changeScore(tx, first.Cause, "", write, first.pair); err != nil {
			return err
		}
	}
	return nil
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

// storeResult keeps an existing score: a submission from version 1 is read again only for its marks.
func storeResult(tx *sqlx.Tx, id int64, result lab.Handin) error {
	marks, _ := json.Marshal(result.Marks) // integers can always be encoded
	if _, err := tx.Exec(`UPDATE submission_detail SET marks = ? WHERE id = ?`, string(marks), id); err != nil {
		return err
	}
	result.Marks = nil
	maximum := 0.0
	note := result.Refused
	for _, r := range result.Results {
		maximum += float64(r.Points) + r.Fraction
		if !r.Passed && note == "" {
			note = r.Criterion
		}
	}
	text, err := json.Marshal(result)
	if err == nil {
		_, err = tx.Exec(`UPDATE submission SET result = ?, points = ?, maximum = round(?, 4), note = ?
			WHERE id = ? AND result IS NULL`, string(text), result.Score(), maximum, note, id)
	}
	return err
}

// retry repeats a failed collection, and the grading of submissions that got no score, such as after a timeout.
func (h *hub) retry(s *student, a *assignment) error {
	defer wake(h.ungraded)
	h.locked(func() { delete(s.failures, a.ID) })
	_, err := h.db.Exec(`UPDATE submission SET result = NULL, note = NULL
		WHERE student = ? AND assignment = ? AND maximum = 0`, s.ID, a.ID)
	return err
}
