package kubelet

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/kubelet/simapi"
)

// Probes run inside sync, which acts on their results at once.
func (*polled) stepProbes(*worker) time.Time { return time.Time{} }

func (k *polled) syncProbes(w *worker) {
	w.dropWithdrawnProbes()
	w.schedule(k.probe(w))
}

// dropWithdrawnProbes forgets the probes that stood in for an annotation that has been removed. They do not run again,
// so a failure would otherwise be final.
func (w *worker) dropWithdrawnProbes() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.probes) == 0 {
		return
	}
	for _, r := range w.sandbox.running() {
		if c, ok := findContainer(w.pod, r.Name); ok && w.probeSpec(c.Container, readinessProbe) == nil {
			delete(w.probes, probeKey{r.ID, readinessProbe})
		}
	}
}

// readinessProbe returns one even if the spec has none, for a container that is to become ready late.
func (k *polled) readinessProbe(pod *corev1.Pod, c *corev1.Container) *corev1.Probe {
	if c.ReadinessProbe == nil && k.sim.ReadyDelayed(pod, c, string(readinessProbe)) {
		return &corev1.Probe{PeriodSeconds: 10}
	}
	return c.ReadinessProbe
}

// runProbe starts or collects one probe. The time is also zero while the probe rests because its result cannot change.
func (k *polled) runProbe(
	w *worker, pod *corev1.Pod, c specContainer, r *Container, kind probeKind, p *probeState,
) time.Time {
	w.mu.Lock()
	p.busy = false // nothing delivers the result, so the next sync must poll again
	w.mu.Unlock()
	key := probeKey{r.ID, kind}
	if k.sim.KeepsReady() || k.sim.ReadyDelayed(pod, c.Container, string(kind)) || !hasHandler(p.spec) {
		failure, until := k.sim.Probe(pod, c.Container, string(kind), r.Started)
		k.probed(w, pod, c, key, p, probeResult{ok: failure == "", output: failure})
		return k.settle(w, p, until)
	}
	if until, held := w.holdsProbe(k.Clock.Now(), r.ID, kind, p); held {
		return until
	}
	action, err := k.probeAction(w, pod, c, p.spec)
	if err != nil {
		k.probed(w, pod, c, key, p, probeResult{err: err})
		return p.due
	}
	action.Name = string(kind) + " probe"
	result, done := k.sim.Poll(r.ID, action)
	if !done {
		return time.Time{}
	}
	k.probed(w, pod, c, key, p, resultOf(result.Output, result.Err))
	w.mu.Lock()
	defer w.mu.Unlock()
	if p.resting = result.Steady && p.last && p.verdict == passing; p.resting || p.held {
		return time.Time{}
	}
	return p.due
}

// settle returns when a probe is next due, given that its result stays the same until a time.
func (k *polled) settle(w *worker, p *probeState, until time.Time) time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case p.last && p.verdict == passing:
		p.held = until.IsZero()
		p.due = later(p.due, until)
	case !p.last && !until.IsZero() && until.Before(p.due):
		p.due = until
	}
	if p.held {
		return time.Time{}
	}
	return p.due
}

// hasHandler is false for the probe that stands in for the ready-delay annotation.
func hasHandler(p *corev1.Probe) bool { return p.ProbeHandler != corev1.ProbeHandler{} }

func (k *polled) probeAction(w *worker, pod *corev1.Pod, c specContainer, p *corev1.Probe) (simapi.Action, error) {
	action := simapi.Action{Probe: true, Timeout: time.Duration(max(p.TimeoutSeconds, 1)) * time.Second}
	var err error
	switch {
	case p.Exec != nil:
		action.Command = probeCommand(c, p.Exec)
	case p.HTTPGet != nil:
		action.Host = p.HTTPGet.Host
		action.HTTP2 = usesHTTP2(p.HTTPGet)
		action.Request, action.Port, err = k.httpRequest(k.ctx, w, pod, c, p.HTTPGet, "probe")
	case p.TCPSocket != nil:
		action.Host = p.TCPSocket.Host
		action.Port, err = containerPort(p.TCPSocket.Port, c.Container)
	case p.GRPC != nil:
		action.Port = p.GRPC.Port
		action.GRPC = true
	}
	return action, err
}

// wakeProbes resumes the resting probes at their next regular time. Called with mu held.
func (w *worker) wakeProbes(now time.Time) {
	for _, p := range w.probes {
		if p.resting && p.due.Before(now) {
			p.due = now.Add(period(p.spec) - now.Sub(p.due)%period(p.spec))
		}
		p.resting = false
	}
}
