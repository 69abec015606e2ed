// Package hub implements kuberow class serve: the hub through which a class works in the browser.
//
//	browser ── HTTPS, WebSocket ── hub ── attach stream ── container: workspace ── exercise ── shell
//	                                │
//	                             class.db
//
// Each student has at most one container (internal/workspaces), for their current assignment (internal/coursework).
// The hub copies its home directory and submissions into one SQLite file (internal/classdb), and grades them there
// (internal/grading). This package has the roster, the routes and the exports.
//
// Students control their browsers and their containers, and the hub trusts neither. It never unpacks or executes what
// a container sends, and serves it as HTML only in the application tab's sandbox.
package hub

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"path/filepath"
	"sync"
	"time"

	"kuberow/walkthrough/classroom/hub/engine"
	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/coursework"
	"kuberow/walkthrough/classroom/hub/internal/grading"
	"kuberow/walkthrough/classroom/hub/internal/signin"
	"kuberow/walkthrough/classroom/hub/internal/workspaces"
	"kuberow/walkthrough/classroom/hub/web"
)

// Config describes a class.
type Config struct {
	engine.Config
	File        string
	Assign      []string // see [coursework.Parse]
	MaxStudents int
	IdleTimeout time.Duration
	Flags       Flags // to store for the next start

	Schedule        string // the name of a built-in one, or a path; may be empty
	Start, TimeZone string // of the Schedule

	Exams         []string // labs to assign as exams
	ExamMinutes   *int64   // the time limit of those that are not exams yet; may be nil
	NewTeacherKey bool
	Clock         func() time.Time // for due dates and the record; nil for the real one

	UserHeader     string // names the user in the requests of TrustedProxies; may be empty
	TrustedProxies []netip.Prefix

	Listener net.Listener
	TLS      *tls.Config // nil for plain HTTP
	URL      *url.URL    // at which browsers reach the hub
	Proxied  bool        // a reverse proxy on this machine sets X-Forwarded-For
	Log      io.Writer
}

type hub struct {
	Config
	ctx context.Context // ends at shutdown
	id  string          // distinguishes this class's containers
	log *log.Logger

	db         *classdb.DB
	gate       *signin.Gate
	course     *coursework.Course
	arguments  *coursework.Arguments
	grader     *grading.Grader
	maxima     *grading.Maxima
	engines    *workspaces.Engines
	workspaces *workspaces.Host

	histories histories
	workers   sync.WaitGroup

	roster sync.Mutex // serializes changes to people and keys; README.md has the order of all locks

	mu        sync.Mutex // guards the fields below
	enrolling bool
	students  []*student // without the removed ones
}

// An EngineError is a failure to prepare the engines, which may lie with any field of [engine.Config].
type EngineError struct{ error }

// Unwrap returns the cause.
func (e EngineError) Unwrap() error { return e.error }

// Serve runs a class until ctx is canceled. It then saves everyone's work and removes the containers.
func Serve(ctx context.Context, c Config) (err error) {
	if err := web.CheckTerminal(); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	h, err := open(ctx, c)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, h.db.Close()) }()
	if err = h.engines.Connect(ctx, c.Config, h.id, h.containers()); err != nil {
		return EngineError{err}
	}
	if err = h.course.AssignWaiting(ctx, h.arguments); err == nil {
		err = h.storeFlags()
	}
	if err != nil {
		return errors.Join(err, h.engines.Close(context.WithoutCancel(ctx), h.containers()))
	}
	// The workers log too, so the links come first. The listener already accepts connections.
	h.log.Printf("students join at %s with the code %s", c.URL, h.gate.Code())
	h.log.Printf("the teacher's page is %s (keep this link private)", h.gate.StaffLink(h.gate.Staff()[0].Key))
	h.workers.Go(func() { h.grader.Run(ctx) })
	h.workers.Go(func() { h.engines.Watch(ctx) })
	h.workers.Go(func() { h.maxima.Watch(ctx) })
	for _, s := range h.everyone() {
		h.workers.Go(func() { s.workspace.Tend(ctx) })
	}
	server := h.newServer()
	context.AfterFunc(h.ctx, func() { _ = server.Close() })
	if c.TLS != nil {
		err = server.ServeTLS(c.Listener, "", "")
	} else {
		err = server.Serve(c.Listener)
	}
	cancel()
	if errors.Is(err, http.ErrServerClosed) {
		err = nil
	}
	return errors.Join(err, h.shutDown())
}

// idleConnections outlasts the two minutes for which Caddy reuses a connection. A proxy cannot repeat a POST that it
// sent on one that the hub was closing.
const idleConnections = 3 * time.Minute

