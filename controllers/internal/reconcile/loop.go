package reconcile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/authentication/user"

	"kuberow/sqlstore"
)

// A loop runs one controller. A pass of it:
//
//  1. read the store's changes since the last pass (at the first pass, and when
//     they were compacted: every living object) and map them to keys;
//  2. take the keys that are due: changed, woken, asked for again, or past
//     their back-off;
//  3. call Step with a View of now;
//  4. submit the writes and wait for all of them.
//
// Since 4 ends before the next 3 begins, and a write is acknowledged after it
// was applied, a View always shows the controller its own writes.

// loop is a controller and what the runner remembers about its keys. All
// fields but mu, woken, waking and bell belong to the goroutine that calls pass.
type loop struct {
	r    *Runner
	c    *Controller
	user user.Info

	listed   bool
	after    int64               // changes up to this revision became keys
	due      []Key               // in the order in which they fell due
	isDue    map[Key]bool        // the members of due and backlog
	causes   map[Key]*candidates // of keys that are due, or were
	timers   map[Key]time.Time   // when a key is due without a change
	earliest time.Time           // of the timers; zero if there are none
	failures map[Key]failure
	own      map[int64]bool // revisions of own writes, until they are read back
	tick     time.Time      // when Every is up

	backlog     []Key // due keys that earlier plans had no room for
	limitsPlans bool

	created map[Key]bool // see noteLatest; nil in RunUntilQuiet, whose rows are fixed

	triggered   map[keyTrigger]sqlstore.Cause // the newest matching change
	readAheadTo int64                         // see readAhead
	listedAt    int64                         // the revision of the last listing

	postponed  map[Key]bool // keys that their last step postponed
	heartbeats map[Key]heartbeat
	blocked    blockage
	indexes    map[any]any // the indexState of each Index

	mu     sync.Mutex
	woken  []Key // by Wake
	waking bool  // the current pass took keys from woken and has not published its progress

	bell  chan struct{} // rings when there may be work
	slots chan struct{} // one token for each write under way: its own, or a webhook that does not answer one controller would hold all

	stopped     atomic.Bool               // by Runner.Stop
	resumedAt   atomic.Int64              // the store's revision when Runner.Stop last let it go on
	retryBefore [retryScopes]atomic.Int64 // see Runner.retried
	keepsPhase  atomic.Bool               // see Runner.KeepPhases
	mustBackOff atomic.Bool               // see Runner.BackOff

	progress progress
}

func newLoop(r *Runner, c *Controller) *loop {
	return &loop{
		r: r, c: c, user: UserOf(c), postponed: map[Key]bool{}, blocked: newBlockage(), indexes: map[any]any{},
		isDue: map[Key]bool{}, causes: map[Key]*candidates{}, timers: map[Key]time.Time{},
		failures: map[Key]failure{}, own: map[int64]bool{}, bell: make(chan struct{}, 1), slots: make(chan struct{}, r.cfg.Parallel),
		triggered: map[keyTrigger]sqlstore.Cause{},
	}
}

// notify rings the bell; many rings may become one.
func (l *loop) notify() {
	select {
	case l.bell <- struct{}{}:
	default:
	}
}

// poke makes a key due from outside.
func (l *loop) poke(k Key) {
	l.mu.Lock()
	l.woken = append(l.woken, k)
	l.mu.Unlock()
	l.notify()
}

// run passes until ctx ends.
func (l *loop) run(ctx context.Context) {
	l.limitsPlans = true
	l.created = map[Key]bool{}
	for ctx.Err() == nil {
		if l.stopped.Load() {
			l.sleep(ctx, l.r.cfg.Clock.Now(), 0, false)
			continue
		}
		began := l.r.cfg.Clock.Now()
		worked, err := l.pass(ctx)
		l.turned(began)
		if err != nil && ctx.Err() == nil {
			l.r.cfg.Logger.Error("controller pass failed", "controller", l.c.Name, "error", err)
		}
		if worked && err == nil {
			continue
		}
		from := l.r.cfg.Clock.Now()
		wait, any := l.untilNext()
		if err != nil {
			wait, any = time.Second, true
		}
		l.sleep(ctx, from, wait, any)
	}
}

// maxSlip is how far the clock may move between computing a wait and starting its timer.
const maxSlip = 100 * time.Millisecond

// sleep waits for the bell, for at most d after from when limited.
func (l *loop) sleep(ctx context.Context, from time.Time, d time.Duration, limited bool) {
	if !limited {
		d = time.Hour
	}
	t := l.r.cfg.Clock.NewTimer(max(d, 0))
	defer t.Stop()
	now := l.r.cfg.Clock.Now()
	if now.Sub(from) > maxSlip { // the clock has jumped, so the timer would be late by that much
		return
	}
	l.sleeps(now.Add(d))
	defer l.wakes()
	select {
	case <-ctx.Done():
	case <-l.bell:
	case <-t.C():
	}
}

