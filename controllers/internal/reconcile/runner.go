package reconcile

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jmoiron/sqlx"
	"k8s.io/utils/lru"

	"kuberow/api/kinds"
	"kuberow/api/wire"
	"kuberow/sqlstore"
)

// The Runner drives all controllers. Goroutines of Run:
//
//	feed        waits for the store's next revision and tells every loop; one
//	loop        one per controller: changes -> keys -> Step -> writes (loop.go)
//	writers     at most Config.Parallel at a time of each loop, short-lived, one per key with writes (submit.go)
//	recorders   write Event objects behind everyone's back (recorder.go)
//
// RunUntilQuiet does the same work in the caller's goroutine, in a fixed order.

// Store is what the Runner needs of sqlstore.Store.
type Store interface {
	Revision() int64
	Changes(ctx context.Context, after int64, limit int) ([]*sqlstore.Change, error)
	Wait(ctx context.Context, after int64) error
	Reader() *sqlx.DB
	BlockedWrites() int64
}

// Config is what a Runner is made of. Store, Client, Registry and Cluster are needed.
type Config struct {
	Store       Store
	Client      kinds.Client
	Registry    *kinds.Registry
	Cluster     *kinds.Cluster
	Controllers []Controller

	Objects  *wire.Cache        // decoded rows, shared with the API; nil: its own
	Clock    Clock              // nil: the real one
	Random   func(n int) string // name suffixes; nil: apimachinery's
	Logger   *slog.Logger       // nil: slog.Default
	Parallel int                // writes of a controller at a time; 0: 48, more than one transaction takes (raftlog)
}

// Runner runs controllers against a store.
type Runner struct {
	cfg      Config
	loops    []*loop
	byName   map[string]*loop
	recorder *recorder
	moved    waker // for Settled and Quiet
	hot      statements
	pace     pace
	turn     chan struct{} // see connections.go

	unindexed atomic.Pointer[unindexedRows] // as a view last found them
	logged    *lru.Cache                    // ids of unreadable rows
}

// NewRunner prepares a runner; nothing runs yet.
func NewRunner(cfg Config) (*Runner, error) {
	fillConfig(&cfg)
	r := &Runner{cfg: cfg, byName: map[string]*loop{}, logged: lru.New(4096), turn: make(chan struct{}, 1)}
	r.recorder = newRecorder(cfg.Client, cfg.Clock, cfg.Logger, &r.moved)
	for i := range cfg.Controllers {
		c := &cfg.Controllers[i]
		if r.byName[c.Name] != nil {
			return nil, fmt.Errorf("create runner: duplicate controller %s", c.Name)
		}
		l := newLoop(r, c)
		r.loops = append(r.loops, l)
		r.byName[c.Name] = l
	}
	return r, nil
}

// Wake makes a controller's Step look at a key soon, for a reason that the
// store does not know (a container ended). A controller that is off ignores it.
func (r *Runner) Wake(controller string, key Key) {
	if l := r.byName[controller]; l != nil {
		l.poke(key)
	}
}

// Names are those of the controllers, in the order in which they were given.
func (r *Runner) Names() []string {
	names := make([]string, len(r.loops))
	for i, l := range r.loops {
		names[i] = l.c.Name
	}
	return names
}

// Stop has the named controllers do nothing from the end of their present pass on, and lets all others go on: these
// then read what they missed. Settled and Quiet do not wait for a stopped one.
func (r *Runner) Stop(names []string) {
	for _, l := range r.loops {
		stop := slices.Contains(names, l.c.Name)
		if !stop && l.stopped.Load() {
			l.resumedAt.Store(r.cfg.Store.Revision())
		}
		if l.stopped.Swap(stop) != stop {
			l.notify()
		}
	}
	r.moved.ring()
}

// Run works until ctx ends, and returns when everything has stopped.
func (r *Runner) Run(ctx context.Context) error {
	r.listTogether(ctx)
	var all sync.WaitGroup
	for _, l := range r.loops {
		all.Go(func() { l.run(ctx) })
	}
	all.Go(func() { r.recorder.run(ctx) })
	r.feed(ctx)
	all.Wait()
	return ctx.Err()
}

// feed wakes the loops whenever the store has moved.
func (r *Runner) feed(ctx context.Context) {
	seen := int64(0)
	for ctx.Err() == nil {
		if r.cfg.Store.Revision() > seen {
			time.Sleep(r.pace.wait(time.Now()))
			seen = r.cfg.Store.Revision()
			for _, l := range r.loops {
				if !l.stopped.Load() { // Stop wakes a loop that it resumes
					l.notify()
				}
			}
		}
		if err := r.cfg.Store.Wait(ctx, seen); err != nil && ctx.Err() == nil {
			r.cfg.Logger.Error("stopping controllers: the store is unavailable", "error", err)
			return
		}
	}
}

// mostRounds is how often RunUntilQuiet asks everybody: controllers that undo each other's work have no end.
const mostRounds = 1000

// RunUntilQuiet runs all controllers one after the other, again and again,
// until none has a key that is due. Keys that are due only later stay: let the clock move to Next and
// call again. It must not be used beside Run.
func (r *Runner) RunUntilQuiet(ctx context.Context) error {
	var failed []error
	for range mostRounds {
		busy := false
		for _, l := range r.loops {
			if l.stopped.Load() {
				continue
			}
			worked, err := l.pass(ctx)
			if err != nil {
				failed = append(failed, fmt.Errorf("run %s: %w", l.c.Name, err))
			}
			r.recorder.flush(ctx)
			busy = busy || worked
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		if !busy {
			return errors.Join(failed...)
		}
	}
	return errors.Join(append(failed, fmt.Errorf("the controllers are still busy after %d rounds", mostRounds))...)
}

// Next is when a key is due that RunUntilQuiet has left; the zero Time when none will be by itself.
func (r *Runner) Next() (next time.Time) {
	for _, l := range r.loops {
		if at := l.next(); !l.stopped.Load() && !at.IsZero() && (next.IsZero() || at.Before(next)) {
			next = at
		}
	}
	return next
}

// HasTimerUntil reports whether a key that RunUntilQuiet has left is due by a time. Unlike Next, it ignores
// Controller.Every.
func (r *Runner) HasTimerUntil(end time.Time) bool {
	return slices.ContainsFunc(r.loops, func(l *loop) bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		isWaiting := len(l.woken) > 0 || len(l.isDue) > 0 || len(l.blocked.rows) > 0
		return !l.stopped.Load() && (isWaiting || !l.earliest.IsZero() && !l.earliest.After(end))
	})
}
