package simulator

// The exit of a container whose program did not run can be stated by a description, or assumed by a grader.

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"kuberow/internal/model/imagemodel"
	"kuberow/simulator/internal/images"
)

// DescriptionOf returns the description that the simulator applies to an image, or nil.
func DescriptionOf(reference string, all imagemodel.Descriptions) *imagemodel.Description {
	return images.Described(reference, all).Description
}

// isDescribedTask reports whether the container starts a described image, but not as a server.
func (c *container) isDescribedTask() bool {
	if !c.isDescribed() {
		return false
	}
	_, exits := c.describedExit()
	return exits || len(c.image.Description.Ports) == 0 && c.needsVerdict()
}

// describedExit returns the exit code that a description states. An image with ports can also run tasks, such as a
// migration, but its default command is the server, unless a code is stated for all tasks.
func (c *container) describedExit() (code int, stated bool) {
	if code, stated := c.pod.runtime.descriptions.TaskExitCode(c.Image); stated && c.isTask() {
		return code, true
	}
	d := c.image.Description
	if d == nil || d.ExitCode == nil {
		return 0, false
	}
	if hasOwnTask := c.isTask() && !c.isDescribed(); !hasOwnTask && len(d.Ports) > 0 {
		return 0, false
	}
	return *d.ExitCode, true
}

// exitAsDescribed ends the container with the stated exit code, if that applies.
func (c *container) exitAsDescribed(what string) bool {
	code, stated := c.describedExit()
	if !stated || c.pinned || c.hasUnknownResult() {
		return false
	}
	c.notSimulated(what, statedOutcome(code))
	c.exitShortly(code)
	return true
}

func statedOutcome(code int) string {
	return fmt.Sprintf("the container exits with code %d, as stated for its image", code)
}

// mayComplete reports whether the container is a main one of a pod that does not restart it after a success.
func (c *container) mayComplete() bool {
	return c.pod.spec.Spec.RestartPolicy != corev1.RestartPolicyAlways && isMain(c.pod.spec, c.Name) && !c.pinned
}

// exitAsAssumed ends the container if Config.AssumeExit chooses an exit code for it.
func (c *container) exitAsAssumed(kind imagemodel.GuessKind, what string) bool {
	assume := c.pod.runtime.config.AssumeExit
	if assume == nil {
		return false
	}
	code, exits := assume(c.identified(imagemodel.Guess{Kind: kind, What: what}))
	if exits {
		c.warnNotSimulated(what, fmt.Sprint("the container is assumed to exit with code ", code))
		c.exitShortly(code)
	}
	return exits
}

// exitShortly gives a task the time that the container would have with an annotation. A server fails as it starts.
func (c *container) exitShortly(code int) {
	at := c.now()
	if once, after := c.runsOnce(); once {
		at = at.Add(after)
	}
	c.pinned = true
	c.exitAt(at, code)
	c.pod.markChanged()
	c.standIn()
}

// ownDescription returns that of the container's image, with the ports that the container chooses.
func (c *container) ownDescription() *imagemodel.Description {
	d := c.pod.runtime.lookupImage(c.pod.spec, c.Image).Description
	if d == nil || !d.Varies() {
		return d
	}
	return d.For(placeholderPorts(c.spec()), c.declaredEnv)
}

// isAssumedToWork reports whether a grader replaces the container's program with a stand-in.
func (c *container) isAssumedToWork() bool {
	assume := c.pod.runtime.config.AssumeWorks
	return assume != nil && assume(c.pod.spec, c.Name)
}
