package kernel

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"kuberow/internal/model/imagemodel"
	"kuberow/simulator/internal/vfs"
)

// ContainerConfig describes a container. The kernel never modifies its slices and maps, so they may be shared.
type ContainerConfig struct {
	ID       string // seeds the container's random numbers
	Hostname string
	FS       *vfs.FS
	Env      []string // NAME=value, without duplicates
	Dir      string   // the default is /

	// Programs implements the image's Binary files. A binary without an entry is not simulated.
	Programs map[string]Program
	// UnknownImage makes a missing program "not simulated" instead of "not found".
	UnknownImage bool
	// Guessed lists what the unknown image sets and the pod does not, among PATH, HOME, PWD, UID and EUID.
	Guessed []string
	// SharePIDs is a container whose processes this one can see and signal.
	SharePIDs *Container
	// Network is the pod's network, for the programs that use it.
	Network any
	// MemoryLimit is the limit for Reserve in bytes, or zero for none.
	MemoryLimit int64
	// Keeper, if set, serves Process.KeepMemory.
	Keeper Keeper

	// OnSkip reports that a long clock jump skipped this much of the container's run.
	OnSkip func(gap time.Duration)
	// OnMissing receives what Process.Missing reports. It must not block.
	OnMissing func(what string)
	// OnGuess receives what Process.Guess reports. It must not block.
	OnGuess func(guess imagemodel.Guess, what string)
	// AssumeDownload, if set, decides whether a placeholder responds for a host on the internet. It must not block.
	AssumeDownload func(host string) bool
}

// Container is a set of processes that share files and limits.
type Container struct {
	ContainerConfig
	Started time.Time
	// OnShell, if set, is called whenever the main command or one of its descendants starts a shell. It must not block.
	OnShell func()

	kernel    *Kernel
	pids      *pidSpace
	main      *Process
	processes int
	exit      *Exit // set once the container is ending
	random    rand.PCG
	reserved  int64

	memory              vfs.Quota
	cpu                 throttle
	steps, roundSteps   int64
	round, skippedRound uint64
	work, skipped       time.Duration
	output              int64
	outputMinute        time.Duration
}

type pidSpace struct {
	last      int
	processes []*Process // by PID
}

// NewContainer returns a container without processes. The kernel keeps no reference to an idle container.
func (k *Kernel) NewContainer(config ContainerConfig) *Container {
	c := &Container{ContainerConfig: config, Started: k.now, kernel: k, pids: &pidSpace{}}
	if config.SharePIDs != nil {
		c.pids = config.SharePIDs.pids
		c.SharePIDs = nil
	}
	if config.FS != nil {
		config.FS.Proc = c.procFile
	}
	c.memory = vfs.Quota{Limit: k.config.Limits.Memory, Parent: &k.memory}
	hash := fnv.New64a()
	hash.Write([]byte(config.ID))
	c.random.Seed(hash.Sum64(), 0)
	return c
}

// Command is a container's main command, an exec, a probe or a hook.
type Command struct {
	Args    []string
	Program Program // if set, it runs instead of the file that Args[0] names

	// The streams are used inside the kernel, so each is a Pipe or never blocks. nil means /dev/null.
	// The kernel does not close them.
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	Terminal       *Terminal // replaces the three streams

	OnExit func(Exit) // called inside the kernel; it must not block
	// OnUnanswered receives what Process.Unanswered reports. It must not block.
	OnUnanswered func(what string)
}

// Exit is the result of a process.
type Exit struct {
	Code            int
	Reason, Message string             // set if the container was killed for exceeding a limit
	NotSimulated    *NotSimulatedError // set if the command was abandoned; Code is then StatusNotSimulated
	Assumed         string             // the first thing that a process of the command passed to Assume
}

// session is what the processes of one Command share.
type session struct {
	leader *Process
	stderr io.Writer // for the simulator's own messages, which scripts cannot redirect
	onExit func(Exit)
	steps  int // in this time slice

	assumed      string
	onUnanswered func(what string)
}

func (s *session) report(message string) {
	line := []byte("kuberow: " + message + "\n")
	if stream, ok := s.stderr.(interface{ force([]byte) }); ok {
		stream.force(line)
	} else if s.stderr != nil {
		_, _ = s.stderr.Write(line) // the message is also part of the Exit
	}
}

// ErrNotRunning is returned by Start once a container has ended.
const ErrNotRunning vfs.Error = "container is not running"

// Start starts a command, which first runs when the caller returns to the kernel. The first command is the main one:
// the container ends when it exits. If the program cannot be executed, the error has runc's wording.
func (c *Container) Start(command Command) (*Process, error) {
	if c.exit != nil || c.kernel.closed {
		return nil, ErrNotRunning
	}
	if len(command.Args) == 0 {
		return nil, vfs.Error("no command specified")
	}
	if err := c.checkProcessLimits(); err != nil {
		return nil, err
	}
	p := &Process{Container: c, Args: command.Args, Env: c.Env, Dir: cmp.Or(c.Dir, "/"), Umask: 0o022}
	program := command.Program
	if program == nil {
		var err error
		if program, err = p.Lookup(p.Args[0]); err != nil {
			return nil, startError(p.Args[0], err)
		}
	}
	if c.main == nil {
		c.main = p
	}
	p.group = p
	p.connect(command)
	p.start(program)
	return p, nil
}

