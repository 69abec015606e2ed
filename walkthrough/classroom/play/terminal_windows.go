package play

import (
	"os"

	"golang.org/x/term"
)

func hangUp(p *os.Process) error { return p.Kill() }

// keep remembers how a terminal is set, and gives what brings that back.
func keep(terminal *os.File) (bringBack func()) {
	fd := int(terminal.Fd())
	was, err := term.GetState(fd)
	if err != nil {
		return func() {}
	}
	return func() { _ = term.Restore(fd, was) }
}

func inForeground() bool { return true }