func (h *hub) newServer() *http.Server {
	return &http.Server{
		Handler: h.routes(), TLSConfig: h.TLS, ErrorLog: log.New(io.Discard, "", 0),
		BaseContext:    func(net.Listener) context.Context { return h.ctx },
		ConnContext:    signin.WithConnection,
		MaxHeaderBytes: 32 << 10, ReadHeaderTimeout: 10 * time.Second, ReadTimeout: time.Minute,
		IdleTimeout: idleConnections,
	}
}

// open loads the class from its file, and adds the configured assignments, except for exams and the schedule.
func open(ctx context.Context, c Config) (*hub, error) {
	path, err := filepath.Abs(c.File)
	if err != nil {
		return nil, err
	}
	h := &hub{Config: c, ctx: ctx, log: log.New(c.Log, "kuberow: ", 0)}
	command := coursework.Command{
		Assign: c.Assign, Exams: c.Exams, ExamMinutes: c.ExamMinutes,
		Schedule: c.Schedule, Start: c.Start, TimeZone: c.TimeZone,
	}
	if h.arguments, err = command.Read(ctx, filepath.Dir(path)); err != nil { // first, so that a mistake creates no file
		return nil, err
	}
	if h.db, err = classdb.Open(path, h.now); err != nil {
		return nil, classdb.ExplainDamage(c.File, err)
	}
	if err = h.openParts(); err == nil {
		err = h.loadClass(path)
	}
	if err == nil { // only now, because a backup gives up its containers
		err = h.loadStudents()
	}
	if err == nil {
		err = h.course.AssignArguments(ctx, h.arguments)
	}
	if err != nil {
		return nil, errors.Join(classdb.ExplainDamage(c.File, err), h.db.Close())
	}
	h.warnOfDamage()
	return h, nil
}

// openParts connects the packages. It writes nothing, and starts no worker.
func (h *hub) openParts() (err error) {
	h.engines = workspaces.NewEngines(h.log)
	h.course, err = coursework.Open(h.ctx, coursework.Config{
		DB: h.db, Log: h.log, Now: h.now, TryExam: h.engines.TryExam,
	})
	if err != nil {
		return err
	}
	h.grader = grading.NewGrader(h.db, h.course, h.log)
	h.workspaces = workspaces.NewHost(h.ctx, workspaces.Config{
		DB: h.db, Course: h.course, Engines: h.engines, Log: h.log, Now: h.now, WakeGrader: h.grader.Wake,
		IdleTimeout: h.IdleTimeout, DiskBytes: h.Limits.Disk,
	})
	h.maxima, err = grading.LoadMaxima(h.db, h.course, h.engines, h.log)
	return err
}

// now returns the time of the grade record, in Unix seconds.
func (h *hub) now() int64 {
	if h.Clock != nil {
		return h.Clock().Unix()
	}
	return time.Now().Unix()
}

func (h *hub) shutDown() error {
	h.log.Print("saving the students' work")
	h.roster.Lock() // no new worker starts after this
	defer h.roster.Unlock()
	defer h.course.Freeze()()
	h.workers.Wait()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	unsaved := h.containers()
	err := h.engines.Close(ctx, unsaved)
	if len(unsaved) > 0 {
		err = errors.Join(err, fmt.Errorf("%d containers hold unsaved work and keep running; start the class again "+
			"within two hours to recover it", len(unsaved)))
	}
	return err
}

func (h *hub) containers() (names []string) {
	for _, s := range h.everyone() {
		if name := s.workspace.State().Container; name != "" {
			names = append(names, name)
		}
	}
	return names
}

// locked runs f while it holds the hub's mutex.
func (h *hub) locked(f func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	f()
}

// warnOfDamage does not stop the hub, so that the teacher can still export what is readable.
func (h *hub) warnOfDamage() {
	switch intact, err := h.db.IsIntact(); {
	case err != nil:
		h.log.Printf("warning: check the class's file: %v", classdb.ExplainDamage(h.File, err))
	case !intact:
		h.log.Printf("warning: %s is damaged, so some work may be unreadable (see kuberow docs class)", h.File)
	}
}

// loadClass reads the class's row, and says what the teacher must know about a backup or a copy.
func (h *hub) loadClass(path string) error {
	class, err := h.db.Class.Claim(path, h.NewTeacherKey)
	if err != nil {
		return err
	}
	if class.IsBackup {
		h.log.Print("this is a backup; if you replaced a link or removed someone after making it, do that again")
	}
	if class.CopyOf != "" && !h.NewTeacherKey {
		h.log.Printf("this is a copy of %s, with the same links; --new-teacher-key replaces the teacher's", class.CopyOf)
	}
	h.id = class.Label
	h.enrolling = class.Enrolling
	h.course.Counts = class.Counts
	h.gate, err = signin.Open(h.db, class, h.URL, signin.Proxy{
		UserHeader: h.UserHeader, Trusted: h.TrustedProxies, OnLoopback: h.Proxied,
	})
	return err
}
