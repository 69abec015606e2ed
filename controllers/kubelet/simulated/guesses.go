package simulated

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"kuberow/internal/model/imagemodel"
)

// guessed reports a result that is a guess. what is the part that a running server lacks. It
// is empty for a placeholder, which had its event when it started.
func (c *container) guessed(guess imagemodel.Guess, what string) {
	if what != "" {
		c.notSimulated(what, "the server sends a placeholder's response")
	}
	if report := c.pod.runtime.config.Guessed; report != nil {
		guess.Namespace = c.pod.spec.Namespace
		guess.Pod = c.pod.spec.Name
		guess.Container = c.Name
		guess.Image = c.Image
		report(guess)
	}
}

// guessedWork reports that the container's program did not run. A task or a sidecar with a writable volume probably
// writes files for others, unlike a server that is alone in its pod.
func (c *container) guessedWork(what string) {
	isWritable := func(m corev1.VolumeMount) bool { return !m.ReadOnly }
	once, _ := c.runsOnce()
	kind := imagemodel.GuessedProgram
	if (once || len(c.pod.spec.Spec.Containers) > 1) && slices.ContainsFunc(c.spec().VolumeMounts, isWritable) {
		kind = imagemodel.GuessedFiles
	}
	c.guessed(imagemodel.Guess{Kind: kind, What: what}, "")
}

// guessedHook reports a postStart hook that did not run.
func (a *action) guessedHook(what string) {
	if strings.HasPrefix(a.Name, "PostStart") {
		a.container.guessed(imagemodel.Guess{Kind: imagemodel.GuessedFiles, What: what + " of a postStart hook"}, "")
	}
}
