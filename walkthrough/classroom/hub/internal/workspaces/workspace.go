// Package workspaces starts, saves, stops and collects students' containers. It is the hub's side of the protocol in
// the package workspace. It reads deadlines from the package coursework, and serves no route.
package workspaces

import (
	"context"
	"encoding/json"
	"log"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"kuberow/walkthrough/classroom/hub/internal/backoff"
	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/coursework"
	"kuberow/walkthrough/classroom/hub/workspace"
)

// Config is what all workspaces of a class share.
type Config struct {
	DB          *classdb.DB
	Course      *coursework.Course
	Engines     *Engines
	Log         *log.Logger
	Now         func() int64 // the time of the grade record, in Unix seconds
	WakeGrader  func()       // called after submissions were stored; it must not block
	IdleTimeout time.Duration
	DiskBytes   int64 // the limit of a home directory
}

// Host creates the workspaces of a class, and limits how many start or are collected at once.
type Host struct {
	config     Config
	ctx        context.Context // ends at shutdown
	starting   chan struct{}   // holds a value for each container that is starting
	collecting chan struct{}   // and for each student whose work is being collected
}

// NewHost returns a host whose workspaces start no container after ctx ends.
func NewHost(ctx context.Context, c Config) *Host {
	return &Host{config: c, ctx: ctx, starting: make(chan struct{}, 4), collecting: make(chan struct{}, 8)}
}

// Workspace is one student's work: at most one container, for their current assignment, and the saves of the others.
type Workspace struct {
	host     *Host
	db       *classdb.DB
	course   *coursework.Course
	engines  *Engines
	log      *log.Logger
	student  *coursework.Student
	workName string        // the student's name in their work, which a renaming does not change
	starts   *rate.Limiter // of containers

	// Never both; either comes before the course's recording lock, and before mu.
	packing sync.Mutex // held while the student's files are fetched, which can take a container
	life    sync.Mutex // held while the container is started, saved or removed

	mu       sync.Mutex
	state    State // changing Assignment, Container or Run also needs life, so either lock suffices to read those
	unsaved  bool  // there was input since the last save
	removed  bool
	failures map[int64]backoff.Failure // to collect, by assignment
}

// State is a workspace at one moment. Times are in Unix seconds.
type State struct {
	Assignment int64
	MovedFrom  int64  // the assignment whose closing moved the student to the current one
	Container  string // its name; empty if there is none
	Run        *Run   // nil unless the hub is attached to Container
	Status     workspace.Status
	ActiveAt   int64  // the last input; 0 if the student has yet to do anything
	AdvancedAt int64  // when a step or check was last completed
	Warning    string // why saving or submitting failed

	confirmed string // a copy of the run's
}

// Open returns the workspace that a student's row describes. The caller must run [Workspace.Tend].
func (h *Host) Open(s *coursework.Student, row classdb.Student) *Workspace {
	w := &Workspace{
		host: h, db: h.config.DB, course: h.config.Course, engines: h.config.Engines, log: h.config.Log,
		student: s, workName: row.WorkName, starts: rate.NewLimiter(rate.Every(5*time.Second), 5),
		failures: map[int64]backoff.Failure{},
		state: State{
			Assignment: row.Assignment, Container: row.Container, ActiveAt: row.ActiveAt, AdvancedAt: time.Now().Unix(),
		},
	}
	_ = json.Unmarshal(row.Progress, &w.state.Status.Progress) // the container reports it again
	return w
}

// State never waits for a container.
func (w *Workspace) State() State {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.state
}

// Touch records input.
func (w *Workspace) Touch() {
	w.locked(func() {
		w.state.ActiveAt = time.Now().Unix()
		w.unsaved = true
	})
}

func (w *Workspace) locked(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
}

// update changes the state and informs the browsers.
func (w *Workspace) update(change func()) {
	w.locked(change)
	w.student.Notify()
}
