package workspaces

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"sync"
	"time"

	"kuberow/walkthrough/classroom/hub/engine"
	"kuberow/walkthrough/classroom/hub/internal/coursework"
	"kuberow/walkthrough/classroom/hub/internal/problem"
	"kuberow/walkthrough/classroom/hub/workspace"
)

const engineCheckInterval = 3 * time.Second

// A student's page keeps trying after these, because an exam's time may be running.
var (
	ErrNoEngine   = problem.New(http.StatusServiceUnavailable, "the container engine is unreachable")
	ErrNotStarted = errors.New("the container could not be started; the teacher's terminal shows why")
)

// Engines runs the containers of a class, and knows whether its container engines respond.
type Engines struct {
	log  *log.Logger
	pool *engine.Pool // nil until Connect

	mu     sync.Mutex
	outage string
}

// NewEngines connects to nothing yet, because that needs the names of the containers in the class's file.
func NewEngines(logger *log.Logger) *Engines { return &Engines{log: logger} }

// Connect prepares the engines, and removes the containers with the class's label, except for those to keep.
func (e *Engines) Connect(ctx context.Context, c engine.Config, label string, keep []string) (err error) {
	e.pool, err = engine.Open(ctx, c, label, keep, e.log.Writer())
	return err
}

// Close removes the class's containers, except for those to keep.
func (e *Engines) Close(ctx context.Context, keep []string) error { return e.pool.Close(ctx, keep) }

// Outage names the engines that did not respond to the last check, or is empty.
func (e *Engines) Outage() string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.outage
}

// Watch keeps Outage current until ctx ends.
func (e *Engines) Watch(ctx context.Context) {
	for tick := time.Tick(engineCheckInterval); ; {
		select {
		case <-tick:
			e.check()
		case <-ctx.Done():
			return
		}
	}
}

// check reports whether any engine responds.
func (e *Engines) check() (usable bool) {
	ctx, cancel := operation()
	defer cancel()
	usable, err := e.pool.Ping(ctx)
	var now string
	if err != nil {
		now = err.Error()
	}
	e.mu.Lock()
	before := e.outage
	e.outage = now
	e.mu.Unlock()
	switch now {
	case before:
	case "":
		e.log.Print("the container engine is reachable again")
	default:
		e.log.Print(now)
	}
	return usable
}

// start returns an empty container of the kind that the assignment needs.
func (e *Engines) start(ctx context.Context, a *coursework.Assignment, student int64) (*engine.Container, error) {
	if a.Exam {
		return e.pool.StartExam(ctx, student)
	}
	return e.pool.Start(ctx, student)
}

// dispose removes a container whose name is not recorded.
func (e *Engines) dispose(c *engine.Container) {
	ctx, cancel := operation()
	defer cancel()
	c.Close()
	if err := e.pool.Remove(ctx, c.Name); err != nil {
		e.log.Print(err)
	}
}

// TryExam reports whether the work runs as an exam.
func (e *Engines) TryExam(work workspace.Work) error {
	ctx, cancel := operation()
	defer cancel()
	return e.pool.TryExam(ctx, work)
}

// UntouchedWork runs an assignment's setup in a temporary container, and returns the result as a submission.
func (e *Engines) UntouchedWork(ctx context.Context, a *coursework.Assignment) ([]byte, error) {
	work, err := a.WorkFor("Teacher")
	if err != nil {
		return nil, err
	}
	running, cancel := operation()
	defer cancel()
	c, err := e.start(running, a, 0)
	if err != nil {
		return nil, err
	}
	defer e.dispose(c)
	defer context.AfterFunc(ctx, cancel)() // a shutdown need not wait for the setup
	if err := c.Post(running, "/start", work); err != nil {
		return nil, err
	}
	file, err := c.Call(running, http.MethodGet, snapshotRoute, nil, maxSubmissionBytes)
	if err != nil {
		return nil, fmt.Errorf("the setup did not finish; check it with kuberow lab test: %w", err)
	}
	return file, nil
}
