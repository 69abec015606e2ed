package workspaces

import (
	"crypto/rand"
	"errors"
	"time"

	"kuberow/walkthrough/classroom/hub/workspace"
)

// seize locks w.life even if the container does not respond. A save that hangs, now or before release, is interrupted.
func (w *Workspace) seize() (release func()) {
	r := w.State().Run
	interrupt := time.AfterFunc(15*time.Second, func() {
		if r != nil {
			r.Close()
		}
	})
	w.life.Lock()
	return func() {
		interrupt.Stop()
		w.life.Unlock()
	}
}

// Restart replaces a container that may no longer respond. With erase, it also deletes the work.
// shown is the assignment that the student's page shows, or 0.
func (w *Workspace) Restart(erase bool, shown int64) error {
	defer w.seize()()
	notOpen := w.checkOpen(w.state.Assignment)
	inExam := w.course.Get(w.state.Assignment).Exam
	switch {
	case erase && shown != 0 && shown != w.state.Assignment:
		return ErrOtherAssignment
	case erase && notOpen != nil:
		return notOpen
	case erase && inExam:
		return errors.New("an exam cannot be started over")
	case erase:
		return w.startOver()
	case notOpen == nil && inExam:
		// Returning to the last save would undo part of an exam's history.
		if err := w.saveAttached(); err != nil {
			return err
		}
		return w.discard(Interrupted)
	}
	return w.saveOrAbandon(Interrupted)
}

// startOver needs w.life.
func (w *Workspace) startOver() error {
	if err := w.recordAids(w.state.Assignment, workspace.Aid{ID: rand.Text(), Kind: workspace.Restart}); err != nil {
		return err
	}
	p := w.student.Pair(w.state.Assignment)
	if err := errors.Join(w.discard(Interrupted), w.db.Work.SetSnapshot(p, nil)); err != nil {
		return err
	}
	err := w.db.Work.Delete(p)
	return errors.Join(err, w.setAssignment(w.state.Assignment))
}
