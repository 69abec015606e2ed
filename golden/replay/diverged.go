package replay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

// divergedPatience is how long a command may continue after a write that it has not recorded. The replay has failed by
// then, and such a write often leaves the command waiting for a pod that never starts.
const divergedPatience = 30 * time.Second

var errDiverged = errors.New("it was stopped")

// stopIfDiverged returns the context for a "$" command. The caller must release it.
func (s *session) stopIfDiverged(ctx context.Context) (_ context.Context, release func()) {
	if s.Update {
		return ctx, func() {}
	}
	patience := cmp.Or(s.divergedPatience, divergedPatience)
	ctx, stop := context.WithCancelCause(ctx)
	var watching sync.WaitGroup
	watching.Go(func() {
		var since time.Time // of a difference that every look has found; a retry can take one back
		for sleep(ctx, patience/10) == nil {
			switch {
			case s.learnTemplateHashes(ctx) != nil || !s.file.HasNewWrite(s.run):
				since = time.Time{}
			case since.IsZero():
				since = time.Now()
			case time.Since(since) >= patience:
				stop(fmt.Errorf("%w %s after a write that differs from the recording", errDiverged, patience))
			}
		}
	})
	return ctx, func() {
		stop(nil)
		watching.Wait()
	}
}

// isUnfinished reports whether replay gave up waiting for a command.
func isUnfinished(err error) bool {
	return errors.Is(err, context.DeadlineExceeded) || errors.Is(err, errDiverged)
}
