package shell

import (
	"maps"
	"slices"
	"strconv"

	"kuberow/simulator/internal/kernel"
)

func (s *shell) trap(args []string) (status int) {
	_, args = s.flags(args, "")
	if len(args) == 0 {
		for _, signal := range slices.Sorted(maps.Keys(s.traps)) {
			s.p.Printf("trap -- %s %s\n", quote(s.traps[signal]), signal)
		}
		return 0
	}
	action := "-"
	if _, err := strconv.Atoi(args[0]); err != nil && len(args) > 1 {
		action = args[0]
		args = args[1:]
	}
	for _, name := range args {
		switch signal, ok := kernel.ParseSignal(name); {
		case name == "ERR" && s.bash && action == "-":
			s.errorTrap = errorTrap{}
		case name == "ERR" && s.bash:
			s.errorTrap = errorTrap{action: action, pid: s.p.PID, calls: s.calls}
		case name == "ERR" || name == "DEBUG" || name == "RETURN" || signal == kernel.SIGCHLD:
			s.p.NotSimulated("a trap for %s", name)
		case ok:
			s.setTrap(signal, action)
		default:
			s.errorf("trap: %s: invalid signal specification", name)
			status = 1
		}
	}
	return status
}

func (s *shell) setTrap(signal kernel.Signal, action string) {
	s.alloc(-len(s.traps[signal]))
	if action == "-" {
		delete(s.traps, signal)
		s.p.Handle(signal, s.defaultHandler(signal))
		return
	}
	s.alloc(len(action))
	if s.traps == nil {
		s.traps = map[kernel.Signal]string{}
	}
	s.traps[signal] = action
	switch {
	case signal == 0:
	case action == "":
		s.p.Ignore(signal)
	default:
		s.p.Handle(signal, func() {
			if !slices.Contains(s.pending, signal) {
				s.pending = append(s.pending, signal)
			}
			s.interrupt()
		})
	}
}

// defaultHandler leaves TERM unhandled even in an interactive shell, so that its pod stops quickly.
func (s *shell) defaultHandler(signal kernel.Signal) func() {
	if (s.interactive || s.catchesInterrupt) && signal == kernel.SIGINT {
		return func() { s.abandonLine(signal.Status()) }
	}
	return nil
}

// catchInterrupt lets Ctrl-C stop a script that is process 1, as ash does. The default action stops any other.
func (s *shell) catchInterrupt() {
	if s.catchesInterrupt = s.p.PID == 1; s.catchesInterrupt && !s.p.Handles(kernel.SIGINT) {
		s.p.Handle(kernel.SIGINT, s.defaultHandler(kernel.SIGINT))
	}
}

func (s *shell) interrupt() {
	if s.interruptible {
		s.p.Interrupt()
	}
}

// checkSignals runs between commands: a trap never interrupts a foreground program.
func (s *shell) checkSignals() {
	s.checkAbandoned()
	for len(s.pending) > 0 && !s.inTrap && s.jump == noJump {
		action := s.traps[s.pending[0]]
		s.pending = s.pending[1:]
		s.runTrap(action)
	}
}

func (s *shell) runTrap(action string) {
	s.inTrap = true
	s.trapStatus = s.status
	s.runText(action, false)
	s.inTrap = false
	s.status = s.trapStatus
}
