package simulator

import (
	"errors"

	"kuberow/controllers/kubelet"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/machine"
)

var errSuspended = errors.New(
	"the container is suspended until its variables and volumes can be read again; see the pod's events")

// suspend keeps a restored container running without its inputs, and so without its command. It ends only when it is
// killed, or as its annotations specify.
func (c *container) suspend() {
	spec := c.spec()
	c.suspended = true
	c.create(kubelet.ContainerConfig{Pod: c.pod.spec, Container: spec})
	command := kernel.Command{Args: []string{"suspended"}, Program: machine.Idle}
	// A placeholder does not depend on the inputs. Imports often lack them, and their Services should still respond.
	if !c.image.Known && len(spec.Command)+len(spec.Args) == 0 || c.pod.runtime.config.Imported {
		command.Program = c.placeholder()
	}
	_, _ = c.processes.Start(command) // at the cluster's process limit, the container waits without a process
}

// ResumeSuspended starts the command of a container that Resume had no configuration for. Other programs have run
// since, so even a trivial command cannot be replayed.
func (r *Runtime) ResumeSuspended(id string, config kubelet.ContainerConfig) {
	role, _ := r.roleOf(r.ctx, config.Pod) // after an error, no result is assumed
	r.withContainer(id, func(c *container) {
		if !c.running() || !c.suspended {
			return
		}
		c.pod.role = role
		if c.isInterrupted(config) {
			c.interrupt(c.now(), "script")
			return
		}
		if own := c.pod.scratch[c.ID]; own != nil && r.storage.scratch != nil { // run mounts its files again
			r.storage.scratch[c.ID] = own.changes()
		}
		c.releaseProcesses(kernel.SIGKILL.Status())
		r.kernel.Run() // frees the placeholder's ports
		c.suspended = false
		c.usage = usageHistory{}
		c.adoptSpec(config)
		c.rerunEvent("command", "starts again, now that its inputs can be read")
		r.reports.resuming = true
		_ = c.run(config) // the container's status shows the error
		r.restoreScratch()
		r.reports.resuming = false
		c.pod.markChanged()
	})
}
