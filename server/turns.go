package server

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"sync"
	"time"

	"kuberow/internal/base/wakeup"
	"kuberow/server/nodes"
	"kuberow/sqlstore"

	clocktesting "k8s.io/utils/clock/testing"
	"k8s.io/utils/lru"
)

// In a deterministic cluster one writes at a time. A turn begins with what other processes wrote into the file since the last one. Then a
// request is served; when it wrote something, a second passes, with all that the controllers do in it; and only then is it answered.
// All of a turn happens in one goroutine. Watches and streams write nothing and wait for nobody.

// turns gives everybody theirs.
type turns struct {
	*lifecycle
	store    *sqlstore.Store
	member   *member
	leader   *nodes.Leader
	api      *apiServer
	switches *switches
	ctx      context.Context // ends with the cluster
	fake     *clocktesting.FakeClock
	draws    *draws
	sessions *lru.Cache // of kubectl, to how the rows name them

	mu     sync.Mutex // held during a turn; guards draws and all below
	open   *openTurn  // nil unless kubectl is deleting a namespace
	heard  int64      // data_version of the file
	begun  int64      // revision at which the newest session began,
	others int        // and how many did
}

func newTurns(a *apiServer, leader *nodes.Leader, switches *switches) *turns {
	return &turns{
		lifecycle: a.lifecycle, store: a.store, member: a.member, leader: leader, api: a, switches: switches,
		fake: a.sources.fake, draws: a.sources.draws, sessions: lru.New(1000),
	}
}

// inTurn serves requests one at a time.
func (t *turns) inTurn(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		if !t.api.server.Brief(req) {
			next.ServeHTTP(w, req)
			return
		}
		session := req.Header.Get("Kubectl-Session")
		deletes := session != "" && req.Method == http.MethodDelete
		t.lock(session)
		defer t.mu.Unlock()
		if t.open != nil && !deletes { // kubectl has started to wait
			t.closeTurn()
		}
		if t.open == nil {
			t.hear()
			if deletes && namespacePath.MatchString(req.URL.Path) {
				applied := t.member.node.Status().Applied
				t.open = &openTurn{session: session, applied: applied, closed: make(chan struct{})}
				t.draws.from(t.store.Revision())
			}
		}
		t.nameSession(req)
		if t.open == nil {
			t.act(func() { next.ServeHTTP(w, req) })
			return
		}
		next.ServeHTTP(w, req)
		t.api.refusals.Flush(t.ctx)
		t.open.expires = time.Now().Add(openTurnTimeout)
	})
}

// nameSession replaces the random number by which kubectl names a command line. What only reads is in no row.
func (t *turns) nameSession(req *http.Request) {
	const header = "Kubectl-Session"
	said := req.Header.Get(header)
	if said == "" || req.Method == http.MethodGet {
		return
	}
	name, known := t.sessions.Get(said)
	if !known {
		if now := t.store.Revision(); now != t.begun {
			t.begun, t.others = now, 0
		}
		name = fmt.Sprintf("after-%d-%d", t.begun, t.others)
		t.others++
		t.sessions.Add(said, name)
	}
	req.Header.Set(header, name.(string))
}

// settled waits for the end of the turn: what was written before is settled then.
func (t *turns) settled() error {
	t.lock("")
	defer t.mu.Unlock()
	return t.ctx.Err()
}

// act has a client do something, and lets happen what comes of it.
func (t *turns) act(do func()) {
	before := t.member.node.Status().Applied
	t.draws.from(t.store.Revision())
	defer func() { // also when the client's connection is cut, which is a panic
		if t.member.node.Status().Applied != before {
			t.pass(time.Second)
		}
		t.api.refusals.Flush(t.ctx)
	}()
	do()
}

// pass lets time pass, and returns when all that happened is on disk.
func (t *turns) pass(by time.Duration) {
	err := t.store.SyncCommits(false)
	t.steps(by)
	t.api.refusals.Flush(t.ctx)
	err = errors.Join(err, t.store.SyncCommits(true), t.store.PinClock(t.ctx, t.fake.Now().Unix()))
	if err != nil && t.ctx.Err() == nil {
		t.log.Error("failed to store the clock", "error", err)
	}
}

// steps moves the clock from one moment at which something is due to the next, as clockMover does.
func (t *turns) steps(by time.Duration) {
	for end := t.fake.Now().Add(by); t.ctx.Err() == nil; {
		runner := t.leader.Runner.Load()
		err := errors.Join(t.member.node.KeepHouse(t.ctx), runner.RunUntilQuiet(t.ctx))
		if err != nil && t.ctx.Err() == nil {
			t.log.Error("failed to run the controllers", "error", err)
		}
		now, next := t.fake.Now(), runner.Next()
		if !now.Before(end) {
			return
		}
		if !next.After(now) || next.After(end) { // nothing, or what does not come to an end
			next = end
		}
		if second := next.Add(time.Second - 1).Unix(); second != now.Add(time.Second-1).Unix() {
			if err := t.store.PinClock(t.ctx, second); err != nil && t.ctx.Err() == nil {
				t.log.Error("failed to store the clock", "error", err)
			}
		}
		t.setTime(next)
	}
}

