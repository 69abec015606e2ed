package hub

import (
	"errors"
	"slices"
	"time"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
)

// Once an assignment has closed for a student, the hub stops their container and stores its snapshots as submissions.
// The record says "uncollected" until then, so the next hub finishes what a killed one began.

const (
	firstRetry = 10 * time.Second
	lastRetry  = 30 * time.Minute
)

// failure is why a student's work has not been collected yet, or a maximum is unknown.
type failure struct {
	reason string
	at     time.Time
	wait   time.Duration // until the next try
}

func (f failure) next(err error) failure {
	return failure{err.Error(), time.Now(), min(max(2*f.wait, firstRetry), lastRetry)}
}

// collectDue collects each assignment that has closed for the student.
func (h *hub) collectDue(s *student) {
	for _, a := range h.graded() {
		var last failure
		h.locked(func() { last = s.failures[a.ID] })
		if !h.recordOf(s, a.ID).Uncollected || h.phaseFor(s, a.ID) != classdb.Closed || time.Since(last.at) < last.wait {
			continue
		}
		var next failure
		if err := h.collect(s, a); err != nil && h.ctx.Err() == nil {
			h.log.Printf("collect %s %s from %s: %v", a.Kind, a.Name, h.nameOf(s), err)
			next = last.next(err)
		}
		h.update(s, func() { s.failures[a.ID] = next })
	}
}

func (h *hub) collect(s *student, a *assignment) error {
	h.collecting <- struct{}{}
	defer h.endCollecting()
	s.life.Lock()
	defer s.life.Unlock()
	if h.ctx.Err() != nil || h.phaseFor(s, a.ID) != classdb.Closed { // it was reopened during the wait
		return h.ctx.Err()
	}
	return h.collectWork(s, a)
}

// collectWork needs s.life.
func (h *hub) collectWork(s *student, a *assignment) error {
	var unsaved error
	if s.Assignment == a.ID {
		unsaved = h.stop(s, closedAssignment)
	}
	// A container that could not be saved keeps running, so the next try sees what its timers did.
	files, missing := h.savedSnapshots(s, a, unsaved == nil)
	files = slices.DeleteFunc(files, func(file []byte) bool { return len(file) == 0 })
	err := h.db.Submissions.Add(s.pair(a.ID), true, files...) // together, so that the worse one is never the score
	if err := errors.Join(unsaved, missing, err); err != nil {
		return err
	}
	return h.changeRecord(s, a.ID, func(r *classdb.Record) {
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
