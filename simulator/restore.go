package simulator

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/kubelet"
)

// Restore recreates the sandboxes and containers that the pods' status describes. Resume starts their commands.
func (r *Runtime) Restore(pods []*corev1.Pod) {
	r.kernel.Do(func() {
		for _, spec := range pods {
			if p := r.restore(spec); p != nil && p.ready {
				p.ip = r.take(spec)
				p.connect()
			}
		}
	})
}

// RestoreSuspended restores a pod after other pods have started, and suspends its running containers. If its address
// is taken, it gets a new one. If none is free, its sandbox counts as dead.
func (r *Runtime) RestoreSuspended(spec *corev1.Pod) {
	r.kernel.Do(func() {
		if r.pods[spec.UID] != nil {
			return
		}
		p := r.restore(spec)
		if p == nil || !p.ready {
			return
		}
		var err error
		if p.ip, err = r.takeOrReplace(spec); err != nil {
			p.ready = false
			return
		}
		p.connect()
		r.reports.resuming = true
		for c := range p.running {
			c.suspend()
		}
		r.reports.resuming = false
	})
}

// restore adds a sandbox that is not connected yet. It returns nil if no container of the pod has started.
func (r *Runtime) restore(spec *corev1.Pod) *pod {
	st := &spec.Status
	p := &pod{runtime: r, spec: spec, ready: st.Phase != corev1.PodSucceeded && st.Phase != corev1.PodFailed}
	for _, c := range slices.Concat(st.InitContainerStatuses, st.ContainerStatuses, st.EphemeralContainerStatuses) {
		previous := int(c.RestartCount) - 1
		if c.State.Waiting != nil && !awaitsResult(&c, c.State) { // the count is still that of the last attempt
			previous++
		}
		p.restoreAttempt(&c, previous, c.LastTerminationState)
		p.restoreAttempt(&c, int(c.RestartCount), c.State)
	}
	if len(p.containers) == 0 {
		return nil
	}
	if r.pods[spec.UID] = p; st.StartTime != nil {
		p.created = st.StartTime.Time
	}
	return p
}

func (p *pod) restoreAttempt(st *corev1.ContainerStatus, attempt int, state corev1.ContainerState) {
	c := kubelet.Container{ID: st.ContainerID, Name: st.Name, Attempt: attempt, Image: st.Image, ImageID: st.ImageID}
	switch t := state.Terminated; {
	case state.Running != nil:
		c.State, c.Started = kubelet.StateRunning, state.Running.StartedAt.Time
	case awaitsResult(st, state):
		c.State = kubelet.StateRunning
		c.Started = p.runtime.kernel.Now()
		c.NotSimulated = state.Waiting.Message
	case t != nil && t.ContainerID != "":
		c.ID, c.State, c.Started, c.Finished = t.ContainerID, kubelet.StateExited, t.StartedAt.Time, t.FinishedAt.Time
		c.ExitCode, c.Reason, c.Message = t.ExitCode, t.Reason, t.Message
	default:
		return
	}
	if c.Created = c.Started; c.ID == "" { // a client wrote this status
		c.ID = containerID(p.spec.UID, c.Name, attempt)
	}
	if p.runtime.config.KeepReady {
		c.NotSimulated = "" // the user has asked for assumed results since
	}
	p.addContainer(c).acceptResult()
}

func awaitsResult(st *corev1.ContainerStatus, state corev1.ContainerState) bool {
	return state.Waiting != nil && state.Waiting.Reason == kubelet.ReasonNotSimulated && st.ContainerID != ""
}

// Reserve keeps the addresses and stored logs of pods whose nodes are not running.
func (r *Runtime) Reserve(pods []*corev1.Pod) {
	r.kernel.Do(func() {
		for _, spec := range pods {
			r.take(spec)
			r.reserved[spec.UID] = true
		}
	})
}

// Resume starts the commands of restored containers, and suspends those without a configuration.
// It must precede any other start.
func (r *Runtime) Resume(ctx context.Context, configs []kubelet.ContainerConfig) {
	roles := make([]podRole, len(configs))
	for i := range configs {
		roles[i], _ = r.roleOf(ctx, configs[i].Pod) // after an error, no result is assumed
	}
	r.kernel.Do(func() {
		r.reports.resuming = true
		now := r.kernel.Now()
		starts := map[time.Duration][]resumed{} // by how long ago they are due
		for i := range configs {
			config := &configs[i]
			r.pods[config.Pod.UID].role = roles[i]
			for c := range r.pods[config.Pod.UID].running {
				switch {
				case c.Name != config.Container.Name || !c.pod.ready:
				case c.isInterrupted(*config):
					c.reportLostEmptyDirs(*config)
					c.interrupt(now, "script")
				default:
					ago := now.Sub(c.resume(*config, now))
					starts[ago] = append(starts[ago], resumed{c, config})
				}
			}
		}
		for ago, containers := range starts {
			r.kernel.After(now.Sub(r.kernel.Now())-ago, func() { r.startResumed(containers) })
		}
	})
	r.kernel.Do(func() {
		for _, id := range slices.Sorted(maps.Keys(r.containers)) {
			switch c := r.containers[id]; {
			case !c.running():
			case c.processes == nil && c.pod.ready:
				c.suspend()
			case c.keeper.isLost && c.isInterruptible():
				c.interrupt(r.kernel.Now(), "server")
			}
		}
		r.storePauses()
		r.restoreScratch()
		r.reports.resuming = false
	})
}

