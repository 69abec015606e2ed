// Package shell is the POSIX shell of simulated containers, modelled on BusyBox ash.
//
// mvdan.cc/sh parses commands and expands words. Statements are evaluated here, on the processes of package kernel,
// because that library's interpreter uses goroutines, the wall clock and the host's pipes.
// As in a real shell, a subshell is a new process with a copy of the shell's state.
package shell

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"mvdan.cc/sh/v3/syntax"

	"kuberow/simulator/internal/coreutils"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/vfs"
)

// Programs returns the shell under each of its names.
func Programs() map[string]kernel.Program {
	return map[string]kernel.Program{"sh": run, "ash": run, "dash": run, "bash": run}
}

type shell struct {
	p *kernel.Process
	inherited

	interactive      bool
	fromArgument     bool // started with -c, and not a subshell
	catchesInterrupt bool // see catchInterrupt
	history          []string
	jobs             []*job

	traps         map[kernel.Signal]string
	pending       []kernel.Signal // caught, but their traps have not run yet
	inTrap        bool
	trapStatus    int  // $? when the running trap began
	interruptible bool // in a wait that a trapped signal ends
	abandon       int  // if not 0, the status with which the script or the typed line is abandoned

	jump        jump
	jumpLevels  int
	substStatus int  // of the current command's last substitution
	unusedWords int  // see wordStart
	redirecting bool // the words being expanded belong to redirections
	replacement *replacement

	substituted []int // the descriptors of <( )

	operands [2]string // see expandOperands
	globs    globWeight

	memory  int // bytes charged to the process
	scratch int // the part of memory that is released when the current statements end
}

// inherited is the state that a subshell copies.
type inherited struct {
	name      string // $0
	params    []string
	pid       int // $$
	lastJob   int // $!
	status    int // $?
	bash      bool
	dash      bool
	options   option
	vars      map[string]variable
	varUsers  *int                // the shells that share vars; store copies it if there are several
	environ   []string            // the exported variables; nil if they have changed
	locals    map[string]variable // the outer values of the current function's local variables
	functions map[string]*syntax.Stmt
	found     map[string]string // programs found in PATH; shared with subshells until PATH changes
	aliases   map[string]string
	expanding []string // aliases in progress
	optOffset int      // position of getopts within an argument

	started    time.Time // for $SECONDS
	sourced    string    // for $BASH_SOURCE
	lastArg    string    // for $_
	pipeStatus []string  // nil unless the last command was a pipeline
	errorTrap  errorTrap
	calls      int // functions in progress

	line       uint // for messages; 0 unless the commands come from a file
	firstLine  uint // of the command being run
	depth      int
	loops      int
	conditions int // enclosing contexts in which set -e does not apply
}

// jump is a pending break, continue or return. Statements do nothing until it has reached its target.
type jump int

const (
	noJump jump = iota
	jumpBreak
	jumpContinue
	jumpReturn
)

// stop is the panic that leaves all statements. An interactive shell survives it unless exit is set.
type stop struct {
	status  int
	exit    bool
	discard bool // it leaves only the top-level command, or a subshell
}

// replacement is the program that takes over the process after exec.
type replacement struct {
	program   kernel.Program
	args, env []string
}

func run(p *kernel.Process) int {
	s := &shell{p: p, inherited: inherited{name: p.Args[0], pid: p.PID, bash: p.Name() == "bash"}}
	s.dash = p.Name() == "dash" || p.Name() == "sh" && coreutils.IsDebian(p)
	s.started = p.Now()
	return s.main(func() {
		s.importEnvironment()
		s.start(p.Args[1:])
	})
}

func (s *shell) start(args []string) {
	args, mode := s.parseOptions(args, "cisl")
	s.params = args
	switch {
	case strings.Contains(mode, "c"):
		if len(args) == 0 {
			s.fail("-c requires an argument")
		}
		s.params = args[1:]
		if len(args) > 1 {
			s.name = args[1]
			s.params = args[2:]
		}
		s.fromArgument = true
		s.catchInterrupt()
		s.runText(args[0], true)
	case len(args) > 0 && !strings.Contains(mode, "s"):
		text := s.readScript(args[0])
		s.name = args[0]
		s.params = args[1:]
		s.line = 1
		s.catchInterrupt()
		s.runText(text, false)
	case strings.Contains(mode, "i") || s.p.Terminal(0) != nil && s.p.Terminal(1) != nil:
		s.interact()
	default:
		for input := (&source{readLine: s.readStdinLine}); !input.ended && s.jump == noJump; {
			s.runNext(input, false)
		}
	}
}

func (s *shell) readScript(name string) string {
	file, err := s.p.Open(name, vfs.Read)
	if err != nil {
		s.fail("can't open '%s': %v", name, err)
	}
	defer file.Close()
	var text strings.Builder
	if _, err := kernel.Copy(scratchWriter{s, &text, 1}, file); err != nil {
		s.fail("can't read '%s': %v", name, err)
	}
	return text.String()
}

// main runs the body of a shell or subshell, then its EXIT trap or its replacement.
func (s *shell) main(body func()) int {
	s.catch(body)
	if action := s.traps[0]; action != "" && s.replacement == nil {
		s.jump = noJump
		s.abandon = 0
		s.catch(func() { s.runTrap(action) })
	}
	if r := s.replacement; r != nil {
		s.alloc(size(r.args) + size(r.env) - s.memory)
		s.p.Env = r.env
		return s.p.Become(r.program, r.args)
	}
	return s.status
}

// catch runs body until it returns or stops, and reports whether it asked to exit.
func (s *shell) catch(body func()) (exit bool) {
	defer func() {
		switch r := recover().(type) {
		case nil:
		case stop:
			s.status = r.status
			s.unusedWords = 0
			exit = r.exit
		default:
			panic(r)
		}
	}()
	body()
	return false
}

func (s *shell) exit(status int) { panic(stop{status: status, exit: true}) }

func (s *shell) errorf(format string, args ...any) {
	prefix := s.name
	if s.line > 0 {
		prefix = fmt.Sprintf("%s: line %d", s.name, s.line)
	}
	fmt.Fprintf(s.p.Stderr(), "%s: %s\n", prefix, fmt.Sprintf(format, args...))
}

// fail reports an error that ends a script.
func (s *shell) fail(format string, args ...any) {
	s.errorf(format, args...)
	panic(stop{status: 2})
}

// fork starts a subshell. It does not block, so the caller can still change the descriptors of its new children.
func (s *shell) fork(body func(child *shell)) *kernel.Process {
	child := &shell{inherited: s.inherited, jobs: slices.Clone(s.jobs), history: slices.Clip(s.history)}
	*s.varUsers++
	child.locals = maps.Clone(s.locals)
	child.functions = maps.Clone(s.functions)
	child.aliases = maps.Clone(s.aliases)
	child.p = s.p.Fork(func(p *kernel.Process) int {
		defer func() { *child.varUsers-- }()
		p.Work(fieldCost * (len(child.vars) + len(child.functions) + len(child.aliases)))
		return child.main(func() { body(child) })
	})
	child.alloc(s.memory - s.scratch)
	return child.p
}
