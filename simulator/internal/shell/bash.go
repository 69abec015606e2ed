package shell

import (
	"cmp"
	"strconv"
	"time"

	"mvdan.cc/sh/v3/syntax"

	"kuberow/simulator/internal/kernel"
)

// bashBuiltin returns one of bashBuiltins.
func bashBuiltin(name string) builtin {
	switch name {
	case "declare", "typeset":
		return (*shell).declare
	case "mapfile", "readarray":
		return (*shell).mapfile
	case "complete": // completion cannot be programmed, and no script's result depends on it
		return func(*shell, []string) int { return 0 }
	}
	return (*shell).unsupportedBuiltin
}

// bashParameter returns a variable that Bash computes.
func (s *shell) bashParameter(name string) string {
	switch name {
	case "SECONDS":
		return strconv.Itoa(int(s.p.Now().Sub(s.started) / time.Second))
	case "_":
		return s.lastArg
	case "BASHPID":
		return strconv.Itoa(s.p.PID)
	case "BASH_SOURCE":
		return cmp.Or(s.sourced, s.name)
	case "PIPESTATUS":
		if s.pipeStatus != nil {
			return s.pipeStatus[0]
		}
		return strconv.Itoa(s.status)
	}
	s.p.NotSimulated("the bash variable %s", name)
	return ""
}

func (s *shell) setLastArg(args []string) {
	s.lastArg = ""
	if s.bash && len(args) > 0 {
		s.lastArg = args[len(args)-1]
	}
}

// substituteProcess starts the commands of <( ), and returns the name of a pipe that is open until the statement ends.
func (s *shell) substituteProcess(subst *syntax.ProcSubst) (string, error) {
	fd := kernel.MaxFiles - 1
	for ; s.p.File(fd) != nil; fd-- {
		if fd == 3 {
			s.p.NotSimulated("process substitution without a free file descriptor")
		}
	}
	r, w := s.p.Pipe()
	defer r.Close()
	defer w.Close()
	s.fork(func(child *shell) { child.stmts(subst.Stmts, true) }).SetFile(1, w)
	s.p.SetFile(fd, r)
	s.substituted = append(s.substituted, fd)
	return "/dev/fd/" + strconv.Itoa(fd), nil
}

func (s *shell) closeSubstitutions(keep int) {
	for _, fd := range s.substituted[keep:] {
		if s.replacement == nil {
			s.p.SetFile(fd, nil)
		}
	}
	s.substituted = s.substituted[:keep]
}

// runErrorTrap runs the ERR trap, which functions and subshells inherit only with set -E.
func (s *shell) runErrorTrap() {
	own := s.p.PID == s.errorTrap.pid && s.calls <= s.errorTrap.calls
	if s.errorTrap.action != "" && !s.inTrap && (own || s.has(errTrace)) {
		s.runTrap(s.errorTrap.action)
	}
}

// errorTrap is the ERR trap, and where it was set.
type errorTrap struct {
	action     string
	pid, calls int
}

var numericTests = []string{"-eq", "-ne", "-lt", "-le", "-gt", "-ge"}

// compareNumbers is one of numericTests in [[ ]]. Unlike test, it takes its operands for arithmetic expressions.
func (s *shell) compareNumbers(left, operator, right string) int {
	x, ok := s.tryArithmetic(quotedWord(left))
	if !ok {
		return 1
	}
	y, ok := s.tryArithmetic(quotedWord(right))
	if !ok {
		return 1
	}
	return s.utility([]string{"test", strconv.Itoa(x), operator, strconv.Itoa(y)})
}
