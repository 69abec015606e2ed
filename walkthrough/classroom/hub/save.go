package hub

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
)

// "Submitted" means saved. A submission is fetched before the home directory and confirmed after it, so the saved work
// is never older than what the student has seen confirmed.

// receive handles a container's announcement of a submission, and reports whether that needs no second try.
// One that was on its way at the deadline is accepted, because no input reaches the container afterwards.
func (h *hub) receive(s *student, r *run) bool {
	s.life.Lock()
	defer s.life.Unlock()
	if s.run != r || h.ctx.Err() != nil { // stopping saves
		return true
	}
	ctx, cancel := operation()
	defer cancel()
	if waiting, err := h.hasUnconfirmed(s, r); err != nil || !waiting {
		return err == nil
	}
	if h.save(ctx, s, r) != nil { // tend repeats it
		return true
	}
	waiting, err := h.hasUnconfirmed(s, r)
	return err == nil && !waiting
}

// hasUnconfirmed reports whether the container announces a submission that the hub has not confirmed.
func (h *hub) hasUnconfirmed(s *student, r *run) (waiting bool, err error) {
	checksum := h.announced(s)
	if checksum == "" || checksum == r.confirmed || !h.isGraded(r.assignment) {
		return false, nil
	}
	submitted, err := h.db.Submissions.IsSubmitted(s.pair(r.assignment), checksum)
	return err == nil && !submitted, err
}

func (h *hub) announced(s *student) (checksum string) {
	h.locked(func() { checksum = s.status.Submission })
	return checksum
}

// save stores the work, and a new submission. It returns only the work's error, because that holds the submission too.
// It needs s.life.
func (h *hub) save(ctx context.Context, s *student, r *run) error {
	var file []byte
	checksum := h.announced(s)
	waiting, undelivered := h.hasUnconfirmed(s, r)
	if waiting {
		file, undelivered = h.fetchSubmission(ctx, s, r)
	}
	unsaved := h.saveHome(ctx, s, r)
	if waiting && undelivered == nil {
		// Oversized files must not cost the grade. As collected work, the submission counts but is not confirmed.
		undelivered = h.store(s.ID, r.assignment, file, unsaved != nil)
		wake(h.ungraded)
	}
	warning := ""
	switch {
	case unsaved != nil && waiting:
		warning = "the submission is not confirmed, because " + unsaved.Error()
	case unsaved != nil:
		warning = unsaved.Error()
	case undelivered != nil:
		warning = "the submission has not arrived: " + undelivered.Error()
	default:
		r.confirmed = checksum
	}
	h.update(s, func() {
		s.warning = warning
		s.unsaved = s.unsaved || warning != ""
	})
	return unsaved
}

func (h *hub) saveHome(ctx context.Context, s *student, r *run) error {
	var progress []byte
	var active int64
	h.locked(func() {
		progress, _ = json.Marshal(s.status.Progress)
		active = s.ActiveAt
		s.unsaved = false
	})
	began := h.now()
	// Compression and the archive's headers can add a little.
	home, err := r.Call(ctx, http.MethodGet, "/home", nil, h.Limits.Disk+h.Limits.Disk/8)
	if err == nil {
		saved := classdb.Save{Home: home, At: began, Progress: progress, ActiveAt: active}
		err = h.db.Work.Save(s.pair(r.assignment), saved)
	}
	if err != nil {
		return fmt.Errorf("the work could not be saved: %w", err)
	}
	return nil
}
