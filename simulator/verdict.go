package simulator

import (
	"path"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/kubelet"
	"kuberow/internal/model/imagemodel"
	"kuberow/simulator/internal/vfs"
)

// A stand-in may play a server, but an exit code is real or stated. If the simulator has no result for a container that
// must exit, the container waits until an annotation or a description of its image states one.

// isTask reports whether something waits for the container to exit. A sidecar is a server.
func (c *container) isTask() bool {
	once, _ := c.runsOnce()
	return once || c.pod.role.isHook && isMain(c.pod.spec, c.Name) || c.NotSimulated != ""
}

// needsVerdict leaves out containers whose annotations or mode state their result.
func (c *container) needsVerdict() bool {
	return c.isTask() && !c.pod.runtime.config.KeepReady && !c.pinned && !c.hasUnknownResult()
}

// rejectsGuess is called once the container's result would be a guess. It reports whether that rules the result out,
// which it does unless Config.AssumeSuccess accepts it.
func (c *container) rejectsGuess() bool {
	if !c.needsVerdict() {
		return false
	}
	assume := c.pod.runtime.config.AssumeSuccess
	_, stated := c.describedExit()
	return stated || assume == nil || c.pod.role.isVerdict || !assume(c.Image)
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

// watchMissingFiles notes the files that a script looks for or lists in an unknown image. The real one may have them, so a test
// such as [ -x /app/migrate ] decides nothing. Images leave /tmp empty.
func (c *container) watchMissingFiles() {
	c.missing = nil
	if c.image.Known || !c.needsVerdict() {
		return
	}
	note := func(name string) {
		if len(c.missing) < maxMissing && !vfs.Within(name, "/tmp") && !slices.Contains(c.missing, name) {
			c.missing = append(c.missing, name)
		}
	}
	c.processes.FS.OnMissing = note
	c.processes.FS.OnList = func(dir string) {
		if c.isMadeUp(dir) {
			note(path.Join(dir, "*"))
		}
	}
}

// isMadeUp reports whether an absolute path is among the files with which the simulator fills an unknown image.
func (c *container) isMadeUp(name string) bool {
	return !c.image.Known && path.IsAbs(name) && c.image.Files.Has(path.Clean("."+name))
}

// lacksImageFiles reports whether the script has looked for such a file, and has not created it since.
func (c *container) lacksImageFiles() bool {
	isAbsent := func(name string) bool {
		_, err := c.processes.FS.As(vfs.User{}).Lstat(name)
		return err != nil
	}
	return len(c.missing) == maxMissing || slices.ContainsFunc(c.missing, isAbsent)
}

// awaitResult gives up on the container's command. It gets a result only if one is stated, or a grader assumes one.
func (c *container) awaitResult(what string) {
	if c.pod.confidential() { // what may quote an argument
		what = "the container's command"
	}
	if c.exitAsDescribed(what) || c.exitAsAssumed(imagemodel.GuessedResult, what) {
		return
	}
	c.NotSimulated = notSimulatedMessage(what, "the container has no result. "+c.remedy())
	c.event(corev1.EventTypeWarning, "NotSimulated", c.NotSimulated)
	c.pod.markChanged()
	c.standIn()
}

// remedy ends with a command, which the rule not-simulated of diagnose prints on a line of its own.
func (c *container) remedy() string {
	if c.pod.runtime.config.Graded {
		return "The lab does not describe its image, so use a program from kuberow docs shell"
	}
	return "Run the cluster on Docker, or state that it succeeds with: " + SuccessCommand(c.Image)
}

// SuccessCommand returns the command that lets the waiting containers of an image succeed.
func SuccessCommand(image string) string {
	return "kuberow image " + imagemodel.WithoutTag(image) + " --task-exit-code=0"
}

// acceptResult ends the wait of a container once its pod's annotations or its image's description state how it exits.
func (c *container) acceptResult() {
	if c.NotSimulated == "" {
		return
	}
	c.planExit()
	if code, stated := c.describedExit(); stated && !c.pinned {
		c.pinned = true
		c.exitAt(c.now(), code)
		c.notSimulated("the container's command", statedOutcome(code))
		c.pod.markChanged()
	}
	if !c.pinned {
		return
	}
	c.NotSimulated = ""
	if c.planned != nil && c.planned.at.Before(c.now()) {
		c.planned.at = c.now()
	}
}
