package workspaces

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
)

// "Submitted" means saved. A submission is fetched before the home directory and confirmed after it, so the saved work
// is never older than what the student has seen confirmed.

const maxSubmissionBytes = 16 << 20

// receive handles a container's announcement of a submission, and reports whether that needs no second try.
// One that was on its way at the deadline is accepted, because no input reaches the container afterwards.
func (w *Workspace) receive(r *Run) bool {
	w.life.Lock()
	defer w.life.Unlock()
	if w.state.Run != r || w.host.ctx.Err() != nil { // stopping saves
		return true
	}
	ctx, cancel := operation()
	defer cancel()
	if waiting, err := w.hasUnconfirmed(r); err != nil || !waiting {
		return err == nil
	}
	if w.save(ctx, r) != nil { // Tend repeats it
		return true
	}
	waiting, err := w.hasUnconfirmed(r)
	return err == nil && !waiting
}

// hasUnconfirmed reports whether the container announces a submission that the hub has not confirmed.
func (w *Workspace) hasUnconfirmed(r *Run) (waiting bool, err error) {
	return w.Unconfirmed(State{Assignment: r.Assignment, Status: w.State().Status, confirmed: r.confirmed})
}

// Unconfirmed is hasUnconfirmed for a state that the caller has read. It does not wait for a save.
func (w *Workspace) Unconfirmed(s State) (waiting bool, err error) {
	checksum := s.Status.Submission
	if checksum == "" || checksum == s.confirmed || !w.course.IsGraded(s.Assignment) {
		return false, nil
	}
	submitted, err := w.db.Submissions.IsSubmitted(w.student.Pair(s.Assignment), checksum)
	return err == nil && !submitted, err
}

// save stores the work, and a new submission. It returns only the work's error, because that holds the submission too.
// It needs w.life.
func (w *Workspace) save(ctx context.Context, r *Run) error {
	var file []byte
	checksum := w.State().Status.Submission
	waiting, undelivered := w.hasUnconfirmed(r)
	if waiting {
		file, undelivered = w.fetchSubmission(ctx, r)
	}
	unsaved := w.saveHome(ctx, r)
	if waiting && undelivered == nil {
		// Oversized files must not cost the grade. As collected work, the submission counts but is not confirmed.
		undelivered = w.db.Submissions.Add(w.student.Pair(r.Assignment), unsaved != nil, file)
		w.host.config.WakeGrader()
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
	w.update(func() {
		w.state.confirmed = r.confirmed
		w.state.Warning = warning
		w.unsaved = w.unsaved || warning != ""
	})
	return unsaved
}

func (w *Workspace) saveHome(ctx context.Context, r *Run) error {
	var progress []byte
	var active int64
	w.locked(func() {
		progress, _ = json.Marshal(w.state.Status.Progress)
		active = w.state.ActiveAt
		w.unsaved = false
	})
	began := w.host.config.Now()
	disk := w.host.config.DiskBytes
	// Compression and the archive's headers can add a little.
	home, err := r.Call(ctx, http.MethodGet, "/home", nil, disk+disk/8)
	if err == nil {
		saved := classdb.Save{Home: home, At: began, Progress: progress, ActiveAt: active}
		err = w.db.Work.Save(w.student.Pair(r.Assignment), saved)
	}
	if err != nil {
		return fmt.Errorf("the work could not be saved: %w", err)
	}
	return nil
}

func (w *Workspace) fetchSubmission(ctx context.Context, r *Run) ([]byte, error) {
	if err := w.db.Submissions.CheckRoom(w.student.Pair(r.Assignment)); err != nil {
		return nil, err
	}
	return r.Call(ctx, http.MethodGet, "/exercise/submission", nil, maxSubmissionBytes)
}
