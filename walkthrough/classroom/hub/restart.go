package hub

import (
	"crypto/rand"
	"errors"
	"time"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/workspace"
)

// seize locks s.life even if the container does not respond. A save that hangs, now or before release, is interrupted.
func (h *hub) seize(s *student) (release func()) {
	var r *run
	h.locked(func() { r = s.run })
	interrupt := time.AfterFunc(15*time.Second, func() {
		if r != nil {
			r.Close()
		}
	})
	s.life.Lock()
	return func() {
		interrupt.Stop()
		s.life.Unlock()
	}
}

// restart replaces a container that may no longer respond. With erase, it also deletes the work.
// shown is the assignment that the student's page shows, or 0.
func (h *hub) restart(s *student, erase bool, shown int64) error {
	defer h.seize(s)()
	open := h.phaseFor(s, s.Assignment) == classdb.Opened
	switch {
	case erase && shown != 0 && shown != s.Assignment:
		return errOtherAssignment
	case erase && !open:
		return errClosed
	case erase && h.inExam(s):
		return errors.New("an exam cannot be started over")
	case erase:
		return h.startOver(s)
	case open && h.inExam(s):
		// Returning to the last save would undo part of an exam's history.
		if err := h.saveAttached(s); err != nil {
			return err
		}
		return h.discard(s, interrupted)
	}
	return h.saveOrAbandon(s, interrupted)
}

// startOver needs s.life.
func (h *hub) startOver(s *student) error {
	if err := h.recordAids(s.ID, s.Assignment, workspace.Aid{ID: rand.Text(), Kind: workspace.Restart}); err != nil {
		return err
	}
	if err := errors.Join(h.discard(s, interrupted), h.db.Work.SetSnapshot(s.pair(s.Assignment), nil)); err != nil {
		return err
	}
	err := h.db.Work.Delete(s.pair(s.Assignment))
	return errors.Join(err, h.setAssignment(s, s.Assignment))
}
