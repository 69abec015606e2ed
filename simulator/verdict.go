package simulator

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"kuberow/api/simulate"
	"kuberow/controllers/kubelet"
	"kuberow/internal/model/imagemodel"
	"kuberow/simulator/internal/vfs"
)

// A stand-in may let an application start, but the result of a Job or a test is a verdict. If the simulator cannot run
// such a container, the container waits until an annotation states its result.

// HelmHook is the annotation that lists the occasions on which Helm runs a pod or Job.
const HelmHook = "helm.sh/hook"

// NeedsVerdict reports whether a pod's result must not be assumed. hook is the HelmHook of the pod or its Job, and
// completes means that a client waits for the pod to succeed.
func NeedsVerdict(hook string, completes bool) bool {
	if hook == "" {
		return completes
	}
	return slices.ContainsFunc(strings.Split(strings.ToLower(hook), ","), func(occasion string) bool {
		return slices.Contains([]string{"test", "test-success", "test-failure"}, strings.TrimSpace(occasion))
	})
}

// needsVerdict leaves out sidecars, and containers whose annotations state their result.
func (c *container) needsVerdict() bool {
	once, _ := c.runsOnce()
	return c.pod.role.needsVerdict && (once || isMain(c.pod.spec, c.Name)) && !c.pinned && !c.hasUnknownResult()
}

// guessedSettings returns the value of kernel.ContainerConfig.Guessed.
func (c *container) guessedSettings(config kubelet.ContainerConfig) (names []string) {
	if c.image.Known {
		return nil
	}
	for _, name := range []string{"PATH", "HOME"} {
		if !slices.ContainsFunc(config.Env, func(v kubelet.EnvVar) bool { return v.Name == name }) {
			names = append(names, name)
		}
	}
	if config.Container.WorkingDir == "" {
		names = append(names, "PWD")
	}
	if c.security().RunAsUser == nil {
		names = append(names, "UID", "EUID")
	}
	return names
}

// maxMissing bounds the paths that a container remembers. Past it, the result counts as unknown.
const maxMissing = 1000

// watchMissingFiles notes the files that a script looks for in an unknown image. The real one may have them, so a test
// such as [ -x /app/migrate ] decides nothing. Images leave /tmp empty.
func (c *container) watchMissingFiles() {
	c.missing = nil
	if c.image.Known || !c.needsVerdict() {
		return
	}
	c.processes.FS.OnMissing = func(name string) {
		if len(c.missing) < maxMissing && !vfs.Within(name, "/tmp") && !slices.Contains(c.missing, name) {
			c.missing = append(c.missing, name)
		}
	}
}

// lacksImageFiles reports whether the script has looked for such a file, and has not created it since.
func (c *container) lacksImageFiles() bool {
	isAbsent := func(name string) bool {
		_, err := c.processes.FS.As(vfs.User{}).Lstat(name)
		return err != nil
	}
	return len(c.missing) == maxMissing || slices.ContainsFunc(c.missing, isAbsent)
}

// awaitResult gives up on the container's command, without a result unless a grader assumes one.
func (c *container) awaitResult(what string) {
	if c.pod.confidential() { // what may quote an argument
		what = "the container's command"
	}
	if c.exitAsAssumed(imagemodel.GuessedResult, what) {
		return
	}
	annotation := simulate.ExitCode
	if !isMain(c.pod.spec, c.Name) {
		annotation += "." + c.Name
	}
	c.NotSimulated = notSimulatedMessage(what, "the container has no result. Run the cluster on Docker, "+
		"or state an exit code with the pod annotation "+annotation)
	c.event(corev1.EventTypeWarning, "NotSimulated", c.NotSimulated)
	c.pod.markChanged()
	c.standIn()
}

// acceptResult ends the wait of a container once its pod's annotations state how it exits.
func (c *container) acceptResult() {
	if c.NotSimulated == "" {
		return
	}
	c.planExit()
	if !c.pinned {
		return
	}
	c.NotSimulated = ""
	if c.planned != nil && c.planned.at.Before(c.now()) {
		c.planned.at = c.now()
	}
}
