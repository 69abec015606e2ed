package engine

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	cerrdefs "github.com/containerd/errdefs"
	"golang.org/x/time/rate"

	"kuberow/walkthrough/classroom/hub/workspace"
)

const (
	// shellTimeout is how long the student's container can delay a save of the cluster.
	shellTimeout = 10 * time.Second
	// shellHome is where the cluster's runner keeps the shell's home directory.
	shellHome = "/exercise/exam/home"
)

func (x *exam) shellName() string { return x.cluster.Name + shellSuffix }

// maxFileBytes leaves most of the cluster's disk to the cluster.
func (x *exam) maxFileBytes() int64 { return x.pool.Limits.Disk / 8 }

// ensureShell returns the shell's container, which it starts if necessary.
func (x *exam) ensureShell() (*Container, error) {
	if shell := x.attached(); shell != nil {
		return shell, nil
	}
	x.connecting.Lock()
	defer x.connecting.Unlock()
	if shell := x.attached(); shell != nil {
		return shell, nil
	}
	if err := x.starts.Wait(x.ctx); err != nil {
		return nil, err
	}
	// A start is not interrupted, so that it leaves no container behind.
	ctx, cancel := context.WithTimeout(context.Background(), 2*attachTimeout)
	defer cancel()
	if x.attachShell(ctx) == nil {
		return x.shell.Load(), nil
	}
	if x.shell.Load() != nil {
		x.warn(ctx, "Your cluster is intact, but your files return to their last save", errors.New("the shell crashed"))
	}
	if err := x.startShell(ctx); err != nil {
		x.warn(ctx, "Your shell could not be started", err)
		return nil, err
	}
	return x.shell.Load(), nil
}

// attached returns the shell, or nil if the hub has no connection to it.
func (x *exam) attached() *Container {
	shell := x.shell.Load()
	if shell == nil {
		return nil
	}
	select {
	case <-shell.Closed():
		return nil
	default:
		return shell
	}
}

// attachShell connects to a shell that is already running. Only one whose runner responds has all its files: a hub
// may have been killed before it restored them.
func (x *exam) attachShell(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, attachTimeout)
	defer cancel()
	if _, err := x.engine.ContainerInspect(ctx, x.shellName()); err != nil {
		return err
	}
	shell, err := attach(ctx, x.engine, x.shellName(), false)
	if err != nil {
		return err
	}
	if _, err := shell.Call(ctx, http.MethodGet, "/exercise/exam/ready", nil, 0); err != nil {
		shell.Close()
		return err
	}
	x.adopt(shell)
	return nil
}

func (x *exam) startShell(ctx context.Context) error {
	if err := x.engine.remove(ctx, x.shellName()); err != nil {
		return err
	}
	shell, err := x.pool.startOn(ctx, x.engine, x.shellName(), x.student)
	if err != nil {
		return err
	}
	if err := x.prepareShell(ctx, shell); err != nil {
		shell.Close()
		return errors.Join(err, x.engine.remove(ctx, shell.Name))
	}
	x.adopt(shell)
	return nil
}

// prepareShell restores the student's files, and starts the shell with the handout.
func (x *exam) prepareShell(ctx context.Context, shell *Container) error {
	home, err := x.cluster.Call(ctx, http.MethodGet, shellHome, nil, x.pool.Limits.Disk)
	if err != nil {
		return err
	}
	if len(home) > 0 {
		if _, err := shell.Call(ctx, http.MethodPut, "/home", home, 0); err != nil {
			return fmt.Errorf("restore your files: %w", err)
		}
	}
	handout, err := x.cluster.Call(ctx, http.MethodGet, "/exercise/exam/handout", nil, x.pool.Limits.Disk)
	if err != nil {
		return err
	}
	return shell.Post(ctx, "/start", workspace.Work{Kind: workspace.ExamShell, Name: "handout", Zip: handout})
}

// adopt keeps a tunnel between the containers for as long as the hub is attached to both.
func (x *exam) adopt(shell *Container) {
	x.shell.Store(shell)
	ctx, cancel := context.WithCancel(x.ctx)
	context.AfterFunc(ctx, shell.Close)
	go func() {
		<-shell.Closed()
		cancel()
	}()
	go func() {
		for pace := rate.NewLimiter(1, 3); pace.Wait(ctx) == nil; {
			_ = workspace.Tunnel(ctx, shell.Client, x.cluster.Client) // kubectl reports a tunnel that stays down
		}
	}()
}

// saveShell copies the student's files to the cluster's container. If that fails, their previous copy stays there.
func (x *exam) saveShell(ctx context.Context) {
	if !x.connecting.TryLock() { // the cluster does not wait for a shell to start
		return
	}
	defer x.connecting.Unlock()
	if err := x.copyFiles(ctx); err != nil {
		x.warn(ctx, "Your cluster is being saved, but your files are not", err)
	}
}

func (x *exam) copyFiles(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, shellTimeout)
	defer cancel()
	if x.attached() == nil {
		err := x.attachShell(ctx)
		if cerrdefs.IsNotFound(err) {
			return nil
		}
		if err != nil {
			return err
		}
	}
	home, err := x.shell.Load().Call(ctx, http.MethodGet, "/home", nil, x.maxFileBytes())
	if err != nil {
		return fmt.Errorf("%w (they may take %d MiB when compressed)", err, x.maxFileBytes()>>20)
	}
	_, err = x.cluster.Call(ctx, http.MethodPut, shellHome, home, 0)
	return err
}

// warn shows a failure of the shell below the task.
func (x *exam) warn(ctx context.Context, what string, cause error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), shellTimeout)
	defer cancel()
	text := fmt.Sprintf("%s: %v", what, cause)
	_ = x.cluster.Post(ctx, "/exercise/exam/warning", text) // the hub notices a lost cluster by itself
}
