package class

import (
	"context"
	"database/sql"
	"errors"
	"net/http"
	"time"
)

// Once an assignment has closed for a student, the hub stops their container and stores its snapshot as a submission.
// The record says "uncollected" until then, so the next hub finishes what a killed one began.

const (
	snapshotTimeout         = 10 * time.Second // a student may be waiting, and the saved work can still provide one
	deadlineSnapshotTimeout = 30 * time.Second // the machine is busy, and that would take another container

	firstRetry = 10 * time.Second
	lastRetry  = 30 * time.Minute
)

// failure is why a student's work has not been collected yet.
type failure struct {
	reason string
	at     time.Time
	wait   time.Duration // until the next try
}

// collectDue collects each assignment that has closed for the student.
func (h *hub) collectDue(s *student) {
	for _, a := range h.graded() {
		var last failure
		h.locked(func() { last = s.failures[a.ID] })
		if !h.recordOf(s, a.ID).Uncollected || h.phaseFor(s, a.ID) != closed || time.Since(last.at) < last.wait {
			continue
		}
		var next failure
		if err := h.collect(s, a); err != nil && h.ctx.Err() == nil {
			h.log.Printf("collect %s %s from %s: %v", a.Kind, a.Name, h.nameOf(s), err)
			next = failure{err.Error(), time.Now(), min(max(2*last.wait, firstRetry), lastRetry)}
		}
		h.update(s, func() { s.failures[a.ID] = next })
	}
}

func (h *hub) collect(s *student, a *assignment) error {
	h.collecting <- struct{}{}
	defer h.endCollecting()
	s.life.Lock()
	defer s.life.Unlock()
	if h.ctx.Err() != nil || h.phaseFor(s, a.ID) != closed { // it was reopened during the wait
		return h.ctx.Err()
	}
	var unsaved error
	if s.Assignment == a.ID {
		unsaved = h.stop(s, closedAssignment)
	}
	file, err := h.savedSubmission(h.ctx, s, a, "/exercise/snapshot")
	if err == nil && file != nil {
		err = h.store(s.ID, a.ID, file, true)
	}
	if err := errors.Join(unsaved, err); err != nil {
		return err
	}
	return h.changeRecord(s, a.ID, func(r *record) {
		r.Uncollected = false
		r.CollectedAt = h.now()
	})
}

// endCollecting starts the grader unless more students wait to be collected. Their containers use CPU time until they
// stop, so grading in between would delay every score.
func (h *hub) endCollecting() {
	<-h.collecting
	if len(h.collecting) < cap(h.collecting) {
		wake(h.ungraded)
	}
}

// takeSnapshot returns nil if there is nothing to grade, or the container does not deliver in time.
func (h *hub) takeSnapshot(ctx context.Context, r *run, why ending) []byte {
	if r.assignment == playgroundID {
		return nil
	}
	timeout := snapshotTimeout
	if why == closedAssignment {
		timeout = deadlineSnapshotTimeout
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	file, err := r.Call(ctx, http.MethodGet, "/exercise/snapshot", nil, maxSubmissionBytes)
	if err != nil {
		return nil
	}
	return file
}

// setSnapshot deletes the snapshot if file is empty. That must precede any change to the saved work.
func (h *hub) setSnapshot(s *student, assignment int64, file []byte) (err error) {
	if len(file) == 0 {
		_, err = h.db.Exec(`DELETE FROM snapshot WHERE student = ? AND assignment = ?`, s.ID, assignment)
	} else {
		_, err = h.db.Exec(`REPLACE INTO snapshot VALUES (?, ?, ?)`, s.ID, assignment, file)
	}
	return err
}

// savedSubmission returns the saved work as a submission, or nil if there is no work. It needs route only if
// there is no snapshot.
func (h *hub) savedSubmission(ctx context.Context, s *student, a *assignment, route string) (file []byte, err error) {
	err = h.db.Get(&file, `SELECT file FROM snapshot WHERE student = ? AND assignment = ?`, s.ID, a.ID)
	if !errors.Is(err, sql.ErrNoRows) {
		return file, err
	}
	return h.fromSavedWork(ctx, s, a, route, maxSubmissionBytes)
}

// fromSavedWork requests route from a temporary container, which the student cannot reach and which is never saved.
// It returns nil if there is no saved work.
func (h *hub) fromSavedWork(ctx context.Context, s *student, a *assignment, route string, limit int64) ([]byte, error) {
	var saved bool
	err := h.db.Get(&saved, `SELECT count(*) FROM work WHERE student = ? AND assignment = ?`, s.ID, a.ID)
	if err != nil || !saved {
		return nil, err
	}
	c, err := h.launch(s, a)
	if err != nil {
		return nil, err
	}
	defer h.dispose(c)
	ctx, cancel := context.WithTimeout(ctx, operationTimeout)
	defer cancel()
	return c.Call(ctx, http.MethodGet, route, nil, limit)
}