func startError(name string, err error) error {
	if !strings.Contains(name, "/") {
		return fmt.Errorf("exec: %q: executable file not found in $PATH", name)
	}
	return fmt.Errorf("exec: %q: stat %s: %s", name, name, strings.ToLower(err.Error()))
}

func (p *Process) connect(command Command) {
	if t := command.Terminal; t != nil {
		command.Stdin = t
		command.Stdout = t
		command.Stderr = t
		t.foreground = p
		if p.Getenv("TERM") == "" {
			p.Env = append(slices.Clip(p.Env), "TERM=xterm")
		}
	}
	p.session = &session{leader: p, stderr: command.Stderr, onExit: command.OnExit, onUnanswered: command.OnUnanswered}
	if command.Stdin == nil {
		command.Stdin = null{}
	}
	p.SetFile(0, &File{Reader: command.Stdin, Terminal: command.Terminal})
	for i, w := range []io.Writer{command.Stdout, command.Stderr} {
		if w == nil {
			w = null{}
		} else if p == p.Container.main {
			w = logWriter{p.Container, w}
		}
		p.SetFile(i+1, &File{Writer: w, Terminal: command.Terminal})
	}
}

func (c *Container) checkProcessLimits() error {
	limits := &c.kernel.config.Limits
	if c.processes >= limits.Processes {
		return fmt.Errorf("too many processes: a simulated container may run %d", limits.Processes)
	}
	if len(c.kernel.coroutines) >= limits.ClusterProcesses {
		return fmt.Errorf("too many processes: all simulated containers together may run %d", limits.ClusterProcesses)
	}
	return nil
}

// Kill ends all processes. The main command's result is exit.
func (c *Container) Kill(exit Exit) {
	if c.exit != nil {
		return
	}
	c.exit = &exit
	if exit.Reason != "" && c.OnMissing != nil {
		c.OnMissing("more than the simulator allows (" + exit.Message + ")")
	}
	for _, p := range c.Processes() {
		if p.Container != c {
			continue
		}
		if exit.Message != "" && p == p.session.leader {
			p.session.report(exit.Message)
		}
		if p == c.main {
			p.killed = false
			p.kill(exit)
		} else {
			p.kill(Exit{Code: SIGKILL.Status(), Reason: exit.Reason, Message: exit.Message})
		}
	}
}

// Kernel returns the container's kernel.
func (c *Container) Kernel() *Kernel { return c.kernel }

// Main returns the main process, or nil before the first Start.
func (c *Container) Main() *Process { return c.main }

// Processes returns the processes that the container can see, by PID.
func (c *Container) Processes() []*Process { return slices.Clone(c.pids.processes) }

// Rand returns the container's random numbers.
func (c *Container) Rand() *rand.Rand { return rand.New(&c.random) }

// Next returns when a process of the container is next due, or zero if none waits for a time.
func (c *Container) Next() time.Time {
	return c.next(func(p *Process) bool { return p.Container == c })
}

func (c *Container) next(match func(*Process) bool) (next time.Time) {
	for _, p := range c.pids.processes {
		if !match(p) {
			continue
		}
		if due := p.due(); !due.IsZero() && (next.IsZero() || due.Before(next)) {
			next = due
		}
	}
	return next
}

// Usage is what a container has consumed.
type Usage struct {
	Steps     int64
	CPU       time.Duration // modelled: a busy loop uses one core; includes AddCPU
	Skipped   time.Duration // time that clock jumps skipped, in which nothing was counted
	Memory    int64         // bytes charged now
	Processes int
}

// Usage returns the container's counters.
func (c *Container) Usage() Usage {
	cpu := c.work + time.Duration(c.steps)*(time.Second/time.Duration(c.kernel.config.Limits.Steps))
	memory := c.memory.Used() + c.reserved
	return Usage{Steps: c.steps, CPU: cpu, Skipped: c.skipped, Memory: memory, Processes: c.processes}
}

// AddCPU adds modelled work, such as serving a request, to the container's usage. It delays nothing.
func (c *Container) AddCPU(d time.Duration) { c.work += d }

// Reserve adds n modelled bytes to the container's usage until the process exits. Nothing is allocated.
// If they exceed MemoryLimit, the container is killed and Reserve does not return.
func (p *Process) Reserve(n int64) {
	c := p.Container
	if c.MemoryLimit > 0 && n >= c.MemoryLimit-c.reserved {
		p.Abort(ReasonMemory, "out of memory: the container's limit is %d MiB", c.MemoryLimit>>20)
	}
	c.reserved += n
	p.OnExit(func() { c.reserved -= n })
}
