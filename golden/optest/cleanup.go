package optest

import (
	"context"
	"errors"
	"net/http"
	"os"
	"slices"
	"strings"

	"kuberow/api/traffic"
	"kuberow/golden/internal/endstate"
)

// A suite of kuttl or Chainsaw deletes what each test has created. The request that begins such a cleanup is held, and
// what otherwise follows the script happens then too: the state settles, and is compared or the operator restarted.

var (
	errSharedKubeconfig = errors.New("the script writes ./kubeconfig")
	errGaveUp           = errors.New("the script gave up on a request that kuberow held until the operator was idle")
)

// A deletion is a request of the script that may begin a cleanup.
type deletion struct {
	name    string
	proceed chan struct{}
}

// A heldCleanup is a deletion that does. Several can be held at once, or concurrent tests would time out in a queue.
type heldCleanup struct {
	deletion
	settling
	cue      endstate.Cue
	restarts int // so far
}

// learnCues reports whether the first clean runs had cleanups. They must then be repeated, because they did not wait.
func (t *test) learnCues(runs []*result) bool {
	if t.cues != nil {
		return false
	}
	for _, run := range runs {
		t.cues = append(t.cues, run.state.Cleanups()...)
	}
	return t.cues != nil
}

// awaitCheckpoint holds a write of the script for as long as the run needs the state that it would delete.
func (r *run) awaitCheckpoint(c *traffic.Request, req *http.Request) {
	if r.cues == nil || !strings.HasPrefix(c.Verb, "delete") || req.URL.Query().Has("dryRun") {
		return
	}
	d := deletion{name: nameOf(c), proceed: make(chan struct{})}
	r.mu.Lock()
	r.deletions = append(r.deletions, d)
	r.mu.Unlock()
	r.await(req, d.proceed)
}

// serveCleanups is called once per tick while the script runs.
func (r *run) serveCleanups(ctx context.Context) error {
	if err := r.holdCleanups(ctx); err != nil {
		return err
	}
	for _, h := range slices.Clone(r.cleanups) {
		if !r.settled(ctx, &h.settling, false) {
			continue
		}
		if r.fault.kind == upgrade {
			if err := r.upgrade(ctx, h.scope); err != nil {
				return err
			}
		} else if r.restartsAt(h) {
			if err := r.restartAt(ctx, h); err != nil {
				return err
			}
			continue
		}
		if err := r.judgeCheckpoint(h); err != nil {
			return err
		}
		r.cleanups = slices.DeleteFunc(r.cleanups, func(other *heldCleanup) bool { return other == h })
		close(h.proceed)
		r.interrupt()
	}
	return nil
}

// holdCleanups lets the new deletions proceed, except for those that begin a cleanup.
func (r *run) holdCleanups(ctx context.Context) error {
	r.mu.Lock()
	deletions := r.deletions
	r.deletions = nil
	r.mu.Unlock()
	if len(deletions) == 0 {
		return nil
	}
	now, err := r.snapshot(ctx)
	if err != nil {
		return err
	}
	for _, d := range deletions {
		cue, scope, ok := now.Deleting(d.name)
		if !ok || !slices.Contains(r.cues, cue) {
			close(d.proceed)
			continue
		}
		s := settling{enough: r.Idle, scope: scope, check: func(state) []string { return nil }}
		if !r.isClean() {
			s.enough = pause
			s.check = func(now state) []string {
				_, differences := r.closest(r.reference, endstate.Checkpoint{Cue: cue, State: now})
				return differences
			}
		}
		r.cleanups = append(r.cleanups, &heldCleanup{deletion: d, settling: s, cue: cue})
		r.timeout += r.Idle
	}
	return nil
}

// closest returns the test of the clean runs that a checkpoint resembles most, if any, and how it differs.
func (t *test) closest(ref *reference, c endstate.Checkpoint) (best *endstate.Reference, differences []string) {
	for _, candidate := range ref.checkpoints[c.Cue] {
		found := t.relevant(candidate.Differences(c.State))
		if best == nil || len(found) < len(differences) {
			best = candidate
			differences = found
		}
	}
	return best, differences
}

// restartsAt reports whether the fault is to restart the operator at a checkpoint. A fault that belongs to a write
// leaves the tests in other namespaces alone.
func (r *run) restartsAt(h *heldCleanup) bool {
	failed := h.restarts > 0 && len(h.differences) > 0
	if failed || h.restarts == len(r.restarts()) || r.pending() || len(r.reference.checkpoints[h.cue]) == 0 {
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	namespace, namespaced := strings.CutPrefix(h.scope, "namespaces/")
	return !namespaced || r.targetNamespace == "" || r.targetNamespace == namespace
}

func (r *run) restartAt(ctx context.Context, h *heldCleanup) error {
	before := h.state
	clean, _ := r.closest(r.reference, endstate.Checkpoint{Cue: h.cue, State: before})
	changes := func(now state) []string { return r.relevant(clean.Changes(before, now, r.kind.staleCaches)) }
	prepare := r.restarts()[h.restarts]
	h.restarts++
	r.restarted = true
	r.timeout += r.Idle
	h.settling = settling{enough: prepare(r, ctx), scope: h.scope, check: changes}
	return r.startOperator(ctx)
}

// judgeCheckpoint records or reports a state that has settled.
func (r *run) judgeCheckpoint(h *heldCleanup) error {
	switch {
	case r.isClean():
		r.result.checkpoints = append(r.result.checkpoints, endstate.Checkpoint{Cue: h.cue, State: h.state})
	case h.restarts > 0:
		return failIf("the restart changed objects "+h.cue.Stage(), h.differences)
	case r.kind.afterScript == nil && !r.pending():
		return failIf("the state differs "+h.cue.Stage(), h.differences)
	}
	return nil
}

// sharesKubeconfig reports whether the script has written a kubeconfig to the working directory, as kuttl does for the
// commands of its tests. With overlapping runs, those would reach each other's clusters.
func (r *run) sharesKubeconfig() bool {
	if r.alone {
		return false
	}
	info, err := os.Stat("kubeconfig")
	return err == nil && !info.ModTime().Equal(r.kubeconfigTime)
}
