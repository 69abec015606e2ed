package wire

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"time"

	"kuberow/internal/base/clusterenv"
	"kuberow/internal/base/process"
	"kuberow/internal/base/screen"
)

// Shell runs the command lines of a File.
type Shell struct {
	Dir string
	Env []string

	group  *process.Group // of all commands; if nil, each is supervised only while it runs
	home   *clusterenv.Home
	shared *sharedShell // nil if each command starts afresh
	failed func()       // if set, is called after a command has failed
	kept   textSize     // of the output that counts toward the limits

	latest       string // command
	latestOutput string // as it was written
}

// shellOptions leave a command on the terminal, where it may ask for a password.
var shellOptions = process.Options{Grace: time.Second}

// Run executes one command line; standard output and error come as one text.
func (s *Shell) Run(ctx context.Context, command string) (out string, exit int, err error) {
	running, stop := context.WithCancel(ctx)
	defer stop()
	var b outputBuffer
	sh := func(script string) error {
		b = outputBuffer{size: s.kept, stop: stop}
		cmd := exec.Command("sh", "-c", script)
		cmd.Dir, cmd.Env = s.Dir, s.Env
		s.home.Wrap(cmd)
		cmd.Stdout, cmd.Stderr = &b, &b
		cmd.WaitDelay = time.Second
		return s.run(running, cmd)
	}
	if s.shared != nil {
		err = s.shared.run(command, sh)
	} else {
		err = sh(command)
	}
	if b.size.tooLarge() {
		return "", -1, errTooMuchOutput
	}
	s.latest = command
	s.latestOutput = b.text.String()
	out = s.home.RealPaths(s.latestOutput)
	if ctx.Err() != nil {
		return out, -1, ctx.Err()
	}
	var exited *exec.ExitError
	if errors.As(err, &exited) {
		if s.failed != nil {
			s.failed()
		}
		return out, exited.ExitCode(), nil
	}
	return out, 0, err
}

// keepState lets the next command start where the latest one ended, if the commands share a shell.
func (s *Shell) keepState(exit int) {
	if s.shared != nil {
		s.shared.keep(exit)
	}
}

// homeAdvice says how the home directory may explain a failure of the latest command.
func (s *Shell) homeAdvice() string { return s.home.Advice(s.latestOutput, s.latest) }

func (s *Shell) run(ctx context.Context, cmd *exec.Cmd) error {
	if s.group == nil {
		return process.Run(ctx, cmd, shellOptions)
	}
	if err := s.group.Start(ctx, cmd); err != nil {
		return err
	}
	return s.group.Wait()
}

// Until repeats a command line until it succeeds: a "!" line.
func (s *Shell) Until(ctx context.Context, command string) error {
	began := time.Now()
	last := ""
	for {
		out, exit, err := s.Run(ctx, command)
		if err == nil && exit == 0 {
			return nil
		}
		if errors.Is(err, errTooMuchOutput) {
			return fmt.Errorf("run %q: %w", command, err)
		}
		if ctx.Err() == nil {
			last = abridge(out)
		}
		select {
		case <-time.After(retryPause(time.Since(began))):
		case <-ctx.Done():
			return fmt.Errorf("wait for %q: still failing (exit status %d): %w\n%s", command, exit, errors.Join(err, ctx.Err()), screen.Escape(last))
		}
	}
}
