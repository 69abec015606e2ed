package hub

import (
	"context"
	"net/http"
	"strings"
	"sync/atomic"

	"kuberow/walkthrough/classroom/hub/engine"
	"kuberow/walkthrough/classroom/hub/internal/problem"
)

// run is a connection to a student's container.
type run struct {
	*engine.Container
	assignment int64
	ending     ending      // guarded by the hub's mutex
	confirmed  string      // the announcement of the last confirmed submission; guarded by the student's life
	open       func() bool // whether the student may still work on the assignment
	leaving    atomic.Bool // its last save has begun, and may lack a file that is written now
	retired    atomic.Bool // its last save is done, so a change would be lost
}

var (
	errStopping        = problem.New(http.StatusServiceUnavailable, "the container is stopping; try again")
	errOtherAssignment = problem.New(http.StatusConflict, "another assignment has been opened meanwhile")
)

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

// checkAssignment refuses a request that names another assignment, which the student may have left on another device.
// A save must name one.
func (r *run) checkAssignment(request *http.Request) error {
	named := request.URL.Query().Get("assignment")
	isSave := request.Method == http.MethodPost && request.URL.Path == "/api/file"
	switch {
	case named == "" && isSave:
		return problem.New(http.StatusBadRequest, "the save names no assignment; copy your text, and reload the page")
	case named != "" && number(named) != r.assignment:
		return errOtherAssignment
	}
	return nil
}

// Call refuses changes from the moment of the deadline, however long the container then waits for its collection.
// It confirms a file only if the last save will have it.
func (r *run) Call(ctx context.Context, method, path string, body []byte, limit int64) ([]byte, error) {
	if err := r.admit(method); err != nil {
		return nil, err
	}
	response, err := r.Container.Call(ctx, method, path, body, limit)
	route, _, _ := strings.Cut(path, "?")
	writesFile := method == http.MethodPost && (route == "/exercise/file" || route == "/exercise/upload")
	if writesFile && r.leaving.Load() {
		return nil, errStopping
	}
	return response, err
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
