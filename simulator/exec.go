package simulator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"sync"

	"kuberow/controllers/kubelet"
	"kuberow/internal/model/imagemodel"
	"kuberow/simulator/internal/kernel"
)

// Exec runs a command in a container. If the client disconnects, the command is killed.
func (r *Runtime) Exec(ctx context.Context, id string, args []string, streams kubelet.Streams) error {
	code, err := r.execute(ctx, args, streams, func() (*kernel.Container, error) {
		c := r.containers[id]
		switch {
		case c == nil || c.processes == nil:
			return nil, kernel.ErrNotRunning
		case c.suspended:
			return nil, errSuspended
		}
		c.guessed(imagemodel.Guess{Kind: imagemodel.Entered}, "")
		return c.processes, nil
	})
	if err == nil && code != 0 {
		return &kubelet.ExitError{Code: code}
	}
	return err
}

// execute runs a command, and returns its exit status. It calls container inside the kernel.
func (r *Runtime) execute(
	ctx context.Context, args []string, streams kubelet.Streams, container func() (*kernel.Container, error),
) (int, error) {
	ctx, cancel := r.untilClosed(ctx)
	defer cancel()
	var exit kernel.Exit
	stdout := r.kernel.NewPipe()
	stderr := r.kernel.NewPipe()
	command := kernel.Command{Args: args, Stdout: stdout, Stderr: stderr, OnExit: func(e kernel.Exit) {
		exit = e
		stdout.CloseWrite()
		stderr.CloseWrite()
	}}
	s := &session{runtime: r, streams: streams, closesInput: true}
	if streams.Stdin != nil || streams.TTY {
		s.input = newInput(r.kernel, &command, streams.TTY)
	}
	if err := s.open(func() error {
		c, err := container()
		if err != nil {
			return err
		}
		if s.process, err = c.Start(command); err != nil {
			return fmt.Errorf("unable to start container process: %w", err)
		}
		return nil
	}); err != nil {
		return 0, err
	}
	err := s.serve(ctx, func() error { return copyOutput(ctx, streams, stdout, stderr) })
	unsaved := s.close(func() {
		if err != nil {
			s.process.SignalSession(kernel.SIGKILL)
		}
	})
	if err = cmp.Or(unsaved, err); err != nil {
		return 0, err
	}
	return exit.Code, nil
}

// copyOutput copies both pipes to the client until they are closed or a copy fails.
func copyOutput(ctx context.Context, streams kubelet.Streams, stdout, stderr *kernel.Pipe) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var copies sync.WaitGroup
	for pipe, out := range map[*kernel.Pipe]io.Writer{stdout: streams.Stdout, stderr: streams.Stderr} {
		if out == nil {
			out = io.Discard
		}
		copies.Go(func() {
			if _, err := io.Copy(out, pipe.Outside(ctx)); err != nil {
				cancel(err)
			}
		})
	}
	copies.Wait()
	return context.Cause(ctx)
}

// Attach connects a client to a container's command until that exits or the client disconnects.
func (r *Runtime) Attach(ctx context.Context, id string, streams kubelet.Streams) error {
	ctx, cancel := r.untilClosed(ctx)
	defer cancel()
	var log *containerLog
	var offset int
	s := &session{runtime: r, streams: streams}
	if err := s.open(func() error {
		c := r.containers[id]
		if c == nil || c.processes == nil {
			return kernel.ErrNotRunning
		}
		if c.suspended {
			return errSuspended
		}
		if c.replaced {
			return errors.New("cannot attach: the container's command has exited or is not simulated; see its log")
		}
		if streams.Stdin != nil && c.input != nil {
			c.attached = true
			s.input = c.input
			s.closesInput = c.spec().StdinOnce
		}
		c.guessed(imagemodel.Guess{Kind: imagemodel.Entered}, "")
		s.process = c.processes.Main()
		log = c.log
		offset = c.log.end()
		log.followers++
		if s.input != nil && s.input.terminal != nil {
			s.input.terminal.RepeatPrompt()
		}
		return nil
	}); err != nil {
		return err
	}
	if !s.closesInput {
		s.detach = cancel
	}
	w := &logWriter{stdout: streams.Stdout, stderr: streams.Stderr}
	err := s.serve(ctx, func() error { return r.follow(ctx, log, offset, w) })
	if closeErr := s.close(func() {}); closeErr != nil {
		return closeErr
	}
	return err
}
