package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"kuberow/internal/base/wakeup"
	"kuberow/server/logging"
)

// lifecycle collects the components' cleanups and reports the first fatal error.
type lifecycle struct {
	log      *slog.Logger
	cleanups []func() error
	stopOnce sync.Once
	failOnce sync.Once
	failed   chan struct{}
	cause    error // set before failed is closed
	started  bool  // all components have started
}

func newLifecycle(logger *slog.Logger) *lifecycle {
	log := slog.New(logging.WithoutRepeats(cmp.Or(logger, slog.Default()).Handler()))
	logging.QuietLibraries(log)
	return &lifecycle{log: log, failed: make(chan struct{})}
}

// onStop registers a cleanup. Only the goroutine that starts the components may call it.
func (l *lifecycle) onStop(cleanup func() error) { l.cleanups = append(l.cleanups, cleanup) }

// spawn runs work in a goroutine, and registers a cleanup that cancels it and waits for it.
func (l *lifecycle) spawn(work func(context.Context)) {
	ctx, cancel := context.WithCancel(context.Background())
	var done sync.WaitGroup
	done.Go(func() { work(ctx) })
	l.onStop(func() error { cancel(); done.Wait(); return nil })
}

// poll calls work now and after every interval, until the cluster stops.
func (l *lifecycle) poll(interval time.Duration, work func(context.Context)) {
	l.spawn(func(ctx context.Context) {
		for ctx.Err() == nil {
			work(ctx)
			select {
			case <-wakeup.Next(interval):
			case <-ctx.Done():
			}
		}
	})
}

// stop runs the cleanups once, newest first.
func (l *lifecycle) stop() (err error) {
	l.stopOnce.Do(func() {
		for _, cleanup := range slices.Backward(l.cleanups) {
			err = errors.Join(err, cleanup())
		}
	})
	return err
}

// fail reports an error that the cluster cannot recover from.
func (l *lifecycle) fail(what string, err error) {
	l.failOnce.Do(func() {
		l.log.Error(what, "error", err)
		l.cause = fmt.Errorf("%s: %w", what, err)
		close(l.failed)
	})
}

// failure returns the first error passed to fail, if any.
func (l *lifecycle) failure() error {
	select {
	case <-l.failed:
		return l.cause
	default:
		return nil
	}
}
