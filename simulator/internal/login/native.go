package login

import (
	"context"
	"time"

	"kuberow/internal/model/nodeos"
	"kuberow/simulator/internal/kernel"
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

	discarded int // bytes written to a broken pipe
	brokenAt  kernel.Instant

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
	p.Handle(kernel.SIGPIPE, func() {}) // see forgiveBrokenPipe
	defer func() {
		if r.reader != nil {
			r.reader.Exit(0)
		}
	}()
	for {
		if err := p.Wait(&r.changed, kernel.Instant{}, func() bool { return r.exited || len(r.pending) > 0 }); err != nil {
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
			call.reply <- r.forgiveBrokenPipe(p, call.Call, perform(p, call.Call))
			continue
		}
		// kubectl exec keeps writing while it waits for input.
		r.reader = p.Fork(func(reader *kernel.Process) int {
			call.reply <- perform(reader, call.Call)
			return 0
		})
	}
}

// forgiveBrokenPipe delays SIGPIPE. On Linux, a short burst of output is in the pipe's buffer before a reader such as
// grep -q exits. Here the reader runs after each write, which would fail every such pipeline under pipefail.
func (r *nativeRun) forgiveBrokenPipe(p *kernel.Process, call nodeos.Call, reply nodeos.Reply) nodeos.Reply {
	const pipeBuffer, burst = 64 << 10, 2 * time.Second
	if reply.Error != kernel.ErrBrokenPipe.Error() {
		return reply
	}
	if r.discarded == 0 {
		r.brokenAt = p.Monotonic()
	}
	r.discarded += len(call.Data)
	if r.discarded > pipeBuffer || p.Monotonic().Sub(r.brokenAt) > burst {
		p.Exit(kernel.SIGPIPE.Status())
	}
	return nodeos.Reply{}
}
