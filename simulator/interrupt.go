package simulator

import (
	"path"
	"slices"
	"strings"
	"time"

	"kuberow/controllers/kubelet"
	"kuberow/internal/model/addons"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/vfs"
)

// The simulator cannot continue a script after it has restarted, and a second run would repeat the script's effects.
// So the container exits, as after a reboot of its node, and its restart policy decides what follows.

// interruptedCode and interruptedReason are what containerd reports after a reboot.
const (
	interruptedCode   = 255
	interruptedReason = "Unknown"
)

// isInterrupted reports whether a restored container was running a script in the simulator.
func (c *container) isInterrupted(config kubelet.ContainerConfig) bool {
	return c.isInterruptible() && runsScript(config) && !isTrivial(config)
}

func (c *container) isInterruptible() bool {
	ranHere := strings.HasPrefix(c.ID, Name+"://") && addons.Of(c.Image) == ""
	return !c.pod.runtime.config.RepeatScripts && ranHere && c.NotSimulated == ""
}

// runsScript reports whether a command passes arguments to a shell, or is a file in a volume. Any other is a modelled
// program, or one that does not run.
func runsScript(config kubelet.ContainerConfig) bool {
	words := slices.Concat(config.Command, config.Args)
	if len(words) == 0 {
		return false
	}
	namesShell := func(word string) bool { return slices.Contains(kernel.Shells, path.Base(word)) }
	program := words[0]
	if strings.Contains(program, "/") && !path.IsAbs(program) {
		program = path.Join("/", config.Container.WorkingDir, program)
	}
	if len(config.Command) == 0 && path.Ext(program) == ".conf" { // Redis's entrypoint passes it to the server
		return false
	}
	holdsProgram := func(m kubelet.Mount) bool { return path.IsAbs(program) && vfs.Within(program, path.Clean(m.Path)) }
	return slices.ContainsFunc(words[:len(words)-1], namesShell) || slices.ContainsFunc(config.Mounts, holdsProgram)
}

// interrupt ends the container. what is "script" or "server".
func (c *container) interrupt(now time.Time, what string) {
	if e := c.planned; e != nil && !e.at.After(now) {
		c.exit(e.at, e.code, e.reason)
		return
	}
	c.Message = "The simulator restarted with the kuberow server, and cannot continue a " + what
	c.restartEvent("so the " + what + " of container " + c.Name + " was interrupted")
	c.exit(now, interruptedCode, interruptedReason)
}
