// Package process runs commands so that they and their descendants do not outlive kuberow, even after kill -9.
//
// A killed program runs no cleanup, so something outside it must: a watchdog shell on Linux and macOS, and a job
// object on Windows. docs/limits.md says which descendants each can find.
package process

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"sync"
	"time"
)

// Options configure a Group. By default, a command shares kuberow's terminal: it can read it, and Ctrl-C reaches it.
type Options struct {
	// Detached keeps commands away from the terminal, in a process group of their own.
	Detached bool
	// SpareDaemons limits Kill to the process group of detached commands, so that a build server that other commands
	// share survives. It has no effect on Windows, or once kuberow has died.
	SpareDaemons bool
	// Grace is the time between interrupting a command whose context is done and killing the group. If it is zero,
	// and on Windows, the group is killed at once.
	Grace time.Duration
	// InterruptAll extends that interrupt to the process group of detached commands, as a terminal's Ctrl-C would.
	InterruptAll bool
}

// A Group runs one command at a time, and supervises the descendants of all of them until Kill or Release.
// Those two may be called from any goroutine, and only the first call counts.
type Group struct {
	grace  time.Duration
	cmd    *exec.Cmd     // the latest
	exited chan struct{} // closed when Wait has returned for cmd

	mu     sync.Mutex
	tree   *tree // the part that depends on the operating system
	closed bool
}

// hasTerminal reports whether kuberow may have a controlling terminal.
var hasTerminal = func() bool {
	if runtime.GOOS == "windows" {
		return true
	}
	terminal, err := os.Open("/dev/tty")
	return err == nil && terminal.Close() == nil
}

// NewGroup returns an empty group. The caller must call Kill or Release.
// If there is no terminal to share, its commands are detached, which also finds descendants that show no mark.
func NewGroup(options Options) (*Group, error) {
	options.Detached = options.Detached || !hasTerminal()
	return newGroup(options)
}

func newGroup(options Options) (*Group, error) {
	t, err := newTree(options)
	if err != nil {
		return nil, fmt.Errorf("supervise child processes: %w", err)
	}
	return &Group{grace: options.Grace, tree: t}, nil
}

// Start starts cmd in a new group. The caller must call Wait, and Kill or Release.
// It detaches cmd only on request, so that a signal to kuberow's process group still reaches what was released.
func Start(ctx context.Context, cmd *exec.Cmd, options Options) (*Group, error) {
	g, err := newGroup(options)
	if err != nil {
		return nil, err
	}
	if err := g.Start(ctx, cmd); err != nil {
		g.Release()
		return nil, err
	}
	return g, nil
}

// Run is like cmd.Run, in a new group. What the command leaves running when it exits is released.
func Run(ctx context.Context, cmd *exec.Cmd, options Options) error {
	g, err := Start(ctx, cmd, options)
	if err != nil {
		return err
	}
	defer g.Release()
	return g.Wait()
}

// Start starts cmd, and stops it if ctx is done before it exits. The caller must call Wait.
func (g *Group) Start(ctx context.Context, cmd *exec.Cmd) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.closed {
		return errors.New("the command's group has been killed or released")
	}
	if err := g.tree.start(cmd); err != nil {
		return err
	}
	g.cmd = cmd
	g.exited = make(chan struct{})
	go g.stopWhenDone(ctx, cmd.Process, g.exited)
	return nil
}

// Wait is cmd.Wait for the command that was started last.
func (g *Group) Wait() error {
	defer close(g.exited)
	return g.cmd.Wait()
}

func (g *Group) stopWhenDone(ctx context.Context, p *os.Process, exited <-chan struct{}) {
	select {
	case <-exited:
		return
	case <-ctx.Done():
	}
	if g.grace > 0 && (g.tree.interruptAll() || interrupt(p)) {
		select {
		case <-exited:
			return
		case <-time.After(g.grace):
		}
	}
	g.Kill()
}

// interrupt reports whether it is worth waiting for p. Ctrl-C may already have ended p, but not yet its children.
func interrupt(p *os.Process) bool {
	err := p.Signal(os.Interrupt) // Windows does not support it
	return err == nil || errors.Is(err, os.ErrProcessDone)
}

// Kill kills the commands and their descendants, without giving them time to clean up.
func (g *Group) Kill() { g.close(g.tree.kill) }

// Release stops supervising the group, and leaves its remaining processes running.
func (g *Group) Release() { g.close(g.tree.release) }

func (g *Group) close(how func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.closed {
		g.closed = true
		how()
	}
}
