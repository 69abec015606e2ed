package login

import (
	"context"
	"time"

	"kuberow/controllers/kubelet/simulated/internal/kernel"
	"kuberow/internal/simulation/nodeos"
)

// startSteps is the cost of a native program or an ssh connection. It limits a loop to 50 of them per second.
const startSteps = 20

// native returns a program that runs outside the kernel. Its simulated process performs its system calls.
func (l *Login) native(name string) kernel.Program {
	return func(p *kernel.Process) int {
		p.Step(startSteps)
		command := nodeos.Command{
			Args: append([]string{name}, p.Args[1:]...), Env: p.Env, Dir: p.Dir, Terminal: p.Terminal(0) != nil,
			APIHosts: []string{l.ControlPlane, l.Machines[l.ControlPlane].Address},
		}
		if p.Container.Hostname == l.ControlPlane {
			command.APIHosts = append(command.APIHosts, "localhost", "127.0.0.1")
		}
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		run := &nativeRun{kernel: p.Kernel()}
		go func() {
			run.finish(l.Native(ctx, command, func(call nodeos.Call) nodeos.Reply { return run.submit(ctx, call) }))
		}()
		return run.serve(p)
	}
}

// nativeRun passes calls into the kernel, whose lock guards its fields.
type nativeRun struct {
	kernel  *kernel.Kernel
	changed kernel.WaitQueue
	pending []pendingCall
	reader  *kernel.Process // for the latest ReadInput

	exited bool
	status int
	err    error
}

type pendingCall struct {
	nodeos.Call
	reply chan nodeos.Reply // buffered, so that the kernel never waits
}

func (r *nativeRun) submit(ctx context.Context, call nodeos.Call) nodeos.Reply {
	replies := make(chan nodeos.Reply, 1)
	r.kernel.Do(func() {
		r.pending = append(r.pending, pendingCall{call, replies})
		r.changed.Wake()
	})
	select {
	case reply := <-replies:
		return reply
	case <-ctx.Done():
		return nodeos.Reply{Error: ctx.Err().Error()}
	}
}

func (r *nativeRun) finish(status int, err error) {
	r.kernel.Do(func() {
		r.exited = true
		r.status = status
		r.err = err
		r.changed.Wake()
	})
}

func (r *nativeRun) serve(p *kernel.Process) int {
	defer func() {
		if r.reader != nil {
			r.reader.Exit(0)
		}
	}()
	for {
		if err := p.Wait(&r.changed, time.Time{}, func() bool { return r.exited || len(r.pending) > 0 }); err != nil {
			return p.Errorf("%v", err)
		}
		if r.err != nil {
			return p.NotSimulated("%s (%v)", p.Name(), r.err)
		}
		if r.exited {
			return r.status
		}
		call := r.pending[0]
		r.pending = r.pending[1:]
		if call.Operation != nodeos.ReadInput {
			call.reply <- perform(p, call.Call)
			continue
		}
		// kubectl exec keeps writing while it waits for input.
		r.reader = p.Fork(func(reader *kernel.Process) int {
			call.reply <- perform(reader, call.Call)
			return 0
		})
	}
}
