package workspaces

import (
	"slices"
	"time"

	"golang.org/x/time/rate"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/workspace"
)

// follow copies the container's status and submissions until the connection is lost.
func (w *Workspace) follow(r *Run) {
	pace := rate.NewLimiter(5, 10)
	submissions := rate.NewLimiter(rate.Every(3*time.Second), 3)
	var recorded []workspace.Aid
	for version, collected := "", ""; pace.Wait(w.host.ctx) == nil && !r.lost(); {
		status, err := r.Status(w.host.ctx, version)
		if err != nil {
			continue
		}
		// The page gets a hint or solution only after it is on record.
		if !slices.Equal(status.Aids, recorded) && w.recordAids(r.Assignment, status.Aids...) != nil {
			continue
		}
		recorded = status.Aids
		w.update(func() {
			old := w.state.Status
			if w.state.Run == r && !r.retired.Load() {
				if status.Step > old.Step || status.Passed > old.Passed {
					w.state.AdvancedAt = time.Now().Unix()
				}
				w.state.Status = status
				w.unsaved = true
			}
		})
		if status.Submission != collected {
			if submissions.Wait(w.host.ctx) != nil || !w.receive(r) {
				continue // with the old version, so that it is tried again
			}
		}
		version = status.Version
		collected = status.Submission
	}
}

// recordAids stores those that are new.
func (w *Workspace) recordAids(assignment int64, reported ...workspace.Aid) error {
	var aids []classdb.Aid
	for _, aid := range reported[:min(len(reported), workspace.AidsReported)] {
		aids = append(aids, classdb.Aid{Kind: string(aid.Kind), ID: aid.ID})
	}
	return w.db.Grades.AddAids(w.student.Pair(assignment), aids)
}
