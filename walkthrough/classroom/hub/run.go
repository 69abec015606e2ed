package hub

import (
	"context"
	"net/http"
	"sync/atomic"

	"kuberow/walkthrough/classroom/hub/engine"
)

// run is a connection to a student's container.
type run struct {
	*engine.Container
	assignment int64
	ending     ending      // guarded by the hub's mutex
	confirmed  string      // the announcement of the last confirmed submission; guarded by the student's life
	open       func() bool // whether the student may still work on the assignment
	retired    atomic.Bool // its last save is done, so a change would be lost
}

var errStopping = problem{http.StatusServiceUnavailable, "the container is stopping; try again"}

func (r *run) admit(method string) error {
	switch {
	case method == http.MethodGet:
	case !r.open():
		return errClosed
	case r.retired.Load():
		return errStopping
	}
	return nil
}

// Call refuses changes from the moment of the deadline, however long the container then waits for its collection.
func (r *run) Call(ctx context.Context, method, path string, body []byte, limit int64) ([]byte, error) {
	if err := r.admit(method); err != nil {
		return nil, err
	}
	return r.Container.Call(ctx, method, path, body, limit)
}

// Do refuses what Call refuses.
func (r *run) Do(ctx context.Context, method, path string, body []byte) (*http.Response, error) {
	if err := r.admit(method); err != nil {
		return nil, err
	}
	return r.Container.Do(ctx, method, path, body)
}

// ending tells a browser why its connection was closed. It is a WebSocket close code.
type ending int

const (
	interrupted      ending = 4000 + iota // the browser reconnects
	pausedIdle                            // it waits for the student
	removedStudent                        // it shows the form for joining
	failedToStart                         // it waits for the student
	closedAssignment                      // it waits, so that a whole class does not start new containers at once
)

func (r *run) lost() bool {
	select {
	case <-r.Closed():
		return true
	default:
		return false
	}
}
