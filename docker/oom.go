package docker

import (
	"context"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/events"

	"kuberow/controllers/kubelet"
	"kuberow/docker/dockerhost"
)

// On cgroup v2, a kubelet sets memory.oom.group, so that the kernel kills a whole container along with the process that
// exceeded the limit. No engine offers that setting, so the runtime does the killing, a moment later.

// killAfterOOM kills a container in which a process has been OOM-killed. If that fails, the next listing tries again.
func (r *Runtime) killAfterOOM(ctx context.Context, id string) {
	if !r.killsGroups() {
		return
	}
	if err := r.kill(ctx, id); err != nil && ctx.Err() == nil {
		r.Logger.Warn("cannot kill a container that exceeded its memory limit", "error", err)
	}
}

// correctOOMExit fails a container that exited between the kernel's kill and the runtime's. Otherwise a Job could
// complete although its worker was killed.
func (r *Runtime) correctOOMExit(c *kubelet.Container, state *container.State) {
	if state.OOMKilled && r.killsGroups() {
		c.ExitCode = 137
	}
}

// isPodContainer is false for a user's own container that has inherited a pod's labels from its image.
func isPodContainer(a events.Actor) bool {
	summary := container.Summary{Names: []string{"/" + a.Attributes["name"]}, Labels: a.Attributes}
	return a.Attributes[labelRole] == roleContainer && dockerhost.Created(summary)
}

func (r *Runtime) killsGroups() bool {
	f := r.abilities.probed()
	return f != nil && f.cgroupV2
}
