package wire

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"time"

	"kuberow/walkthrough/internal/escape"
)

// Shell runs the command lines of a File.
type Shell struct {
	Dir string
	Env []string
}

// Run executes one command line; standard output and error come as one text.
func (s *Shell) Run(ctx context.Context, command string) (out string, exit int, err error) {
	cmd := exec.CommandContext(ctx, "sh", "-c", command)
	cmd.Dir, cmd.Env = s.Dir, s.Env
	var b bytes.Buffer
	cmd.Stdout, cmd.Stderr = &b, &b
	cmd.WaitDelay = time.Second
	err = cmd.Run()
	if ctx.Err() != nil {
		return b.String(), -1, ctx.Err()
	}
	var exited *exec.ExitError
	if errors.As(err, &exited) {
		return b.String(), exited.ExitCode(), nil
	}
	return b.String(), 0, err
}

// Until repeats a command line until it succeeds: a "!" line.
func (s *Shell) Until(ctx context.Context, command string) error {
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	last := ""
	for {
		out, exit, err := s.Run(ctx, command)
		if err == nil && exit == 0 {
			return nil
		}
		if ctx.Err() == nil {
			last = out
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return fmt.Errorf("wait for %q: still failing (exit status %d): %w\n%s", command, exit, errors.Join(err, ctx.Err()), escape.Text(last))
		}
	}
}
