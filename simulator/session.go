package simulator

import (
	"context"
	"errors"
	"io"
	"slices"
	"time"

	"kuberow/controllers/kubelet"
	"kuberow/simulator/internal/kernel"
)

const (
	// pollInterval is how often, in real time, a session checks whether its command waits for the clock.
	pollInterval = 20 * time.Millisecond
	// freeWaits is how many times a session advances a standing clock at once. After that it keeps to real time, so
	// that an endless loop does not race through days.
	freeWaits = 120
	// longestWait bounds one turn, so that other clients are served during a long sleep.
	longestWait = time.Minute
)

// input is the standard input of a command: a pipe or a terminal.
type input struct {
	write    func([]byte) (int, error)
	close    func()
	terminal *kernel.Terminal
}

func newInput(k *kernel.Kernel, command *kernel.Command, tty bool) *input {
	if tty {
		t := k.NewTerminal(command.Stdout)
		command.Terminal = t
		return &input{t.Type, t.CloseInput, t}
	}
	pipe := k.NewPipe()
	command.Stdin = pipe
	return &input{write: pipe.Write, close: pipe.CloseWrite}
}

// session is one exec or attach. It runs outside the kernel. If the clock stands still, it takes a turn for each input
// and each wait, and holds none in between.
type session struct {
	runtime     *Runtime
	streams     kubelet.Streams
	process     *kernel.Process
	input       *input   // may be nil
	closesInput bool     // when the client's input ends
	detach      func()   // called instead
	written     []string // the handles and scratch keys of what the command has changed

	waits    int
	nextWait time.Time // in real time
}

// turn calls f with a function that runs the controllers and advances the clock, unless those run by themselves.
func (s *session) turn(f func(pass func(time.Duration))) {
	if turn := s.runtime.config.Turn; turn != nil {
		turn(f)
	} else {
		f(func(time.Duration) {})
	}
}

// act calls f inside the kernel, and lets the cluster react.
func (s *session) act(f func()) {
	r := s.runtime
	s.turn(func(pass func(time.Duration)) {
		r.kernel.Do(f)
		var woken bool
		r.kernel.Inspect(func() { woken = r.reports.woken })
		if woken {
			pass(0)
		}
	})
}

func (s *session) open(start func() error) (err error) {
	s.act(func() {
		if err = start(); err == nil {
			s.runtime.storage.sessions = append(s.runtime.storage.sessions, s)
		}
	})
	return err
}

// close stores what the session has written, so that a client that saw it succeed can rely on it. It fails only if a
// volume that the command itself changed could not be saved.
func (s *session) close(cleanup func()) (err error) {
	r := s.runtime
	s.act(func() {
		if s.input != nil && s.closesInput {
			s.input.close()
		}
		cleanup()
	})
	var failures map[string]error
	s.turn(func(func(time.Duration)) { failures = r.saveOrWarn(r.ctx, false) })
	r.kernel.Inspect(func() {
		r.storage.sessions = slices.DeleteFunc(r.storage.sessions, func(other *session) bool { return other == s })
		for _, key := range s.written {
			if failure := failures[key]; !errors.Is(err, failure) { // scratch keys share one error
				err = errors.Join(err, failure)
			}
		}
	})
	return err
}

// serve feeds the command until output returns.
func (s *session) serve(ctx context.Context, output func() error) error {
	done := make(chan error, 1)
	go func() { done <- output() }()
	if s.input != nil && s.streams.Stdin != nil {
		go s.copyInput(ctx)
	}
	poll := time.NewTicker(pollInterval)
	defer poll.Stop()
	for resize := s.streams.Resize; ; {
		select {
		case err := <-done:
			return err
		case <-poll.C:
			s.advance()
		case size, ok := <-resize:
			if !ok {
				resize = nil
			} else if s.input != nil && s.input.terminal != nil && size.Width > 0 {
				s.runtime.kernel.Do(func() { s.input.terminal.Width = int(size.Width) })
			}
		}
	}
}

// advance keeps the command running. If it waits for a clock that stands still, that moves by whole seconds.
func (s *session) advance() {
	if wait, woken := s.pending(); s.runtime.config.Turn == nil || wait == 0 && !woken {
		return
	}
	s.turn(func(pass func(time.Duration)) {
		pass(0)
		if wait, _ := s.pending(); wait > 0 {
			pass(wait)
			if s.waits++; s.waits >= freeWaits {
				s.nextWait = time.Now().Add(min(wait, time.Second))
			}
		}
	})
}

// pending returns how far the clock should move for the command, and whether the kubelet has work.
func (s *session) pending() (wait time.Duration, woken bool) {
	r := s.runtime
	r.kernel.Do(func() {
		woken = r.reports.woken
		next := s.process.Next()
		if _, exited := s.process.Result(); !exited && !next.IsZero() && time.Now().After(s.nextWait) {
			wait = (min(next.Sub(r.kernel.Now()), longestWait) + time.Second - 1).Truncate(time.Second)
		}
	})
	return wait, woken
}

func (s *session) copyInput(ctx context.Context) {
	_, _ = io.Copy(inputWriter{ctx, s}, s.streams.Stdin) // an error ends the input too
	switch {
	case ctx.Err() != nil:
	case s.closesInput:
		s.act(s.input.close)
	default:
		s.detach()
	}
}

// inputWriter waits between turns while the command's input is full.
type inputWriter struct {
	ctx     context.Context
	session *session
}

func (w inputWriter) Write(b []byte) (n int, err error) {
	for ; w.ctx.Err() == nil; time.Sleep(pollInterval) {
		var written int
		w.session.act(func() { written, err = w.session.input.write(b[n:]) })
		n += written
		if !errors.Is(err, kernel.ErrWouldBlock) {
			return n, err
		}
	}
	return n, w.ctx.Err()
}
