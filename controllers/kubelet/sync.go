package kubelet

import (
	"context"
	"errors"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// One sync of a pod: look, plan, carry out, and again until nothing is left to
// do now. Only one runs for a pod at a time. Everything here may be interrupted
// (the pod is deleted, the kubelet stops) or fail; the next sync starts from what the
// runtime then says.

// maxPasses bounds one sync. A pass starts at least one container or ends the
// loop, so only a container that ends at once without a back-off could go on.
const maxPasses = 64

// sync brings a pod one round closer.
func (k *Kubelet) sync(ctx context.Context, w *worker) {
	k.driver.beginSync(w)
	w.mu.Lock()
	w.next = time.Time{}
	stale := w.stale
	w.mu.Unlock()
	if stale {
		if err := k.refresh(ctx, w); err != nil {
			k.engineFailed(ctx, w, "inspect pod", err)
			return
		}
	}
	w.mu.Lock()
	gone, ending := w.gone, w.mustEnd()
	pod := w.pod
	if pod != nil {
		w.synced = pod.ResourceVersion
	}
	w.mu.Unlock()
	if !gone {
		k.driver.syncProbes(w) // they continue whatever the pod is waiting for
	}
	switch {
	case gone:
		k.remove(ctx, w)
	case pod == nil:
		// A sandbox that was found before its pod was seen: Step or housekeeping says which it is.
	case ending:
		k.terminate(ctx, w)
	default:
		k.bringUp(ctx, w)
	}
}

// mustEnd says whether the pod is only to be stopped. Called with mu held.
func (w *worker) mustEnd() bool {
	return w.pod != nil && (w.pod.DeletionTimestamp != nil || w.ending || w.evict != nil || terminalPhase(w.pod.Status.Phase))
}

func terminalPhase(p corev1.PodPhase) bool {
	return p == corev1.PodSucceeded || p == corev1.PodFailed
}

// bringUp makes plans and carries them out.
func (k *Kubelet) bringUp(ctx context.Context, w *worker) {
	if k.pastDeadline(w) || k.exceedsSizeLimit(ctx, w) {
		k.terminate(ctx, w)
		return
	}
	if !k.admitFields(ctx, w) {
		return
	}
	switch admitted, err := k.admit(ctx, w); {
	case err != nil:
		k.postponeAdmission(ctx, w, err)
		return
	case !admitted:
		return
	}
	k.allocate(ctx, w)
	mountErr := k.mountVolumes(ctx, w)
	k.driver.resumeSuspended(ctx, w, mountErr)
	if w.unfinished != nil && !k.carryOut(ctx, w, *w.unfinished) {
		return
	}
	if mountErr != nil {
		return
	}
	for range maxPasses {
		k.applyResize(ctx, w)
		w.mu.Lock()
		p := makePlan(planInput{pod: w.resize.allocatedPod(w.pod), sandbox: w.sandbox, probes: w.verdict, resize: w.resize})
		w.mu.Unlock()
		if p.end {
			k.end(ctx, w)
			return
		}
		if !k.carryOut(ctx, w, p) || ctx.Err() != nil {
			return
		}
	}
	w.schedule(k.Clock.Now().Add(time.Second))
}

// end stops a pod that has run out of work; its phase follows from its containers.
func (k *Kubelet) end(ctx context.Context, w *worker) {
	w.mu.Lock()
	w.ending = true
	w.mu.Unlock()
	k.terminate(ctx, w)
}

// carryOut does what a plan says, and says whether another pass may find more.
func (k *Kubelet) carryOut(ctx context.Context, w *worker, p plan) (progress bool) {
	if p.sandbox {
		return k.makeSandbox(ctx, w, p.changed)
	}
	w.unfinished = nil
	switch err := k.takeSteps(ctx, w, &p); {
	case errors.Is(err, errInProgress):
		w.unfinished = new(p)
		return false
	case err != nil:
		k.engineFailed(ctx, w, "stop container", err)
		return false
	case !p.progress:
		return false
	}
	if err := k.refresh(ctx, w); err != nil {
		k.engineFailed(ctx, w, "inspect pod", err)
		return false
	}
	k.driver.syncProbes(w)
	k.driver.wake(w.key)
	return true
}

// takeSteps kills and starts a plan's containers in order. After errInProgress, another call resumes it.
func (k *Kubelet) takeSteps(ctx context.Context, w *worker, p *plan) error {
	for {
		switch {
		case len(p.kill) > 0:
			x := p.kill[0]
			if err := k.killContainer(ctx, w, x.c, x.id, x.message, x.grace, nil); err != nil {
				return err
			}
			p.kill = p.kill[1:]
			p.progress = true
		case p.hook != nil:
			if err := k.finishPostStart(ctx, w, p); err != nil {
				return err
			}
		case len(p.start) > 0:
			k.startNext(ctx, w, p)
		default:
			return nil
		}
	}
}

// abandonPlan drops the unfinished plan of a pod that must stop, and finds the containers that the plan has started.
func (k *Kubelet) abandonPlan(ctx context.Context, w *worker) error {
	if w.unfinished == nil {
		return nil
	}
	w.unfinished = nil
	return k.refresh(ctx, w)
}

// makeSandbox runs the pod's sandbox; when an older one died, what is left of it is stopped first.
func (k *Kubelet) makeSandbox(ctx context.Context, w *worker, changed bool) bool {
	now := k.Clock.Now()
	w.mu.Lock()
	pod, old := w.pod, w.sandbox
	first := w.sandbox == nil || len(w.sandbox.Containers) == 0
	b := w.backoffOf("sandbox")
	wait := b.until(b.last, now)
	if !wait.IsZero() {
		w.again(wait)
	}
	w.mu.Unlock()
	if !wait.IsZero() {
		return false
	}
	if changed {
		k.event(pod, "", corev1.EventTypeNormal, "SandboxChanged", "Pod sandbox changed, it will be killed and re-created.")
		if err := k.stopContainers(ctx, w, pod, old); err != nil {
			k.engineFailed(ctx, w, "stop containers", err)
			return false
		}
	}
	s, err := k.runSandbox(ctx, pod, first)
	var notYet *NotYet
	if errors.As(err, &notYet) {
		w.schedule(notYet.Until)
		return false
	}
	if err != nil {
		if ctx.Err() != nil {
			return false
		}
		k.event(pod, "", corev1.EventTypeWarning, "FailedCreatePodSandBox", "Failed to create pod sandbox: "+err.Error())
		k.engineFailed(ctx, w, "run sandbox", err)
		return false
	}
	if first {
		k.warnOfSharedNode(w, pod)
	}
	w.mu.Lock()
	w.sandbox = &s
	delete(w.backoff, "sandbox")
	w.mu.Unlock()
	return true
}

// startSlot waits for leave to start something, and gives the function that ends it.
func (k *Kubelet) startSlot(ctx context.Context) func() {
	select {
	case k.starts <- struct{}{}:
		return func() { <-k.starts }
	case <-ctx.Done():
		return func() {}
	}
}

// engineFailed has a pod tried again soon after the runtime refused something.
func (k *Kubelet) engineFailed(ctx context.Context, w *worker, what string, err error) {
	if ctx.Err() != nil || errors.Is(err, errInProgress) {
		return
	}
	now := k.Clock.Now()
	w.mu.Lock()
	b := w.backoffOf("sandbox")
	if b.until(b.last, now).IsZero() { // a sync that an event caused during the delay does not lengthen it
		b.quick(now)
	}
	w.stale, w.retryAt = true, b.last.Add(b.delay)
	w.again(w.retryAt)
	w.mu.Unlock()
	k.Logger.Warn("kubelet: "+what, "pod", w.key.Namespace+"/"+w.key.Name, "err", err)
}

// pastDeadline fails a pod that was active for longer than its spec allows.
func (k *Kubelet) pastDeadline(w *worker) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	limit := w.pod.Spec.ActiveDeadlineSeconds
	if limit == nil || w.pod.Status.StartTime == nil {
		return false
	}
	end := w.pod.Status.StartTime.Add(time.Duration(*limit) * time.Second)
	if k.Clock.Now().Before(end) {
		w.again(end)
		return false
	}
	if finishedBefore(w.pod, w.sandbox, end) { // while no server was running
		return false
	}
	w.evict = &reason{"DeadlineExceeded", "Pod was active on the node longer than the specified deadline"}
	k.event(w.pod, "", corev1.EventTypeNormal, "DeadlineExceeded", w.evict.Message)
	return true
}
