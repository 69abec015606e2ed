package workspace

import (
	"net/http"
	"os/exec"
	"syscall"
	"time"

	"golang.org/x/term"
)

// start runs one shell after another, for as long as the process lives.
func (t *SecondTerminal) start() (http.Handler, error) {
	p, err := openPTY()
	if err != nil {
		return nil, err
	}
	go func() {
		for {
			shell := t.nextShell()
			began := time.Now()
			if err := p.runShell(shell); err != nil {
				p.printf("The shell did not start: %v\r\n", err)
			}
			time.Sleep(time.Second - time.Since(began)) // a startup file may exit at once
			p.printf("\x1bc")                           // reset the screen
		}
	}()
	mux := http.NewServeMux()
	p.addRoutes(mux)
	return mux, nil
}

// nextShell waits while the exercise is between two shells, as when a lesson restarts.
func (t *SecondTerminal) nextShell() *exec.Cmd {
	for {
		t.mu.Lock()
		shell := t.shell
		changed := t.changed
		t.mu.Unlock()
		if shell.ctx != nil && shell.ctx.Err() == nil {
			return shell.create()
		}
		<-changed
	}
}

func (p *pty) runShell(shell *exec.Cmd) error {
	tty := int(p.slave.Fd())
	settings, err := term.GetState(tty)
	if err != nil {
		return err
	}
	defer func() { _ = term.Restore(tty, settings) }()
	shell.Stdin = p.slave
	shell.Stdout = p.slave
	shell.Stderr = p.slave
	shell.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	if err := shell.Start(); err != nil {
		return err
	}
	_ = shell.Wait() // a shell exits with the status of its last command
	return nil
}
