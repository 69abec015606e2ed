// Package upstreamtest runs upstream's control plane on loopback, without nodes, to compare it with kuberow. Tests call
// Start. The benchmark times each program, and so uses the parts that Start is made of.
package upstreamtest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

// timeout bounds a start and a shutdown.
const timeout = 5 * time.Minute

// A Process is a program of a control plane.
type Process struct {
	name   string
	cmd    *exec.Cmd
	exited chan struct{}
}

// Launch starts a command, with its output in the file NAME.log of its directory.
func Launch(name string, cmd *exec.Cmd) (*Process, error) {
	log, err := os.Create(filepath.Join(cmd.Dir, name+".log"))
	if err != nil {
		return nil, err
	}
	defer log.Close()
	cmd.Stdout = log
	cmd.Stderr = log
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	p := &Process{name, cmd, make(chan struct{})}
	go func() {
		_ = cmd.Wait() // the result is in ProcessState
		close(p.exited)
	}()
	return p, nil
}

// PID returns the process ID.
func (p *Process) PID() int { return p.cmd.Process.Pid }

// Await polls ready. The interval is 1% of the time so far, which bounds both the error and the load on the server.
func (p *Process) Await(ready func() error) error {
	for began := time.Now(); ; {
		err := ready()
		if err == nil {
			return nil
		}
		if time.Since(began) > timeout {
			return fmt.Errorf("%s is not ready after %s: %w", p.name, timeout, err)
		}
		select {
		case <-p.exited:
			return fmt.Errorf("%s exited during start-up: %s", p.name, p.cmd.ProcessState)
		case <-time.After(max(time.Millisecond, time.Since(began)/100)):
		}
	}
}

// Stop shuts the program down cleanly.
func (p *Process) Stop() error {
	if err := p.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		return fmt.Errorf("stop %s: %w", p.name, err)
	}
	select {
	case <-p.exited:
		return nil
	case <-time.After(timeout):
		return fmt.Errorf("%s is still running %s after SIGTERM", p.name, timeout)
	}
}

// Kill returns once the program has exited.
func (p *Process) Kill() {
	_ = p.cmd.Process.Kill() // fails if it has already exited
	<-p.exited
}

// LogTail returns the last lines of a program's log for an error message, or "" if it has no log.
func LogTail(dir, name string) string {
	log, err := os.ReadFile(filepath.Join(dir, name+".log"))
	if err != nil {
		return ""
	}
	lines := slices.Collect(strings.Lines(string(log)))
	return fmt.Sprintf("\nlast lines from %s:\n%s", name, strings.Join(lines[max(0, len(lines)-10):], ""))
}
