package simulator

import (
	"errors"
	"fmt"
	"net/http"
	"path"
	"slices"
	"strings"

	"kuberow/controllers/kubelet"
	"kuberow/controllers/kubelet/simapi"
	"kuberow/simulator/internal/kernel"
)

const maxActionOutput = 10 << 10

// fileReaders are the programs whose success depends only on files.
var fileReaders = []string{"cat", "ls", "test", "[", "stat", "grep", "true", "echo"}

// action is a probe or hook in progress.
type action struct {
	simapi.Action
	container *container
	output    []byte
	result    *simapi.Result
	late      bool // the kubelet is waiting for a report
}

// Poll starts a probe or hook unless it is in progress, and returns its result once there is one.
func (r *Runtime) Poll(id string, spec simapi.Action) (result simapi.Result, done bool) {
	found := r.withContainer(id, func(c *container) {
		before := c.pod.serverChanges
		i := slices.IndexFunc(c.actions, func(a *action) bool { return a.Name == spec.Name })
		if i < 0 {
			i = len(c.actions)
			c.actions = append(c.actions, &action{Action: spec, container: c})
			c.actions[i].start()
			r.kernel.Run()
		}
		a := c.actions[i]
		if a.result == nil {
			a.late = true
			return
		}
		result = *a.result
		done = true
		c.actions = slices.Delete(c.actions, i, i+1)
		if result.Steady = result.Steady && c.pod.serverChanges == before; result.Steady {
			c.pod.watch()
		}
	})
	if !found {
		return simapi.Result{Err: kernel.ErrNotRunning}, true
	}
	return result, done
}

func (a *action) start() {
	c := a.container
	switch ownHost := a.Host == "" || a.Host == c.pod.address().String(); {
	case c.processes == nil:
		a.finish(kernel.ErrNotRunning, false)
	case c.suspended:
		a.result = &simapi.Result{Err: errSuspended} // finish would assume success in an unknown image
	case c.replaced && a.Probe && (c.pinned || c.NotSimulated != "" || len(a.Command) > 0):
		a.finish(nil, true)
	case a.Probe && c.now().Before(c.skipsTo) && !c.pod.runtime.reports.jumpEnd.IsZero():
		c.pod.runtime.kernel.After(jumpLanding, a.start) // a suspended script must not fail its probes
	case a.GRPC:
		a.finish(c.pod.host.ProbeGRPC(uint16(a.Port)), false)
	case !ownHost:
		a.assume("the host field of a probe or hook")
	case a.Request != nil:
		a.get()
	case a.Port != 0:
		a.finish(c.pod.host.ProbeTCP(uint16(a.Port)), true)
	default:
		a.exec()
	}
}

func (a *action) get() {
	host := a.container.pod.host
	if a.HTTP2 {
		if err := host.ProbeHTTP2(a.Request, uint16(a.Port)); err != nil {
			a.finish(err, true)
			return
		}
	}
	host.ProbeHTTP(a.Request, a.Timeout, a.responded)
}

func (a *action) responded(status int, _ string, err error) {
	if err == nil && a.Probe && status >= http.StatusBadRequest {
		err = fmt.Errorf("HTTP probe failed with statuscode: %d", status)
	}
	a.finish(err, true)
}

func (a *action) exec() {
	c := a.container
	var process *kernel.Process
	unanswered := func(what string) {
		if a.result != nil { // a hook has left a process behind
			return
		}
		c.pod.host.Changed() // the server may be in another pod, so the probe must not rest
		a.assume(what)
		process.SignalSession(kernel.SIGKILL) // it might retry forever
	}
	process, err := c.processes.Start(kernel.Command{
		Args: a.Command, Stdout: a, Stderr: a, OnExit: a.exited, OnUnanswered: unanswered,
	})
	if err != nil {
		a.finish(&kubelet.StartError{ID: c.ID, Err: fmt.Errorf("unable to start container process: %w", err)}, false)
		return
	}
	if a.Timeout > 0 {
		timer := c.pod.runtime.kernel.After(a.Timeout, func() {
			a.finish(fmt.Errorf("command timed out: %q timed out after %s", strings.Join(a.Command, " "), a.Timeout), false)
			process.SignalSession(kernel.SIGKILL)
		})
		process.OnExit(timer.Stop)
	}
}

func (a *action) Write(b []byte) (int, error) {
	a.output = append(a.output, b[:min(len(b), maxActionOutput-len(a.output))]...)
	return len(b), nil
}

func (a *action) exited(e kernel.Exit) {
	switch c := a.container; {
	case e.NotSimulated != nil:
		a.assume(e.NotSimulated.What)
	case e.Code == 0:
		a.finish(nil, slices.Contains(fileReaders, path.Base(a.Command[0])))
	case c.replaced:
		a.assume("the container's command")
	default:
		a.finish(&kubelet.ExitError{Code: e.Code}, false)
	}
}

func (a *action) assume(what string) {
	a.container.notSimulated(what, "the "+strings.ToLower(a.Name[:1])+a.Name[1:]+" is assumed to succeed")
	a.guessedHook(what)
	if !a.container.replaced {
		a.container.reportStandIn("a probe or hook of container")
	}
	a.finish(nil, true)
}

func (a *action) finish(err error, steady bool) {
	if a.result != nil {
		return
	}
	if unknown, ok := errors.AsType[*kernel.NotSimulatedError](err); ok {
		a.assume(unknown.What)
		return
	}
	c := a.container
	stated := c.image.Description != nil && len(a.Command) == 0
	if err != nil && !c.image.Known && !stated && c.running() {
		a.assume("the image " + c.Image) // the real image may have the file or server that is missing here
		return
	}
	if p := a.container.pod; len(a.output) > 0 && p.readSecrets && p.confidential() {
		a.output = []byte("(hidden)") // the kubelet knows only the values that the pod's spec refers to
	}
	a.result = &simapi.Result{
		Err: err, Output: strings.ToValidUTF8(string(a.output), "\uFFFD"), Steady: steady && a.Probe && err == nil && !a.late,
	}
	if a.late {
		a.container.pod.markChanged()
	}
}

// watch makes the next change to the pod's files or listeners resume its resting probes.
func (p *pod) watch() {
	p.steady = true
	for c := range p.running {
		if c.stopWatch == nil && c.processes != nil {
			c.stopWatch = c.processes.FS.Watch(p.disturb)
		}
	}
}

func (p *pod) disturb() {
	if p.steady {
		p.markChanged()
	}
}
