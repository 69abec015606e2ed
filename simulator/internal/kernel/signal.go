package kernel

import (
	"slices"
	"strconv"
	"strings"
)

// Signal is a Linux signal number. 0 is the shell's EXIT.
type Signal int

// The signals that the simulator itself uses.
const (
	SIGHUP   Signal = 1
	SIGINT   Signal = 2
	SIGQUIT  Signal = 3
	SIGKILL  Signal = 9
	SIGUSR1  Signal = 10
	SIGPIPE  Signal = 13
	SIGTERM  Signal = 15
	SIGCHLD  Signal = 17
	SIGCONT  Signal = 18
	SIGURG   Signal = 23
	SIGWINCH Signal = 28
)

var signalNames = strings.Fields(`EXIT HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT
	CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH POLL PWR SYS`)

// ParseSignal accepts a number, or a name with or without SIG.
func ParseSignal(name string) (Signal, bool) {
	n, err := strconv.Atoi(name)
	if err != nil {
		n = slices.Index(signalNames, strings.TrimPrefix(strings.ToUpper(name), "SIG"))
	}
	return Signal(n), n >= 0 && n < len(signalNames)
}

// String returns the name without SIG.
func (s Signal) String() string { return signalNames[s] }

// Status returns the exit status of a process that the signal killed.
func (s Signal) Status() int { return 128 + int(s) }

// Stops reports whether the signal would suspend a process, which is not simulated.
func (s Signal) Stops() bool { return s > SIGCONT && s < SIGURG }

func (s Signal) kills() bool {
	ignored := s == SIGCHLD || s == SIGCONT || s == SIGURG || s == SIGWINCH
	return s != 0 && !ignored && !s.Stops()
}

type handler struct {
	signal Signal
	call   func()
}

// Handle sets the function that a signal calls; nil restores the default action. The function runs in the sender's
// context, so it must not block. It may write to the process's streams and call Exit or Interrupt.
func (p *Process) Handle(signal Signal, call func()) {
	p.ignored &^= 1 << signal
	p.handlers = slices.DeleteFunc(p.handlers, func(h handler) bool { return h.signal == signal })
	if call != nil {
		p.handlers = append(p.handlers, handler{signal, call})
	}
}

// Ignore makes the process and its future children ignore a signal.
func (p *Process) Ignore(signal Signal) {
	p.Handle(signal, nil)
	p.ignored |= 1 << signal
}

// Handles reports whether the process has called Handle or Ignore for a signal.
func (p *Process) Handles(signal Signal) bool {
	return p.ignored&(1<<signal) != 0 || p.handler(signal) != nil
}

func (p *Process) handler(signal Signal) func() {
	for _, h := range p.handlers {
		if h.signal == signal {
			return h.call
		}
	}
	return nil
}

// Signal sends a signal. As on Linux, process 1 receives only the signals that it handles; Container.Kill ends it.
func (p *Process) Signal(signal Signal) {
	switch {
	case p.done || p.killed:
	case signal != SIGKILL && p.Handles(signal):
		if call := p.handler(signal); call != nil {
			call()
		}
	case p.PID != 1 && signal.kills():
		p.kill(Exit{Code: signal.Status()})
	}
}

// NewGroup makes the process the leader of a new process group.
func (p *Process) NewGroup() { p.group = p }

// SignalGroup signals every process in p's group.
func (p *Process) SignalGroup(signal Signal) {
	for _, other := range p.Container.Processes() {
		if other.group == p.group {
			other.Signal(signal)
		}
	}
}

// SignalSession signals every process that p's Command started, as after a timeout or a lost connection.
func (p *Process) SignalSession(signal Signal) {
	for _, other := range p.Container.Processes() {
		if other.session == p.session {
			other.Signal(signal)
		}
	}
}
