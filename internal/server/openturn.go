package server

import (
	"regexp"
	"time"
)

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
	if t.node.Status().Applied != open.applied {
		t.pass(time.Second)
	}
}
