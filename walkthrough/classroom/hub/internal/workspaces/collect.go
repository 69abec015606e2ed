package workspaces

import (
	"errors"
	"fmt"
	"slices"

	"kuberow/walkthrough/classroom/hub/internal/backoff"
	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/coursework"
)

// Once an assignment has closed for a student, the hub stops their container and stores its snapshots as submissions.
// The record says "uncollected" until then, so the next hub finishes what a killed one began.

// CollectDue collects each assignment that has closed for the student.
func (w *Workspace) CollectDue() {
	for _, a := range w.course.Graded() {
		last := w.Failure(a.ID)
		if !w.student.Record(a.ID).Uncollected || w.student.Phase(a.ID) != classdb.Closed || !last.IsDue() {
			continue
		}
		var next backoff.Failure
		if err := w.collect(a); err != nil && w.host.ctx.Err() == nil {
			w.log.Printf("collect %s %s from %s: %v", a.Kind, a.Name, w.student.Name(), err)
			next = last.Next(err)
		}
		w.update(func() { w.failures[a.ID] = next })
	}
}

func (w *Workspace) collect(a *coursework.Assignment) error {
	w.host.collecting <- struct{}{}
	defer w.host.endCollecting()
	w.life.Lock()
	defer w.life.Unlock()
	if w.host.ctx.Err() != nil || w.student.Phase(a.ID) != classdb.Closed { // it was reopened during the wait
		return w.host.ctx.Err()
	}
	return w.collectWork(a)
}

// collectWork needs w.life.
func (w *Workspace) collectWork(a *coursework.Assignment) error {
	var unsaved error
	if w.state.Assignment == a.ID {
		unsaved = w.stop(ClosedAssignment)
	}
	// A container that could not be saved keeps running, so the next try sees what its timers did.
	files, missing := w.savedSnapshots(a, unsaved == nil)
	files = slices.DeleteFunc(files, func(file []byte) bool { return len(file) == 0 })
	// They are added together, so that the worse one is never the score.
	err := w.db.Submissions.Add(w.student.Pair(a.ID), true, files...)
	if err := errors.Join(unsaved, missing, err); err != nil {
		return err
	}
	return w.student.MarkCollected(a.ID)
}

// endCollecting starts the grader unless more students wait to be collected. Their containers use CPU time until they
// stop, so grading in between would delay every score.
func (h *Host) endCollecting() {
	<-h.collecting
	if len(h.collecting) < cap(h.collecting) {
		h.config.WakeGrader()
	}
}

// Failure returns why the work for an assignment has not been collected yet.
func (w *Workspace) Failure(id int64) (last backoff.Failure) {
	w.locked(func() { last = w.failures[id] })
	return last
}

// RetryCollecting ends the wait after a failure.
func (w *Workspace) RetryCollecting(id int64) {
	w.locked(func() { delete(w.failures, id) })
}

// GrantAttempt lets the student start an exam again, with a new cluster and the full time. The interrupted attempt is
// collected first, and stays among the submissions, so the grant itself lowers no score.
func (w *Workspace) GrantAttempt(a *coursework.Assignment, until int64) error {
	w.life.Lock()
	defer w.life.Unlock()
	if err := w.student.CheckNewAttempt(a, until); err != nil {
		return err
	}
	if w.student.Record(a.ID).Uncollected {
		defer w.host.config.WakeGrader()
		if err := w.collectWork(a); err != nil {
			return fmt.Errorf("collect the interrupted attempt: %w", err)
		}
	}
	return w.student.RecordNewAttempt(a, until)
}
