package server

import (
	"cmp"
	"context"
	"errors"
	"os"
	"runtime"
	"time"
)

// Run is a whole server process: it starts a cluster, calls ready once its nodes are schedulable, and returns when ctx has ended or the cluster cannot go on.
func Run(ctx context.Context, config Config, ready func(*Cluster) error) error {
	running, err := Start(ctx, config)
	if err != nil {
		return err
	}
	running.awaitNodes(ctx)
	if err := ready(running); err != nil {
		return errors.Join(err, running.Stop())
	}
	select {
	case <-ctx.Done():
	case <-running.Failed():
	}
	return cmp.Or(running.failure(), running.Stop()) // Stop repeats a failure of the store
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
		tick := time.NewTicker(500 * time.Millisecond)
		defer tick.Stop()
		for os.Getppid() == parent {
			select {
			case <-tick.C:
			case <-ctx.Done():
				return
			}
		}
	}()
	return ctx, cancel
}
