package play

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"time"
)

// Terminal is the shell that a person works in.
type Terminal struct {
	Shell  string // "" is the person's own, or the nearest one that is known
	Prompt string // says where one is, such as lesson 1
	Heard  Heard  // is told of each command line of the desk's programs; nil for nobody

	Exercise Exercise // the kind of session
	Actions  Actions  // its handlers

	// Command, if set, are the arguments of a kuberow command that runs in place of the host's shell.
	Command []string

	held        *heldText
	afterSQLite func(context.Context) // runs before a session reacts to sqlite3; may be nil
}

// otherKubectl is the exit status of a shell that would run another kubectl.
const otherKubectl = 97

// Attended gives a context that ends when the terminal is closed, or the process told to end, and not by Ctrl-C: that is for
// what runs in the shell, and not every system keeps it from us.
func Attended(ctx context.Context) (context.Context, context.CancelFunc) {
	return signal.NotifyContext(context.WithoutCancel(ctx), syscall.SIGTERM, syscall.SIGHUP)
}

// Shell gives a shell in the desk's directory that is not started yet. When ctx ends, it is told to end.
func (d *Desk) Shell(ctx context.Context, t Terminal) (*exec.Cmd, error) {
	env := d.Env()
	if !d.restricted && d.confirm == nil {
		env = append(env, installedSQLiteVariable+"=1")
		t.afterSQLite = d.awaitProposals
	}
	h := hostOf(ctx)
	if h != nil {
		env = append(env, hostedVariable+"=1")
		t.Actions = h.Terminal(ctx, d, t)
	}
	if t.Heard != nil || t.Actions != nil {
		url, err := t.listen(ctx)
		if err != nil {
			return nil, err
		}
		env = append(env, urlVariable+"="+url)
	}
	start, err := d.startFor(t)
	if err != nil {
		return nil, err
	}
	env = append(env, start.env...)
	create := func() *exec.Cmd {
		shell := exec.CommandContext(ctx, start.program, start.args...)
		shell.Dir = d.dir
		shell.Env = env
		shell.Cancel = func() error { return hangUp(shell.Process) }
		shell.WaitDelay = 2 * time.Second
		return shell
	}
	if h != nil && h.Shell != nil {
		h.Shell(ctx, create)
	}
	return create(), nil
}

func (d *Desk) startFor(t Terminal) (start, error) {
	if t.Command != nil {
		return start{program: d.program("kuberow"), args: t.Command}, nil
	}
	return d.startOf(cmp.Or(t.Shell, usualShell()), t.Prompt)
}

// warnOfOwnKubeconfig is for an interactive shell, which keeps the user's home directory.
func warnOfOwnKubeconfig(out io.Writer) {
	home, err := os.UserHomeDir()
	if err == nil {
		_, err = os.Stat(filepath.Join(home, ".kube", "config"))
	}
	if err == nil {
		_, _ = fmt.Fprintln(out, "In this shell, a client that ignores KUBECONFIG uses your own ~/.kube/config.")
	}
}

// Terminal gives the terminal of this process to a shell, and returns when that has ended, however it did.
func (d *Desk) Terminal(ctx context.Context, t Terminal) error {
	d.reportRestartedScripts(ctx)
	t.held = new(heldText)
	defer func() { _, _ = fmt.Print(strings.ReplaceAll(t.held.take(), "\f", "")) }() // without page breaks
	ctx, done := context.WithCancel(ctx)
	defer done()
	shell, err := d.Shell(ctx, t)
	if err != nil {
		return err
	}
	if t.Command == nil {
		warnOfOwnKubeconfig(os.Stderr)
	}
	shell.Stdin, shell.Stdout, shell.Stderr = os.Stdin, os.Stdout, os.Stderr
	defer keep(os.Stdin)() // a shell that was killed leaves the terminal as it was while one typed

	err = shell.Run()
	switch ended := new(exec.ExitError); {
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.As(err, &ended) && ended.ExitCode() == otherKubectl:
		return fmt.Errorf("%s would run a different kubectl, which may use another cluster; "+
			"remove its alias or function from the shell's startup files, or %s", shell.Path, shellAdvice(runtime.GOOS))
	case errors.As(err, &ended): // with the status of the last command in it
		return nil
	case err != nil:
		return fmt.Errorf("start %s: %w; %s", shell.Path, err, shellAdvice(runtime.GOOS))
	}
	return nil
}
