package workspaces

import (
	"context"
	"net/http"
	"time"

	"kuberow/walkthrough/classroom/hub/internal/coursework"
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
func (w *Workspace) takeSnapshot(ctx context.Context, r *Run, route string, why Ending) []byte {
	if !w.course.IsGraded(r.Assignment) {
		return nil
	}
	timeout := snapshotTimeout
	if why == ClosedAssignment {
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

// keepLaterSnapshot needs w.life, and the saved work with its snapshot. The container must be discarded afterwards.
func (w *Workspace) keepLaterSnapshot(ctx context.Context, r *Run, why Ending) error {
	r.retired.Store(true)
	// If the hub is killed from here on, the next one removes the container.
	if err := w.db.Work.ForgetContainer(w.student.ID); err != nil {
		return err
	}
	file := w.takeSnapshot(ctx, r, laterSnapshotRoute, why)
	if file == nil {
		return nil
	}
	return w.db.Work.SetLaterSnapshot(w.student.Pair(r.Assignment), file)
}

// savedSnapshots makes a missing one from the saved work. Even with an error, it returns those that it has.
func (w *Workspace) savedSnapshots(a *coursework.Assignment, withLater bool) ([][]byte, error) {
	first, err := w.savedSubmission(w.host.ctx, a, snapshotRoute)
	if err != nil {
		return nil, err
	}
	if !withLater {
		return [][]byte{first}, nil
	}
	later, found, err := w.db.Work.LaterSnapshot(w.student.Pair(a.ID))
	if err == nil && !found {
		later, err = w.fromSavedWork(w.host.ctx, a, laterSnapshotRoute, maxSubmissionBytes)
	}
	if err != nil {
		return [][]byte{first}, err
	}
	return [][]byte{first, later}, nil
}

// savedSubmission returns the saved work as a submission, or nil if there is no work. It needs route only if
// there is no snapshot.
func (w *Workspace) savedSubmission(ctx context.Context, a *coursework.Assignment, route string) ([]byte, error) {
	file, found, err := w.db.Work.Snapshot(w.student.Pair(a.ID))
	if err != nil || found {
		return file, err
	}
	return w.fromSavedWork(ctx, a, route, maxSubmissionBytes)
}

// fromSavedWork requests route from a temporary container, which the student cannot reach and which is never saved.
// It returns nil if there is no saved work.
func (w *Workspace) fromSavedWork(
	ctx context.Context, a *coursework.Assignment, route string, limit int64,
) ([]byte, error) {
	saved, err := w.db.Work.IsSaved(w.student.Pair(a.ID))
	if err != nil || !saved {
		return nil, err
	}
	c, err := w.launch(a)
	if err != nil {
		return nil, err
	}
	defer w.engines.dispose(c)
	ctx, cancel := context.WithTimeout(ctx, operationTimeout)
	defer cancel()
	return c.Call(ctx, http.MethodGet, route, nil, limit)
}
