package simulator

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"kuberow/internal/model/imagemodel"
)

// guessed reports a result that is a guess. what is the part that a running server lacks. It
// is empty for a placeholder, which had its event when it started.
func (c *container) guessed(guess imagemodel.Guess, what string) {
	if what != "" && guess.What != "" {
		c.notSimulated(what, unansweredRequests)
	} else if what != "" {
		c.notSimulated(what, "the server sends a placeholder's response")
	}
	if report := c.pod.runtime.config.Guessed; report != nil {
		report(c.identified(guess))
	}
}

func (c *container) identified(guess imagemodel.Guess) imagemodel.Guess {
	guess.Namespace = c.pod.spec.Namespace
	guess.Pod = c.pod.spec.Name
	guess.Container = c.Name
	guess.Image = c.Image
	return guess
}

// guessedWork reports that the container's program did not run. A task or a sidecar with a writable volume probably
// writes files for others, unlike a server that is alone in its pod.
func (c *container) guessedWork(what string) {
	c.guessed(imagemodel.Guess{Kind: imagemodel.GuessedProgram, What: what}, "")
	once, _ := c.runsOnce()
	if (once || len(c.pod.spec.Spec.Containers) > 1) && c.writableVolumes() != nil {
		c.guessed(c.guessOfFiles(what), "")
	}
}

func (c *container) guessOfFiles(what string) imagemodel.Guess {
	return imagemodel.Guess{
		Kind: imagemodel.GuessedFiles, What: what, Shared: slices.ContainsFunc(c.writableVolumes(), isShared),
	}
}

// writableVolumes leaves out those whose files come from the API, which are read-only however they are mounted.
func (c *container) writableVolumes() (volumes []corev1.Volume) {
	for _, v := range c.pod.spec.Spec.Volumes {
		isWritable := func(m corev1.VolumeMount) bool { return m.Name == v.Name && !m.ReadOnly }
		isFromAPI := v.ConfigMap != nil || v.Secret != nil || v.Projected != nil || v.DownwardAPI != nil
		if !isFromAPI && slices.ContainsFunc(c.spec().VolumeMounts, isWritable) {
			volumes = append(volumes, v)
		}
	}
	return volumes
}

func isShared(v corev1.Volume) bool { return v.EmptyDir == nil && v.Ephemeral == nil }

// guessedHook reports a postStart hook that did not run.
func (a *action) guessedHook(what string) {
	if strings.HasPrefix(a.Name, "PostStart") {
		a.container.guessed(a.container.guessOfFiles(what+" of a postStart hook"), "")
	}
}

// reportStandIn leaves out the pod, whose name may be random.
func (c *container) reportStandIn(part string) {
	isStopping := c.signaled || c.pod.spec.DeletionTimestamp != nil // its program has run
	if report := c.pod.runtime.config.StandIn; report != nil && !isStopping {
		report(part + " " + c.Name + " (" + c.Image + ")")
	}
}

// reportSkippedProbe reports a probe that KeepReady does not run, unless its whole container is a stand-in.
func (r *Runtime) reportSkippedProbe(owner *corev1.Pod, spec *corev1.Container) {
	hasProbe := cmp.Or(spec.StartupProbe, spec.ReadinessProbe, spec.LivenessProbe) != nil
	if !hasProbe || !r.config.KeepReady || r.config.StandIn == nil {
		return
	}
	r.kernel.Inspect(func() {
		p := r.pods[owner.UID]
		if p == nil {
			return
		}
		for c := range p.running {
			if c.Name == spec.Name && !c.replaced {
				c.reportStandIn("a probe or hook of container")
			}
		}
	})
}
