package server

import (
	"context"
	"errors"
	"os"
	"runtime"
	"time"

	"kuberow/internal/base/wakeup"
)

// Run is a whole server process: it starts a cluster, calls ready once /readyz succeeds, and returns when ctx has ended or the cluster cannot go on.
func Run(ctx context.Context, config Config, ready func(*Cluster) error) error {
	running, err := start(ctx, config, nil)
	if err != nil {
		return err
	}
	select {
	case <-running.ready:
	case <-ctx.Done():
	case <-running.Failed():
	}
	if err := ready(running); err != nil {
		return errors.Join(err, running.Stop())
	}
	select {
	case <-ctx.Done():
	case <-running.Failed():
	}
	failure := running.failure()
	err = running.Stop()
	if failure != nil {
		return failure // not joined, because Stop repeats a failure of the store
	}
	return err
}

// WhileParentLives ends with ctx, or when the process has ended that started this one, however it did: a test that was killed leaves no server behind.
func WhileParentLives(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	parent := os.Getppid()
	go func() {
		defer cancel()
		if runtime.GOOS == "windows" { // where any process can be waited for, and the number of a dead parent stays
			if p, err := os.FindProcess(parent); err == nil {
				_, _ = p.Wait()
			}
			return
		}
		for os.Getppid() == parent {
			select {
			case <-wakeup.Next(500 * time.Millisecond):
			case <-ctx.Done():
				return
			}
		}
	}()
	return ctx, cancel
}
