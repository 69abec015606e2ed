package kubelet

import (
	"errors"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// When probes run and what their results mean. There is a state for each probe
// of each running container. It says when the probe is due; whoever looks at the
// pod then (a Step, or a sync) runs it, a real one in a goroutine of its own that
// wakes the pod when the verdict changed. Liveness and readiness wait for startup.

type probeKind string

const (
	startupProbe   probeKind = "Startup"
	livenessProbe  probeKind = "Liveness"
	readinessProbe probeKind = "Readiness"
)

var probeKinds = []probeKind{startupProbe, livenessProbe, readinessProbe}

// verdict is what a probe says of its container.
type verdict string

const (
	unknown verdict = "unknown" // it has not said anything
	adopted verdict = "adopted" // the same, but the container ran before this kubelet did: the old status holds
	passing verdict = "passing"
	failing verdict = "failing"
)

type probeKey struct {
	id   string // of the container's attempt
	kind probeKind
}

// probeState is one probe of one attempt.
type probeState struct {
	spec    *corev1.Probe
	verdict verdict
	last    bool // the last result
	run     int  // how often in a row
	due     time.Time
	busy    bool // a goroutine runs it
	resting bool // simulated: it passes, and nothing has happened that could change that
	held    bool // it has said all it will say of this attempt
	early   bool // its next run precedes the regular ones, and counts only if it passes
	hurried bool // its initial delay was skipped
}

// probeSpec finds the probe of a container.
func (w *worker) probeSpec(c *corev1.Container, kind probeKind) *corev1.Probe {
	switch kind {
	case startupProbe:
		return c.StartupProbe
	case livenessProbe:
		return c.LivenessProbe
	}
	return w.driver.readinessProbe(w.pod, c)
}

// verdict says what a probe found; a container without it passes. Called with mu held.
func (w *worker) verdict(id string, kind probeKind) (verdict, *corev1.Probe) {
	if p := w.probes[probeKey{id, kind}]; p != nil {
		return p.verdict, p.spec
	}
	if w.sandbox != nil && w.pod != nil {
		for i := range w.sandbox.Containers {
			if r := &w.sandbox.Containers[i]; r.ID == id {
				if c, ok := findContainer(w.pod, r.Name); ok && w.probeSpec(c.Container, kind) != nil && c.kind != ephemeralContainer {
					return unknown, w.probeSpec(c.Container, kind)
				}
			}
		}
	}
	return passing, nil
}

// initialVerdict is what holds before the first result.
func (k *Kubelet) initialVerdict(pod *corev1.Pod, kind probeKind, c *Container) verdict {
	switch {
	case kind == livenessProbe:
		return passing
	case kind == startupProbe:
		if old := oldContainerStatus(pod, c.Name); old != nil && old.ContainerID == c.ID && isStarted(old) {
			return adopted
		}
	case c.Started.Before(k.started.Add(-10 * time.Second)):
		return adopted
	}
	return unknown
}

func isStarted(s *corev1.ContainerStatus) bool { return s.Started != nil && *s.Started }

// newProbeState schedules a probe's first run. As upstream, only readiness is probed as soon as its delay is over.
func (k *Kubelet) newProbeState(pod *corev1.Pod, c *Container, kind probeKind, spec *corev1.Probe) *probeState {
	p := &probeState{spec: spec, verdict: k.initialVerdict(pod, kind, c), due: c.Started.Add(initialDelay(spec))}
	switch {
	case k.NoProbeDelay && k.driver.keepsReady():
		p.due = c.Started
	case kind == readinessProbe, k.driver.keepsReady():
	case kind == startupProbe && k.EarlyStartupProbes:
		p.early = true
	default:
		p.due = nextTick(spec, c.Started, k.Clock.Now())
	}
	return p
}

func initialDelay(p *corev1.Probe) time.Duration {
	return time.Duration(p.InitialDelaySeconds) * time.Second
}
func period(p *corev1.Probe) time.Duration {
	return time.Duration(max(p.PeriodSeconds, 1)) * time.Second
}

// nextTick returns the first tick of a probe's timer that is later than both now and the initial delay. Upstream's
// timer starts just before the container, so the tick that would coincide with the end of the delay comes too early.
func nextTick(p *corev1.Probe, started, now time.Time) time.Time {
	elapsed := max(now.Sub(started), initialDelay(p))
	return started.Add(elapsed.Truncate(period(p))).Add(period(p))
}

// probe starts what is due, and says when the next is, zero when a result will.
func (k *Kubelet) probe(w *worker) (next time.Time) {
	if !k.up.Load() {
		return next
	}
	now := k.Clock.Now()
	w.mu.Lock()
	if w.pod == nil || w.sandbox == nil || w.stopped || !w.hasProbes() {
		w.mu.Unlock()
		return next
	}
	pod, running := w.pod, w.sandbox.running()
	w.mu.Unlock()
	for _, r := range running {
		c, ok := findContainer(pod, r.Name)
		if !ok || c.kind == ephemeralContainer || c.kind == initContainer && !isSidecar(c.Container) {
			continue
		}
		for _, kind := range probeKinds {
			w.mu.Lock()
			spec := w.probeSpec(c.Container, kind)
			w.mu.Unlock()
			if spec == nil {
				continue
			}
			if due := k.probeOne(w, pod, c, r, kind, spec, now); !due.IsZero() && (next.IsZero() || due.Before(next)) {
				next = due
			}
		}
	}
	return next
}

// hasProbes says whether there is anything to ask. Called with mu held.
func (w *worker) hasProbes() bool {
	for _, list := range [][]corev1.Container{w.pod.Spec.Containers, w.pod.Spec.InitContainers} {
		for i := range list {
			for _, kind := range probeKinds {
				if w.probeSpec(&list[i], kind) != nil {
					return true
				}
			}
		}
	}
	return false
}

// probeOne runs one probe when it is its time, and says when that is otherwise.
func (k *Kubelet) probeOne(w *worker, pod *corev1.Pod, c specContainer, r *Container, kind probeKind, spec *corev1.Probe, now time.Time) (due time.Time) {
	w.mu.Lock()
	startup, _ := w.verdict(r.ID, startupProbe)
	waits := kind != startupProbe && startup != passing && startup != adopted // its result brings us here again
	key := probeKey{r.ID, kind}
	if w.probes[key] == nil && !waits {
		w.probes[key] = k.newProbeState(pod, r, kind, spec)
	}
	p := w.probes[key]
	ending := w.mustEnd() && kind != readinessProbe
	if waits || ending || w.stopped || p.busy || p.held || p.resting {
		w.mu.Unlock()
		return due
	}
	skipsDelay := k.NoProbeDelay && r.ProbesAssumed && kind != livenessProbe && p.run == 0
	if skipsDelay && hasHandler(spec) && !p.hurried {
		p.hurried = true
		p.due = now
	}
	if p.due.After(now) {
		defer w.mu.Unlock()
		return p.due
	}
	p.busy = true
	w.mu.Unlock()
	return k.driver.runProbe(w, pod, c, r, kind, p)
}

// probeResult is one answer.
type probeResult struct {
	ok      bool
	output  string
	err     error // the probe could not be made: no result
	warning bool  // ok, but the output should be seen
}

// resultOf interprets how a probe ended. As with containerd, a command that cannot start has no result.
func resultOf(output string, err error) probeResult {
	switch {
	case err == nil:
		return probeResult{ok: true, output: output}
	case errors.As(err, new(*StartError)):
		return probeResult{err: err}
	case errors.As(err, new(*ExitError)):
		return probeResult{output: output}
	}
	return probeResult{output: err.Error()}
}

// probed counts a result against the thresholds, and reports whether the verdict has changed.
func (k *Kubelet) probed(w *worker, pod *corev1.Pod, c specContainer, key probeKey, p *probeState, r probeResult) bool {
	discarded := p.early && !r.ok
	if !discarded {
		k.probeEvent(pod, c, key.kind, r)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	p.busy = false
	p.early = false
	if discarded {
		started := p.due.Add(-initialDelay(p.spec))
		p.due = nextTick(p.spec, started, k.Clock.Now())
		return false
	}
	p.due = k.Clock.Now().Add(period(p.spec))
	if w.probes[key] != p || r.err != nil {
		return false
	}
	if p.run > 0 && p.last == r.ok {
		p.run++
	} else {
		p.last, p.run = r.ok, 1
	}
	old := p.verdict
	if r.ok && p.run >= int(max(p.spec.SuccessThreshold, 1)) {
		p.verdict = passing
		p.held = key.kind == startupProbe
	}
	if !r.ok && p.run >= int(max(p.spec.FailureThreshold, 1)) {
		p.verdict = failing
		p.held = key.kind != readinessProbe
	}
	return p.verdict != old
}

// probeEvent says what went wrong.
func (k *Kubelet) probeEvent(pod *corev1.Pod, c specContainer, kind probeKind, r probeResult) {
	path := c.fieldPath()
	if !r.ok || r.warning {
		r.output = k.outputWithoutSecrets(pod, r.output)
	}
	switch {
	case r.err != nil:
		k.event(pod, path, corev1.EventTypeWarning, "Unhealthy", string(kind)+" probe errored and resulted in unknown state: "+r.err.Error())
	case r.warning:
		k.event(pod, path, corev1.EventTypeWarning, "ProbeWarning", string(kind)+" probe warning: "+r.output)
	case !r.ok:
		k.event(pod, path, corev1.EventTypeWarning, "Unhealthy", string(kind)+" probe failed: "+r.output)
	}
}
