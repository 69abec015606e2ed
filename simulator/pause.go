package simulator

import (
	"context"
	"slices"
	"time"

	"kuberow/simulator/podstore"
)

// The kernel pauses the programs while the machine sleeps. The pauses are also stored, because a restart derives the
// progress of a command from its start time. Without them, "sleep 3600" would survive a night only until then.

// loadPauses reads the earlier pauses, and adds [Config.Stopped].
func (r *Runtime) loadPauses(ctx context.Context) error {
	stored, err := r.config.Store.Pauses(ctx)
	now := r.config.Clock.Now()
	inFuture := func(p podstore.Pause) bool { return p.To.After(now) } // a fork can have an earlier clock
	r.storage.pauses = slices.DeleteFunc(stored, inFuture).With(r.config.Stopped)
	return err
}

// paused postpones what the kernel's timers do not cover.
func (r *Runtime) paused(from, to time.Time) {
	length := to.Sub(from)
	for _, c := range r.containers {
		if e := c.planned; e != nil && e.relative && e.at.After(from) {
			e.at = e.at.Add(length)
		}
	}
	for i, sampled := range r.meter.times {
		r.meter.times[i] = sampled.Add(length)
	}
	r.storage.pauses = r.storage.pauses.With(podstore.Pause{From: from, To: to})
	r.storePauses()
}

// storePauses schedules a save if a restart would need the pauses.
func (r *Runtime) storePauses() {
	for _, c := range r.containers {
		timed := c.trivial || c.planned != nil || c.suspended
		if timed && c.running() && c.effectiveStart().After(c.Started) {
			r.storage.pausesDirty = true
			r.saveAfter(0)
			return
		}
	}
}

// effectiveStart returns when the container would have started to be as far as it is without any pause.
func (c *container) effectiveStart() time.Time {
	return c.Started.Add(c.pod.runtime.storage.pauses.Since(c.Started))
}
