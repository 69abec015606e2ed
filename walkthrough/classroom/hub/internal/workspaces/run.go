package workspaces

import (
	"context"
	"net/http"
	"strings"
	"sync/atomic"

	"kuberow/walkthrough/classroom/hub/engine"
	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/problem"
)

// Run is a connection to a student's container.
type Run struct {
	*engine.Container
	Assignment int64

	ending    atomic.Int32
	confirmed string       // the announcement of the last confirmed submission; guarded by the workspace's life
	checkOpen func() error // whether the student may still work on the assignment
	leaving   atomic.Bool  // its last save has begun, and may lack a file that is written now
	retired   atomic.Bool  // its last save is done, so a change would be lost
}

// ErrOtherAssignment rejects a request from a page that shows an assignment which the student has left.
var ErrOtherAssignment = problem.New(http.StatusConflict, "another assignment has been opened meanwhile")

var (
	errClosed    = problem.New(http.StatusConflict, "this assignment has closed")
	errPostponed = problem.New(http.StatusConflict, "this assignment was postponed, and is not open yet")
	errUnstarted = problem.New(http.StatusConflict, "you have not started this exam")
	errStopping  = problem.New(http.StatusServiceUnavailable, "the container is stopping; try again")
)

// checkOpen returns why the student may not work on an assignment now.
func (w *Workspace) checkOpen(id int64) error {
	switch w.student.Phase(id) {
	case classdb.Opened:
		return nil
	case classdb.Scheduled:
		return errPostponed
	case classdb.Unstarted:
		return errUnstarted
	default:
		return errClosed
	}
}

func (r *Run) admit(method string) error {
	if method == http.MethodGet {
		return nil
	}
	err := r.checkOpen()
	if err == nil && r.retired.Load() {
		return errStopping
	}
	return err
}

// Call refuses changes from the moment of the deadline, however long the container then waits for its collection.
// It confirms a file only if the last save will have it.
func (r *Run) Call(ctx context.Context, method, path string, body []byte, limit int64) ([]byte, error) {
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
func (r *Run) Do(ctx context.Context, method, path string, body []byte) (*http.Response, error) {
	if err := r.admit(method); err != nil {
		return nil, err
	}
	return r.Container.Do(ctx, method, path, body)
}

// Ending tells a browser why its connection was closed. It is a WebSocket close code.
type Ending int32

// The endings, with how the student's page reacts.
const (
	Interrupted      Ending = 4000 + iota // the browser reconnects
	PausedIdle                            // it waits for the student
	RemovedStudent                        // it shows the form for joining
	FailedToStart                         // it waits for the student
	ClosedAssignment                      // it waits, so that a whole class does not start new containers at once
)

// Ending returns why the connection was closed.
func (r *Run) Ending() Ending { return Ending(r.ending.Load()) }

func (r *Run) lost() bool {
	select {
	case <-r.Closed():
		return true
	default:
		return false
	}
}
