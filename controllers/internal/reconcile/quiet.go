package reconcile

import (
	"context"
	"time"
)

// Quiet is how the clock is moved forward: from one moment at which something is due to the next, and at each of
// them what is due is done before time goes on. So a node that is alive is never thought dead, however fast the hours pass.

// turned notes that a pass has ended.
func (l *loop) turned(began time.Time) {
	l.progress.mu.Lock()
	l.progress.turn = began
	l.progress.mu.Unlock()
}

// sleeps notes that the loop has nothing to do until then.
func (l *loop) sleeps(until time.Time) {
	l.progress.mu.Lock()
	l.progress.until = until
	l.progress.mu.Unlock()
	l.r.moved.ring()
}

// wakes notes that it goes on.
func (l *loop) wakes() {
	l.progress.mu.Lock()
	l.progress.until = time.Time{}
	l.progress.mu.Unlock()
}

// Quiet returns when nothing is left to do at the time that it is, and says when something will be. Where there is always something
// to do it returns after patience, as soon as every controller has had a turn since the call: then next is the zero Time.
func (r *Runner) Quiet(ctx context.Context, patience time.Duration) (next time.Time, err error) {
	since := r.cfg.Clock.Now()
	impatient := time.NewTimer(patience)
	defer impatient.Stop()
	for patient := true; ; {
		moved := r.moved.wait()
		next, quiet, turned := r.resting(since)
		if quiet || turned && !patient {
			return next, nil
		}
		select {
		case <-moved:
		case <-impatient.C:
			patient = false
		case <-ctx.Done():
			return time.Time{}, ctx.Err()
		}
	}
}

// resting says whether all loops sleep with good reason, and until when; else whether all did since then or have had a turn.
func (r *Runner) resting(since time.Time) (next time.Time, quiet, turned bool) {
	now, revision := r.cfg.Clock.Now(), r.cfg.Store.Revision()
	quiet, turned = true, true
	next = now.Add(time.Hour) // if no controller runs
	for _, l := range r.loops {
		if l.stopped.Load() {
			continue
		}
		l.mu.Lock() // held across both reads, as in progress
		woken := len(l.woken) > 0
		l.progress.mu.Lock()
		asleep := !woken && l.progress.until.After(now)
		quiet = quiet && asleep && len(l.progress.open) == 0 && l.progress.acted >= revision
		turned = turned && (asleep || !l.progress.turn.Before(since))
		if l.progress.until.Before(next) {
			next = l.progress.until
		}
		l.progress.mu.Unlock()
		l.mu.Unlock()
	}
	// The last condition notices a write that came after the loop that reacts to it was asked.
	quiet = quiet && r.retried(recentFailures, revision) && r.cfg.Store.Revision() == revision
	if !quiet {
		next = time.Time{}
	}
	return next, quiet, turned
}
