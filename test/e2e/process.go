package e2e

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"sync"
	"testing"
	"time"
)

// Ready matches the line with which a server reports that it has started.
const Ready = `(?m)^kuberow: ready`

// ErrExited means that a process exited before it printed what a test awaited.
var ErrExited = errors.New("it exited")

// Process is a program that runs in the background.
type Process struct {
	cmd    *exec.Cmd
	output output
	exited chan struct{} // closed once the output is complete and status is set
	status error
}

// Serve starts a server and waits until it is ready. If it still runs at the end of the test, it is killed.
func Serve(t testing.TB, cmd *exec.Cmd) *Process {
	t.Helper()
	p, err := Start(cmd)
	Must(t, err)
	t.Cleanup(p.Kill)
	_, err = p.Await(Ready)
	Must(t, err)
	return p
}

// Start collects a command's standard error, and its standard output unless that is set. The caller must stop it.
func Start(cmd *exec.Cmd) (*Process, error) {
	p := &Process{cmd: cmd, exited: make(chan struct{})}
	p.output.grown = make(chan struct{}, 1)
	cmd.Stderr = &p.output
	if cmd.Stdout == nil {
		cmd.Stdout = &p.output
	}
	cmd.WaitDelay = 30 * time.Second // a child may have inherited the pipe
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	go func() {
		p.status = cmd.Wait()
		close(p.exited)
	}()
	return p, nil
}

// Await waits until the output matches a regular expression, and returns the submatches. Calls must not overlap.
func (p *Process) Await(pattern string) ([]string, error) {
	want := regexp.MustCompile(pattern)
	timeout := time.After(Timeout)
	var failure error
	for {
		if match := want.FindStringSubmatch(p.Output()); match != nil {
			return match, nil
		}
		if failure != nil {
			return nil, fmt.Errorf("%s did not print %q: %w\n%s", p.cmd, pattern, failure, p.Output())
		}
		select {
		case <-p.output.grown:
		case <-p.exited:
			failure = fmt.Errorf("%w (%s)", ErrExited, p.cmd.ProcessState)
		case <-timeout:
			failure = fmt.Errorf("timed out after %s", Timeout)
		}
	}
}

// Stop sends a signal, waits for the exit, and returns what exec.Cmd.Wait returned. It can be called again.
func (p *Process) Stop(signal os.Signal) error {
	_ = p.cmd.Process.Signal(signal) // it may have exited
	<-p.exited
	return p.status
}

// Err returns what exec.Cmd.Wait returned, or nil while the process runs.
func (p *Process) Err() error {
	select {
	case <-p.exited:
		return p.status
	default:
		return nil
	}
}

// Kill is kill -9, and waits for the exit.
func (p *Process) Kill() { _ = p.Stop(os.Kill) }

// PID returns the process ID.
func (p *Process) PID() int { return p.cmd.Process.Pid }

// Output returns what the process has printed so far. Of a long output, it returns the end.
func (p *Process) Output() string {
	p.output.mu.Lock()
	defer p.output.mu.Unlock()
	return string(p.output.text)
}

// maxOutput bounds the memory for a server that logs requests for hours.
const maxOutput = 16 << 20

type output struct {
	grown chan struct{}

	mu   sync.Mutex
	text []byte
}

func (o *output) Write(more []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.text = append(o.text, more...)
	o.text = o.text[max(0, len(o.text)-maxOutput):]
	select {
	case o.grown <- struct{}{}:
	default:
	}
	return len(more), nil
}
