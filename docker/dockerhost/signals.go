package dockerhost

import (
	"context"
	"sync"
)

// StopSignals remembers the containers that have had their stop signal, so that a repeated stop only waits and kills.
// Many programs take a second signal as an order to quit without saving. The zero value is ready to use.
type StopSignals struct {
	sent sync.Map // by container ID
}

// Send calls send, unless an earlier call for the container has succeeded or is in progress. It reports whether it did.
//
// Canceling ctx ends the wait but not send, because nobody could tell whether an interrupted request had its effect.
func (s *StopSignals) Send(ctx context.Context, id string, send func(context.Context) error) (first bool, err error) {
	if err := ctx.Err(); err != nil {
		return false, err
	}
	if _, sent := s.sent.LoadOrStore(id, nil); sent {
		return false, nil
	}
	done := make(chan error, 1)
	go func() {
		err := send(context.WithoutCancel(ctx))
		if err != nil {
			s.Forget(id)
		}
		done <- err
	}()
	select {
	case err := <-done:
		return true, err
	case <-ctx.Done():
		return true, ctx.Err()
	}
}

// Forget is for a container that has been removed.
func (s *StopSignals) Forget(id string) { s.sent.Delete(id) }