// housekeepingInterval equals Raft's, whose own housekeeping is off in a deterministic cluster.
const housekeepingInterval = 500 * time.Millisecond

// listen does what other processes wish while no client asks for anything.
func (t *turns) listen() {
	for committed := t.member.commits.Next(); ; {
		select {
		case <-t.ctx.Done():
			return
		case <-committed:
			committed = t.member.commits.Next()
		case <-wakeup.Next(housekeepingInterval):
		}
		t.lock("")
		t.hear()
		t.mu.Unlock()
		if err := errors.Join(t.store.CheckPlace(), t.store.TendWAL()); err != nil && t.ctx.Err() == nil {
			t.log.Warn("housekeeping failed; retrying", "error", err)
		}
	}
}

// hear does what other processes wrote into the file. Rows of different tables have no order: controllers are stopped first.
func (t *turns) hear() {
	version, err := t.store.DataVersion(t.ctx)
	if err == nil && version == t.heard {
		return
	}
	if err = errors.Join(err, t.switchControllers(), t.api.server.TakeProposals(t.ctx, t.act), t.moveClock()); err == nil {
		t.heard = version
	} else if t.ctx.Err() == nil {
		t.log.Warn("failed to apply requests from other processes; retrying", "error", err)
	}
}

// switchControllers has those that go on see at once what they missed.
func (t *turns) switchControllers() error {
	t.draws.from(t.store.Revision())
	err := t.switches.readSwitches(t.ctx)
	t.pass(0)
	return err
}

// moveClock makes the moves of the table clock_step, a minute at a time: who asked may give up waiting.
func (t *turns) moveClock() error {
	defer t.leader.AnnounceJump(0)
	var jump longJump
	for {
		m, more, err := t.member.nextMove(t.ctx, t.store)
		if err != nil || !more {
			return err
		}
		if m.Began == 0 { // say at once that somebody listens
			m.Began = t.fake.Now().Unix()
			if err := t.store.PutClockStep(t.ctx, m); err != nil {
				return err
			}
		}
		t.leader.AnnounceJump(m.Seconds - m.Gone)
		leap, err := jump.leap(t.ctx, t.store, t.leader.Runner.Load(), m.ID, t.fake.Now(), m.Seconds-m.Gone)
		if err != nil {
			return err
		}
		if leap > 0 {
			landed := t.fake.Now().Add(time.Duration(leap) * time.Second)
			if err := t.store.PinClock(t.ctx, landed.Unix()); err != nil {
				return err
			}
			t.setTime(landed)
		}
		seconds := min(m.Seconds-m.Gone-leap, 60)
		t.draws.from(t.store.Revision())
		t.pass(time.Duration(seconds) * time.Second)
		if err := t.ctx.Err(); err != nil {
			return err
		}
		m.Gone += leap + seconds
		if err := t.store.PutClockStep(t.ctx, m); err != nil {
			return err
		}
	}
}

// An openTurn spans several requests. Once a kubectl command has deleted a namespace, its remaining deletes share that
// turn. Otherwise the controllers would empty the namespace before kubectl reached the objects in it.
type openTurn struct {
	session string    // of the kubectl command
	applied uint64    // applied index when the turn began
	expires time.Time // in real time, because kubectl delete --wait=false exits without another request
	closed  chan struct{}
}

// openTurnTimeout is how long an open turn waits for the next request of its session.
const openTurnTimeout = 2 * time.Second

var namespacePath = regexp.MustCompile(`^/api/v1/namespaces/[^/]+$`)

// lock acquires mu once no other session has an open turn.
func (t *turns) lock(session string) {
	for t.mu.Lock(); t.open != nil && t.open.session != session; t.mu.Lock() {
		closed, left := t.open.closed, time.Until(t.open.expires)
		if left <= 0 {
			t.closeTurn()
			return
		}
		t.mu.Unlock()
		select {
		case <-closed:
		case <-time.After(left):
		}
	}
}

// closeTurn runs the controllers that the open turn held back.
func (t *turns) closeTurn() {
	open := t.open
	t.open = nil
	close(open.closed)
	if t.member.node.Status().Applied != open.applied {
		t.pass(time.Second)
	}
}

// take gives a turn to an exec or attach session.
func (t *turns) take(f func(pass func(time.Duration))) {
	t.lock("")
	defer t.mu.Unlock()
	t.draws.from(t.store.Revision())
	f(func(d time.Duration) {
		if t.ctx.Err() == nil {
			t.draws.from(t.store.Revision())
			t.pass(d)
		}
	})
}

// setTime moves the standing clock. The simulator catches up before any controller runs.
func (t *turns) setTime(now time.Time) {
	t.fake.SetTime(now)
	if simulator := t.leader.Simulator.Load(); simulator != nil {
		simulator.Advance()
	}
}
