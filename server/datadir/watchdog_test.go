package datadir

import (
	"context"
	"io"
	"testing"
	"testing/synctest"
	"time"
)

// stalledServer stands in for a server that accepts work and does not finish it.
const stalledServer = `
	CREATE TRIGGER begin_step AFTER INSERT ON clock_step BEGIN
		UPDATE clock_step SET began = 1, gone = 5, ahead = 5;
	END;
	CREATE TRIGGER accept_proposal AFTER INSERT ON proposal BEGIN
		UPDATE proposal SET status = 'done';
	END`

func TestCommandsWaitOnlyForARunningServer(t *testing.T) {
	commands := map[string]func(context.Context, string) error{
		"clock":   func(ctx context.Context, dir string) error { return Clock(ctx, dir, time.Hour, io.Discard) },
		"compact": func(ctx context.Context, dir string) error { return Compact(ctx, dir, 0, io.Discard) },
	}
	for name, command := range commands {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			store := running(t, dir, time.Now(), time.Now())
			db, err := openToWrite(dir)
			must(t, err)
			_, err = db.ExecContext(t.Context(), stalledServer)
			must(t, err)
			must(t, db.Close())

			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), 3*unheard)
				defer cancel()
				if err := command(ctx, dir); err == nil || ctx.Err() == nil {
					t.Errorf("stopped waiting for a running server: %v", err)
				}
			})
			must(t, store.Close())
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), 3*unheard)
				defer cancel()
				wantError(t, command(ctx, dir), "is not running; start it with kuberow serve")
			})
		})
	}
}