// resumed is a container whose command has to start again.
type resumed struct {
	*container
	config *kubelet.ContainerConfig
}

// startResumed starts commands in groups, and lets each group run before the next. Until a server has run, it counts
// against the cluster's limit on processes.
func (r *Runtime) startResumed(containers []resumed) {
	n := min(len(containers), resumeGroup)
	for _, c := range containers[:n] {
		if c.running() && c.processes == nil {
			_ = c.run(*c.config) // the container's status shows the error
			c.reportRepeatedScript(*c.config)
		}
	}
	if n < len(containers) {
		r.kernel.After(0, func() { r.startResumed(containers[n:]) })
	}
}

const resumeGroup = 500

// resume returns when the command starts, and rewinds the kernel to then. A trivial one starts at its original time.
// Servers follow, and then the scripts that may depend on them.
func (c *container) resume(config kubelet.ContainerConfig, now time.Time) (at time.Time) {
	at = now.Add(-time.Millisecond)
	c.adoptSpec(config)
	own := slices.Concat(config.Command, config.Args)
	switch {
	case c.NotSimulated != "":
	case hasNewValues(config):
		at = now
		c.rerunEvent("command", "starts again, with its variables' current values")
	case isTrivial(config):
		at = earliest(c.effectiveStart(), at)
	case runsScript(config) || len(own) > 0 && isShell(own[0]):
		at = now
	}
	c.reportLostState(config)
	c.pod.runtime.kernel.Rewind(at)
	return at
}

// reportRepeatedScript emits an event once the resumed command starts a shell. Its command line does not always show
// that, as in "timeout 60 /scripts/run". A trivial script is replayed, and so repeats no effect.
func (c *container) reportRepeatedScript(config kubelet.ContainerConfig) {
	hasOwnCommand := len(config.Command)+len(config.Args) > 0
	if c.processes != nil && hasOwnCommand && !c.trivial && !hasNewValues(config) {
		c.processes.OnShell = sync.OnceFunc(func() { c.rerunEvent("script", "starts again from the beginning") })
	}
}

// hasNewValues reports whether a resumed command may see other values than its first run.
func hasNewValues(config kubelet.ContainerConfig) bool {
	return !config.Original && mayHaveChanged(config.Container)
}

// reportLostState emits an event for what a real container would have kept.
func (c *container) reportLostState(config kubelet.ContainerConfig) {
	alreadyReported := mayHaveChanged(config.Container)
	if hasVariablesFromObjects(config.Container) && !config.Original && !alreadyReported {
		c.restartEvent("so the variables of container " + c.Name + " get the current values of ConfigMaps and Secrets")
	}
	c.reportLostEmptyDirs(config)
}

func (c *container) reportLostEmptyDirs(config kubelet.ContainerConfig) {
	var emptyDirs []string
	for _, m := range config.Mounts {
		writableEmptyDir := !m.ReadOnly && c.pod.volumeSource(m.Volume).EmptyDir != nil
		_, kept := c.pod.runtime.storage.scratch[c.pod.emptyDirHandle(m.Volume)]
		if writableEmptyDir && !kept && !slices.Contains(emptyDirs, m.Volume) {
			emptyDirs = append(emptyDirs, m.Volume)
		}
	}
	if len(emptyDirs) > 0 {
		c.restartEvent("so container " + c.Name + " loses anything that it wrote to emptyDir " +
			strings.Join(emptyDirs, ", "))
	}
}

// adoptSpec records what a restored container was started from, unless its image has changed since.
func (c *container) adoptSpec(config kubelet.ContainerConfig) {
	if c.Image == config.Container.Image {
		c.SpecHash = config.SpecHash
	}
}

// mayHaveChanged reports whether a command line may use a value from a ConfigMap or Secret. The simulator knows only
// the current value, and a replay with that could invent an exit in the past.
func mayHaveChanged(spec *corev1.Container) bool {
	expands := func(word string) bool { return strings.Contains(word, "$") }
	return hasVariablesFromObjects(spec) && slices.ContainsFunc(slices.Concat(spec.Command, spec.Args), expands)
}

func hasVariablesFromObjects(spec *corev1.Container) bool {
	return len(spec.EnvFrom) > 0 || slices.ContainsFunc(spec.Env, func(v corev1.EnvVar) bool {
		return v.ValueFrom != nil && (v.ValueFrom.ConfigMapKeyRef != nil || v.ValueFrom.SecretKeyRef != nil)
	})
}

// hasUnknownResult reports whether the container is expected to exit, and was started by a real runtime, as in a fork
// of a Docker cluster. Only its command can show that it succeeds; the simulator must not assume so.
func (c *container) hasUnknownResult() bool {
	once, _ := runsOnce(c.pod.spec, c.Name)
	return once && !strings.HasPrefix(c.ID, Name+"://")
}

func (c *container) restartEvent(consequence string) {
	if !c.pod.runtime.config.KeepReady {
		c.event(corev1.EventTypeNormal, "SimulationRestarted", "The simulator restarted, "+consequence)
	}
}

// rerunEvent is emitted even with KeepReady, because no restart count shows that a command repeats its effects.
func (c *container) rerunEvent(what, how string) {
	c.event(corev1.EventTypeNormal, "SimulationRestarted",
		"The simulator restarted, so the "+what+" of container "+c.Name+" "+how)
}
