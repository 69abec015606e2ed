package kernel

import (
	"cmp"
	"fmt"
	"io/fs"
	"math"
	"path"
	"slices"
	"strings"
	"time"

	"kuberow/simulator/internal/vfs"
)

// Program is the code of a process. It returns the exit status.
// A killed program is unwound by a panic from its next kernel call: deferred calls run, and must not recover.
type Program func(p *Process) int

// Process is a running program.
type Process struct {
	Container *Container
	PID, PPID int
	Args      []string
	Env       []string // NAME=value; shared with other processes, so replace it instead of modifying it
	Dir       string
	Umask     fs.FileMode
	Root      *vfs.FS // replaces the container's files after chroot
	Deadline  Instant // for a Wait that has none of its own

	session  *session
	group    *Process // the leader of the process group
	rescuer  *rescuer
	remote   *Process // see RunIn
	files    [MaxFiles]*File
	handlers []handler
	cleanups []func()
	memory   int64
	bytes    int // of work that does not add up to a step yet
	execs    int

	timer     Timer      // resumes the process
	program   Program    // nil once it has returned
	coroutine *coroutine // nil unless the program is in progress

	ignored                uint32 // one bit per signal
	lingering, interrupted bool
	killed, done           bool
	exit                   Exit
	exited                 WaitQueue
}

// unwind is the panic that ends a killed program.
type unwind struct{}

func (p *Process) start(program Program) {
	c := p.Container
	k := p.Kernel()
	c.processes++
	c.pids.last++
	p.PID = c.pids.last
	c.pids.processes = append(c.pids.processes, p)
	k.coroutines[p] = struct{}{}
	p.program = program
	p.timer = Timer{kernel: k, process: p}
	p.timer.reset(k.now)
}

func (p *Process) execute() {
	defer func() {
		if r := recover(); r != nil && !Unwinding(r) {
			message := fmt.Sprintf("the simulation of %s failed: %v", p.Name(), r)
			p.Container.Kill(Exit{Code: 139, Reason: ReasonPanic, Message: message})
		}
	}()
	p.unwindIfKilled()
	code := p.program(p)
	if !p.killed {
		p.exit.Code = code & 0xff
	}
}

// Unwinding reports whether a recovered value is the panic that ends a killed program. It must be passed on.
func Unwinding(recovered any) bool {
	_, ok := recovered.(unwind)
	return ok
}

// run continues the process when its timer fires.
func (p *Process) run() {
	k := p.Kernel()
	if p.program != nil {
		if p.coroutine == nil {
			p.coroutine = k.takeCoroutine()
		}
		k.current = p
		blocked, _ := p.coroutine.resume()
		k.current = nil
		if blocked {
			return
		}
		k.setSpare(p.coroutine)
		p.program = nil
		p.coroutine = nil
		delete(k.coroutines, p)
		if p.lingering && !p.killed {
			return
		}
	}
	p.release()
	p.finish()
}

func (p *Process) release() {
	for _, cleanup := range slices.Backward(p.cleanups) {
		cleanup()
	}
	p.timer.Stop()
	p.Container.memory.Charge(-p.memory)
	p.cleanups = nil
	p.handlers = nil
	p.ignored = 0
	p.memory = 0
}

func (p *Process) finish() {
	c := p.Container
	p.done = true
	for fd := range p.files {
		p.SetFile(fd, nil)
	}
	c.processes--
	c.pids.processes = slices.DeleteFunc(c.pids.processes, func(other *Process) bool { return other == p })
	p.Args = []string{strings.Clone(p.Name())}
	p.Env = nil
	if p == c.main {
		c.Kill(p.exit)
	}
	p.exited.Wake()
	if s := p.session; p == s.leader && s.onExit != nil && !c.kernel.closed {
		p.exit.Assumed = s.assumed
		s.onExit(p.exit)
	}
}

func (p *Process) kill(exit Exit) {
	if !p.done && !p.killed {
		p.killed = true
		p.exit = exit
		p.timer.reset(p.Now())
	}
}

func (p *Process) unwindIfKilled() {
	if p.killed && p.Kernel().current == p {
		panic(unwind{})
	}
}

// Exit ends the process with a status. If the process itself calls it, it does not return.
func (p *Process) Exit(code int) {
	p.kill(Exit{Code: code & 0xff})
	p.unwindIfKilled()
}

// Forever is a duration that never passes.
const Forever time.Duration = math.MaxInt64

// Linger keeps the process alive without a coroutine, for d or until it is killed. Its files, signal handlers and
// OnExit functions stay in place. A server or a sleep ends with "return p.Linger(d)".
func (p *Process) Linger(d time.Duration) int {
	p.unwindIfKilled()
	p.lingering = true
	p.timer.Stop()
	if d != Forever {
		p.timer.reset(p.Now().Add(d))
	}
	return 0
}

// OnExit registers a function to call when the process has ended. It must not block.
func (p *Process) OnExit(cleanup func()) { p.cleanups = append(p.cleanups, cleanup) }

// Fork starts a child with the same arguments, environment, directory and files.
// The caller can change those until it next blocks.
func (p *Process) Fork(program Program) *Process {
	p.unwindIfKilled()
	if err := p.Container.checkProcessLimits(); err != nil {
		p.Abort(ReasonProcesses, "%v", err)
	}
	child := &Process{
		Container: p.Container, PPID: p.PID, Args: p.Args, Env: p.Env, Dir: p.Dir, Umask: p.Umask, Root: p.Root,
		session: p.session, group: p.group, rescuer: p.rescuer, ignored: p.ignored,
	}
	for fd, file := range p.files {
		child.SetFile(fd, file)
	}
	child.start(program)
	return child
}

// Join waits for another process to exit and returns its status.
func (p *Process) Join(other *Process) int {
	for !other.done {
		other.exited.park(p, Instant{})
	}
	return other.exit.Code
}

// Result returns how the process ended, and whether it has.
func (p *Process) Result() (Exit, bool) { return p.exit, p.done }

// Exited returns the queue that is woken when the process ends.
func (p *Process) Exited() *WaitQueue { return &p.exited }

// Next returns when the command that p belongs to next continues by itself, or zero if it waits only for input.
// The background jobs of an interactive shell do not count.
func (p *Process) Next() time.Time {
	return p.Container.next(func(other *Process) bool {
		if other.session != p.session {
			return false
		}
		r := other.rescuer
		return r == nil || other.group == r.process.group || r.waiting
	})
}

// SameCommand reports whether both processes descend from one call of Container.Start.
func (p *Process) SameCommand(other *Process) bool { return other != nil && p.session == other.session }

// Kernel returns the process's kernel.
func (p *Process) Kernel() *Kernel { return p.Container.kernel }

// Now returns the virtual time.
func (p *Process) Now() time.Time { return p.Container.kernel.now }

// FS returns the container's files. Pass names through Path first.
func (p *Process) FS() *vfs.FS { return cmp.Or(p.Root, p.Container.FS) }

// Name returns the name of the program, without a title such as that of "nginx: worker process".
func (p *Process) Name() string {
	name, _, _ := strings.Cut(p.Args[0], ": ")
	return path.Base(name)
}

// Getenv returns the value of an environment variable, or "".
func (p *Process) Getenv(name string) string {
	for _, pair := range slices.Backward(p.Env) {
		if rest, ok := strings.CutPrefix(pair, name); ok && strings.HasPrefix(rest, "=") {
			return rest[1:]
		}
	}
	return ""
}