// pass does one round, and says whether there was anything to do.
func (l *loop) pass(ctx context.Context) (bool, error) {
	read, err := l.readChanges(ctx)
	if err != nil {
		return false, err
	}
	defer l.publish()
	l.takeWoken()
	l.holdFailures()
	l.takeTimers()
	l.takeEarlyRetries()
	if len(l.isDue) == 0 {
		return read, nil
	}
	return true, l.workOnDue(ctx)
}

// errPanicked is a Step that did.
var errPanicked = errors.New("the controller panicked")

// errBlocked is a Step of several keys that read an unreadable row. The keys may share what they read, so only a step
// of one key shows whether that key depends on the row.
var errBlocked = errors.New("the step read an unreadable row")

// act calls Step and submits what it wants. When one that does not use Each panics, halves of the keys are tried, and halves of those: so
// the key that cannot be served is found in a few steps, and its neighbours are served. A Step has no memory, so it may be asked again.
// A key that is blocked by an unreadable row is found in the same way.
func (l *loop) act(ctx context.Context, keys []Key) error {
	began := l.r.cfg.Store.Revision()
	out, err := l.step(ctx, keys)
	if half := len(keys) / 2; half > 0 && (errors.Is(err, errPanicked) || errors.Is(err, errBlocked)) {
		return errors.Join(l.act(ctx, keys[:half]), l.act(ctx, keys[half:]))
	}
	if err != nil {
		for _, k := range keys {
			l.fail(k, failure{kind: transient}, began)
		}
		return err
	}
	failed := l.submit(ctx, out.Writes)
	for _, k := range out.panicked {
		failed[k] = failure{kind: transient}
	}
	for _, k := range out.unplanned {
		l.isDue[k] = true
	}
	for _, k := range keys {
		if _, fails := failed[k]; !fails && !l.isDue[k] {
			delete(l.failures, k)
			l.candidatesOf(k).significant = sqlstore.Cause{}
		}
	}
	for k, attempt := range failed {
		l.fail(k, attempt, began)
	}
	for _, k := range out.postponed {
		l.postponed[k] = true
	}
	for k, t := range out.Again {
		l.remind(k, t)
	}
	return out.err
}

// step calls Step with a view of now. A panic of a controller is its error, not the server's end.
func (l *loop) step(ctx context.Context, keys []Key) (out Outcome, err error) {
	causes := make(map[Key]sqlstore.Cause, len(keys))
	v, err := l.r.view(ctx, causes)
	if err != nil {
		return out, err
	}
	defer v.close()
	v.heartbeats = l.heartbeats
	v.indexes = l.indexes
	v.limitsPlan = l.limitsPlans
	for _, k := range keys {
		causes[k] = l.defaultCause(v, k)
	}
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("%w: %v", errPanicked, p)
			if len(keys) == 1 {
				l.r.cfg.Logger.Error("controller panicked", "controller", l.c.Name, "key", keys[0].Namespace+"/"+keys[0].Name, "panic", p, "stack", stack())
			}
		}
	}()
	out = l.c.Step(v, keys)
	l.watch(v.met...)
	switch {
	case v.err != nil:
		return out, v.err
	case v.blocker != nil && len(keys) > 1:
		return out, errBlocked
	}
	out = l.noteBlocked(v, keys, out)
	return out, l.attribute(v, keys, out)
}

// takeWoken makes the keys of Wake due.
func (l *loop) takeWoken() {
	l.mu.Lock()
	woken := l.woken
	l.woken, l.waking = nil, len(woken) > 0
	l.mu.Unlock()
	for _, k := range woken {
		l.again(k)
	}
}

// again makes a key due with the cause that it had.
func (l *loop) again(k Key) {
	if !l.isDue[k] {
		l.isDue[k] = true
		l.due = append(l.due, k)
	}
}

// less orders keys, for a fixed order only.
func (k Key) less(o Key) bool {
	if k.Namespace != o.Namespace {
		return k.Namespace < o.Namespace
	}
	if k.Name != o.Name {
		return k.Name < o.Name
	}
	return k.UID < o.UID
}

// compareKeys is a total order of keys.
func compareKeys(a, b Key) int {
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name), cmp.Compare(a.UID, b.UID),
		cmp.Compare(a.Resource.String(), b.Resource.String()))
}

// revisionOf reads an object's resourceVersion; 0 when it has none.
func revisionOf(obj runtime.Object) int64 {
	if obj == nil {
		return 0
	}
	n, _ := strconv.ParseInt(Meta(obj).GetResourceVersion(), 10, 64)
	return n
}
