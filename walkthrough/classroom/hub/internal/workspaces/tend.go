package workspaces

import (
	"context"
	"time"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
)

const saveInterval = 30 * time.Second

// Tend collects the student's work, and saves and stops their container, when that is due. It returns after Remove, or
// when ctx has ended and it has stopped the container.
func (w *Workspace) Tend(ctx context.Context) {
	var tried time.Time
	var phases []classdb.Phase
	for tick := time.Tick(time.Second); !w.isRemoved(); {
		phases = w.student.AnnouncePhases(phases)
		w.CollectDue()
		w.life.Lock()
		if ctx.Err() != nil {
			if err := w.stop(Interrupted); err != nil {
				w.log.Printf("%s: %v", w.student.Name(), err)
			}
			w.life.Unlock()
			return
		}
		if r, _ := w.reattach(); r == nil { // Engines.Watch reports an outage
			tried = time.Now()
		} else if time.Since(tried) >= min(saveInterval, w.host.config.IdleTimeout) && w.maintain(r) {
			tried = time.Now()
		}
		w.life.Unlock()
		select {
		case <-tick:
		case <-ctx.Done():
		}
	}
}

// maintain reports whether there was something to do. Failures are shown to the student and the teacher by save.
func (w *Workspace) maintain(r *Run) bool {
	var idle, unsaved bool
	w.locked(func() {
		idle = time.Since(time.Unix(w.state.ActiveAt+1, 0)) > w.host.config.IdleTimeout
		unsaved = w.unsaved
	})
	switch {
	case idle:
		_ = w.stop(PausedIdle)
	case r.checkOpen() != nil:
		_ = w.stop(ClosedAssignment)
	case unsaved:
		ctx, cancel := operation()
		defer cancel()
		_ = w.save(ctx, r)
	default:
		return false
	}
	return true
}
