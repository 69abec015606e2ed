package kubelet

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/kubelet/simapi"
)

// The hooks and the termination of simulated containers. They follow hooks.go and terminate.go, but keep their
// progress in the worker instead of waiting.

// containerStop is the progress of stopping one container.
type containerStop struct {
	since    time.Time
	hookDone bool
	signaled time.Time
}

// reached reports whether it is t yet, and otherwise schedules a sync for then.
func (k *polled) reached(w *worker, t time.Time) bool {
	if !k.Clock.Now().Before(t) {
		return true
	}
	w.schedule(t)
	return false
}

// pollHook starts or collects a hook that began at since.
func (k *polled) pollHook(
	w *worker, c specContainer, id, name string, h *corev1.LifecycleHandler, since time.Time,
) (result simapi.Result, done bool) {
	action := simapi.Action{Name: name}
	switch {
	case h.Sleep != nil:
		return result, k.reached(w, since.Add(time.Duration(h.Sleep.Seconds)*time.Second))
	case h.Exec != nil:
		action.Command = h.Exec.Command
	case h.HTTPGet != nil:
		action.Host = h.HTTPGet.Host
		action.Request, action.Port, result.Err = k.httpRequest(k.ctx, w, w.pod, c, h.HTTPGet, "lifecycle")
	default:
		result.Err = fmt.Errorf("invalid handler: %v", h)
	}
	if done = result.Err != nil; !done {
		result, done = k.sim.Poll(id, action)
	}
	if k.sim.KeepsReady() {
		return simapi.Result{}, true
	}
	return result, done
}

func (k *polled) postStart(_ context.Context, w *worker, h *postStartHook) (failure string, err error) {
	c := h.container
	if c.Lifecycle.PostStart.Sleep != nil && k.sim.KeepsReady() {
		return "", nil
	}
	result, done := k.pollHook(w, c, h.id, "PostStart hook", c.Lifecycle.PostStart, h.since)
	if !done {
		return "", errInProgress
	}
	if result.Err != nil {
		failure = fmt.Sprintf("Lifecycle hook for Container %q in Pod %q failed - error: %v, message: %q",
			c.Name, describe(h.pod), result.Err, k.outputWithoutSecrets(h.pod, result.Output))
	}
	return failure, nil
}

func (k *polled) beforeStop(_ context.Context, w *worker, s stopRequest) (time.Duration, error) {
	if k.stopIsDue(w, s.container, s.id, s.grace, s.order) {
		return s.grace, nil
	}
	if w.gone && !slices.Contains(k.leaving, w) {
		k.leaving = append(k.leaving, w)
	}
	return 0, errInProgress
}

// stepLeaving continues the hooks of pods that were deleted by force. No key leads to their workers any more.
func (k *polled) stepLeaving(out *reconcile.Outcome) {
	waiting := k.leaving
	k.leaving = nil
	for _, w := range waiting {
		k.kick(w)
	}
	for _, w := range k.leaving {
		setAgain(out, simulatorKey, w.next)
	}
}

// stopIsDue takes a container through its preStop hook, its turn among the sidecars and its stop signal. It reports
// whether all that is over, or the grace period is.
func (k *polled) stopIsDue(w *worker, c specContainer, id string, grace time.Duration, order *stopOrder) bool {
	now := k.Clock.Now()
	s := w.stopOf(id, now)
	if w.gone {
		grace = min(grace, minPodGrace)
	}
	deadline := s.since.Add(grace)
	delay := k.sim.StopDelay(w.pod, c.Name)
	isSlow := delay > 0 && w.ending // its program gets no signal, on which it would exit at once
	if !now.Before(deadline) {
		if !isSlow {
			k.sim.Signal(id)
		}
		return true
	}
	if !s.hookDone && c.Lifecycle != nil && c.Lifecycle.PreStop != nil {
		var result simapi.Result
		if result, s.hookDone = k.pollHook(w, c, id, "PreStop hook", c.Lifecycle.PreStop, s.since); !s.hookDone {
			return k.reached(w, deadline)
		}
		if result.Err != nil {
			k.event(w.pod, c.fieldPath(), corev1.EventTypeWarning, "FailedPreStopHook", "PreStopHook failed")
		}
	}
	if !order.isTurnOf(c.Name) {
		return k.reached(w, deadline)
	}
	if w.gone {
		deadline = now // its hook had time, but its program gets none
	}
	if s.signaled.IsZero() {
		s.signaled = now
	}
	if isSlow {
		return k.reached(w, s.signaled.Add(delay)) || k.reached(w, deadline)
	}
	return !k.sim.Signal(id) || k.reached(w, deadline)
}

func (w *worker) stopOf(id string, now time.Time) *containerStop {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.stops == nil {
		w.stops = map[string]*containerStop{}
	}
	if w.stops[id] == nil {
		w.stops[id] = &containerStop{since: now}
	}
	return w.stops[id]
}

// isTurnOf reports whether all containers that stop before this one have stopped.
func (o *stopOrder) isTurnOf(name string) bool {
	if o == nil {
		return true
	}
	for _, other := range o.before[name] {
		select {
		case <-o.ended[other]:
		default:
			return false
		}
	}
	return true
}
