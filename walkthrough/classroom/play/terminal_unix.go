//go:build unix

package play

import (
	"os"
	"os/signal"

	"golang.org/x/sys/unix"
	"golang.org/x/term"
)

// hangUp is what a closed terminal does; interactive shells do not obey a request to end.
func hangUp(p *os.Process) error { return p.Signal(unix.SIGHUP) }

// keep remembers how a terminal is set and whose it is, and gives what brings that back.
func keep(terminal *os.File) (bringBack func()) {
	fd := int(terminal.Fd())
	was, err := term.GetState(fd)
	if err != nil { // it is none
		return func() {}
	}
	return func() {
		signal.Ignore(unix.SIGTTOU) // or who does not have the terminal is stopped when it takes it
		defer signal.Reset(unix.SIGTTOU)
		_ = unix.IoctlSetPointerInt(fd, unix.TIOCSPGRP, unix.Getpgrp())
		_ = term.Restore(fd, was)
	}
}

// inForeground reports whether this process can read the terminal without being stopped.
func inForeground() bool {
	group, err := unix.IoctlGetInt(int(os.Stdin.Fd()), unix.TIOCGPGRP)
	return err == nil && group == unix.Getpgrp()
}
