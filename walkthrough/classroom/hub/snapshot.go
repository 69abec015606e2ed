package hub

import (
	"context"
	"net/http"
	"time"
)

// A stopping container leaves two snapshots: the work as it is, and a later one, after its clock has advanced. Time can
// complete an answer (a readiness probe) or undo it (a Job's time to live), so both are collected and the better counts.
// The clock advances only in a container that will never be saved or resumed.

const (
	snapshotRoute      = "/exercise/snapshot"
	laterSnapshotRoute = snapshotRoute + "?later"

	snapshotTimeout         = 10 * time.Second // a student may be waiting, and the saved work can still provide one
	deadlineSnapshotTimeout = 30 * time.Second // the machine is busy, and that would take another container
)

// takeSnapshot returns nil if there is nothing to grade, or the container does not deliver in time.
func (h *hub) takeSnapshot(ctx context.Context, r *run, route string, why ending) []byte {
	if !h.isGraded(r.assignment) {
		return nil
	}
	timeout := snapshotTimeout
	if why == closedAssignment {
		timeout = deadlineSnapshotTimeout
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	file, err := r.Call(ctx, http.MethodGet, route, nil, maxSubmissionBytes)
	if err != nil {
		return nil
	}
	return file
}

// keepLaterSnapshot needs s.life, and the saved work with its snapshot. The container must be discarded afterwards.
func (h *hub) keepLaterSnapshot(ctx context.Context, s *student, r *run, why ending) error {
	r.retired.Store(true)
	// If the hub is killed from here on, the next one removes the container.
	if err := h.db.Work.ForgetContainer(s.ID); err != nil {
		return err
	}
	file := h.takeSnapshot(ctx, r, laterSnapshotRoute, why)
	if file == nil {
		return nil
	}
	return h.db.Work.SetLaterSnapshot(s.pair(r.assignment), file)
}

// savedSnapshots makes a missing one from the saved work. Even with an error, it returns those that it has.
func (h *hub) savedSnapshots(s *student, a *assignment, withLater bool) ([][]byte, error) {
	first, err := h.savedSubmission(h.ctx, s, a, snapshotRoute)
	if err != nil {
		return nil, err
	}
	if !withLater {
		return [][]byte{first}, nil
	}
	later, found, err := h.db.Work.LaterSnapshot(s.pair(a.ID))
	if err == nil && !found {
		later, err = h.fromSavedWork(h.ctx, s, a, laterSnapshotRoute, maxSubmissionBytes)
	}
	if err != nil {
		return [][]byte{first}, err
	}
	return [][]byte{first, later}, nil
}

// savedSubmission returns the saved work as a submission, or nil if there is no work. It needs route only if
// there is no snapshot.
func (h *hub) savedSubmission(ctx context.Context, s *student, a *assignment, route string) (file []byte, err error) {
	file, found, err := h.db.Work.Snapshot(s.pair(a.ID))
	if err != nil || found {
		return file, err
	}
	return h.fromSavedWork(ctx, s, a, route, maxSubmissionBytes)
}

// fromSavedWork requests route from a temporary container, which the student cannot reach and which is never saved.
// It returns nil if there is no saved work.
func (h *hub) fromSavedWork(ctx context.Context, s *student, a *assignment, route string, limit int64) ([]byte, error) {
	saved, err := h.db.Work.IsSaved(s.pair(a.ID))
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
