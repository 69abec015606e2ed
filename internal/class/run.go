package class

import (
	"context"
	"net/http"

	"kuberow/internal/class/engine"
)

// run is a connection to a student's container.
type run struct {
	*engine.Container
	assignment int64
	ending     ending      // guarded by the hub's mutex
	confirmed  string      // the announcement of the last confirmed submission; guarded by the student's life
	open       func() bool // whether the student may still work on the assignment
}

// Call refuses changes from the moment of the deadline, however long the container then waits for its collection.
func (r *run) Call(ctx context.Context, method, path string, body []byte, limit int64) ([]byte, error) {
	if method != http.MethodGet && !r.open() {
		return nil, errClosed
	}
	return r.Container.Call(ctx, method, path, body, limit)
}

// Do refuses what Call refuses.
func (r *run) Do(ctx context.Context, method, path string, body []byte) (*http.Response, error) {
	if method != http.MethodGet && !r.open() {
		return nil, errClosed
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
