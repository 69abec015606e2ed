package testbed

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"syscall"
)

// A Process is a script that runs in the background on a machine.
type Process struct {
	cmd    *exec.Cmd
	log    string
	offset int64 // where this process's output begins
	exited chan struct{}
}

// Output returns what the process has printed so far.
func (p *Process) Output() (string, error) {
	text, err := os.ReadFile(p.log)
	return string(text[min(p.offset, int64(len(text))):]), err
}

// Await waits until the output matches a regular expression, and returns the match.
func (p *Process) Await(ctx context.Context, pattern string) (match string, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	wanted := regexp.MustCompile(pattern)
	err = Await(ctx, func() error {
		select {
		case <-p.exited:
			cancel()
		default:
		}
		text, err := p.Output()
		if err != nil {
			return err
		}
		if match = wanted.FindString(text); match == "" {
			return fmt.Errorf("%s does not match %q. It ends with:\n%s", p.log, pattern, text[max(0, len(text)-2000):])
		}
		return nil
	})
	return match, err
}

// Stop sends a signal to the script and its children, and waits until all have exited.
func (p *Process) Stop(ctx context.Context, signal syscall.Signal) error {
	group := -p.cmd.Process.Pid
	if err := syscall.Kill(group, signal); err != nil {
		return fmt.Errorf("stop the process of %s: %w", p.log, err)
	}
	return Await(ctx, func() error {
		if errors.Is(syscall.Kill(group, 0), syscall.ESRCH) {
			return nil
		}
		return fmt.Errorf("the process of %s did not exit", p.log)
	})
}
