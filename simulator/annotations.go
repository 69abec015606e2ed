package simulator

import (
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/api/simulate"
)

// The annotations that script a pod are in api/simulate. A value that cannot
// be read counts as not given: the simulation of a pod must not stop it.

// shortMoment is how long a container runs that is expected to end.
const shortMoment = time.Second

// script reads an annotation of a container.
func script(pod *corev1.Pod, c, name string) (string, bool) {
	if v, ok := pod.Annotations[name+"."+c]; ok {
		return v, true
	}
	if !isMain(pod, c) {
		return "", false
	}
	v, ok := pod.Annotations[name]
	return v, ok
}

func scriptTime(pod *corev1.Pod, c, name string) (time.Duration, bool) {
	v, ok := script(pod, c, name)
	if !ok {
		return 0, false
	}
	d, err := time.ParseDuration(v)
	return d, err == nil
}

func scriptNumber(pod *corev1.Pod, c, name string) (int, bool) {
	v, ok := script(pod, c, name)
	if !ok {
		return 0, false
	}
	n, err := strconv.Atoi(v)
	return n, err == nil
}

// isMain says whether a container is one that the pod is there for: no init container, no sidecar, none that kubectl debug added.
func isMain(pod *corev1.Pod, name string) bool {
	return slices.ContainsFunc(pod.Spec.Containers, func(c corev1.Container) bool { return c.Name == name })
}

// runsOnce says whether a container is expected to end: a plain init container, or one of a Job.
func runsOnce(pod *corev1.Pod, name string) (once bool, after time.Duration) {
	for i := range pod.Spec.InitContainers {
		if c := &pod.Spec.InitContainers[i]; c.Name == name {
			return c.RestartPolicy == nil || *c.RestartPolicy != corev1.ContainerRestartPolicyAlways, 0
		}
	}
	owner := metav1.GetControllerOfNoCopy(pod)
	return owner != nil && owner.Kind == "Job" && isMain(pod, name), shortMoment
}

// startDelay is when the pod may start.
func startDelay(pod *corev1.Pod) time.Time {
	d, err := time.ParseDuration(pod.Annotations[simulate.StartDelay])
	if err != nil {
		return time.Time{}
	}
	from := pod.CreationTimestamp.Time
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionTrue {
			from = c.LastTransitionTime.Time
		}
	}
	return from.Add(d)
}

// planExit applies the exit annotations to a container that has just started.
func (c *container) planExit() {
	pod := c.pod.spec
	once, after := runsOnce(pod, c.Name)
	d, timed := scriptTime(pod, c.Name, simulate.ExitAfter)
	code, coded := scriptNumber(pod, c.Name, simulate.ExitCode)
	switch {
	case timed:
		after = d
	case !coded:
		return
	case !once:
		after = shortMoment
	}
	c.pinned = true
	c.exitAt(c.effectiveStart().Add(after), code)
}

// pin stops the command from deciding when the container exits. An init container or a Job's container then succeeds
// shortly after from, unless its result is unknown or a description states another. Any other keeps running.
func (c *container) pin(from time.Time) {
	if once, after := c.runsOnce(); once && !c.pinned && !c.hasUnknownResult() {
		code, _ := c.describedExit()
		c.exitAt(from.Add(after), code)
	}
	c.pinned = true
}

func (c *container) exitAt(t time.Time, code int) {
	if times, ok := scriptNumber(c.pod.spec, c.Name, simulate.ExitTimes); !ok || c.Attempt < times {
		reason, _ := script(c.pod.spec, c.Name, simulate.ExitReason)
		c.planned = &plannedExit{at: t, code: code, reason: reason, relative: true}
	}
}

// Update shows the runtime a pod's current annotations and resources.
func (r *Runtime) Update(spec *corev1.Pod) {
	r.withPod(spec.UID, func(p *pod) {
		p.spec = spec
		for c := range p.running {
			c.acceptResult()
			if c.processes != nil {
				c.processes.MemoryLimit = c.spec().Resources.Limits.Memory().Value()
			}
			text, ok := script(spec, c.Name, simulate.CrashAt)
			if !ok {
				continue
			}
			at, err := time.Parse(time.RFC3339Nano, text)
			if err == nil && c.ranAt(at) && (c.planned == nil || !c.planned.at.Before(at)) {
				c.planned = &plannedExit{at: at, code: 1}
			}
		}
	})
}

// ranAt reports whether this is the attempt that runs at a time. Its start alone does not show that: with a frozen
// clock, or restored in whole seconds, it is the time at which its predecessor crashed.
func (c *container) ranAt(t time.Time) bool {
	return !t.Before(c.Started) && !slices.ContainsFunc(c.pod.containers, func(old *container) bool {
		return old.Name == c.Name && !old.running() && old.Finished.Equal(t.Truncate(time.Second)) && old.ExitCode == 1
	})
}

// StopDelay is how long a container takes to stop when it is told to.
func (r *Runtime) StopDelay(pod *corev1.Pod, c string) time.Duration {
	d, _ := scriptTime(pod, c, simulate.StopDelay)
	return d
}

// ReadyDelayed reports whether a kind of probe is scripted, because the container becomes ready late or only briefly.
func (r *Runtime) ReadyDelayed(pod *corev1.Pod, c *corev1.Container, kind string) bool {
	if r.isNeverReady(pod, c.Name, kind) {
		return true
	}
	if len(pod.Annotations) == 0 {
		return false
	}
	_, late := scriptTime(pod, c.Name, simulate.ReadyDelay)
	_, fails := scriptTime(pod, c.Name, simulate.ProbeFailsAfter)
	return late || fails
}

func (r *Runtime) isNeverReady(pod *corev1.Pod, container, kind string) bool {
	return kind == "Readiness" && r.config.NeverReady != nil && r.config.NeverReady(pod, container)
}

// Probe answers as scripted: success, but for the time before ready-delay and after probe-fails-after.
func (r *Runtime) Probe(pod *corev1.Pod, c *corev1.Container, kind string, started time.Time) (failure string, until time.Time) {
	now := r.config.Clock.Now()
	r.reportSkippedProbe(pod, c)
	if r.isNeverReady(pod, c.Name, kind) {
		return "simulated: the container does not stay up", time.Time{}
	}
	if d, ok := scriptTime(pod, c.Name, simulate.ReadyDelay); ok && kind == "Readiness" {
		if at := started.Add(d); now.Before(at) {
			return "simulated: not ready before " + at.UTC().Format(time.TimeOnly), at
		}
	}
	if d, ok := scriptTime(pod, c.Name, simulate.ProbeFailsAfter); ok && kind != "Startup" {
		at := started.Add(d)
		if now.Before(at) {
			return "", at
		}
		return "simulated: fails since " + at.UTC().Format(time.TimeOnly), time.Time{}
	}
	return "", time.Time{}
}
