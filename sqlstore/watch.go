package sqlstore

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
)

// Watching a range of keys. A Watch is a revision: every change of its range up to there was
// given. What makes it cheap to have thousands is that a commit wakes only those whose range it touched,
// and that one which sleeps does not fall behind, however much happens elsewhere:
//
//	Commit   puts the changes into the ring; marks the watches they concern with their revision; only then
//	         makes the new revision known
//	Next     looks at the revision of now first, and then at the mark. No mark: nothing of the range happened
//	         up to that revision, and the Watch is there without having read anything

// Watch follows a range of keys. It serves one goroutine.
type Watch struct {
	store    *Store
	from, to string // as in Query
	topic    string

	revision int64 // every change of the range up to here was given
	behind   bool  // there may be older changes than the mark knows of

	mark atomic.Int64  // revision of the first change of the topic since the last look; 0 for none
	wake chan struct{} // holds a token after a mark was set
}

// Watch begins to follow the keys from from to to, which are as in Query, after a revision. Stop ends it.
func (s *Store) Watch(from, to string, after int64) *Watch {
	w := &Watch{store: s, from: from, to: to, topic: topicOf(from, to), revision: after, behind: true, wake: make(chan struct{}, 1)}
	s.watches.add(w)
	return w
}

// Stop forgets the Watch.
func (w *Watch) Stop() { w.store.watches.remove(w) }

// Revision is how far the Watch is: what a bookmark may say.
func (w *Watch) Revision() int64 { return w.revision }

// Next gives the next changes, all of a revision or none of it, and waits until there are some. When ctx ends
// first, Revision is still the newest that can be vouched for. CodeCompacted means to list again.
func (w *Watch) Next(ctx context.Context) ([]*Change, error) {
	for {
		changes, err := w.Poll(ctx)
		if len(changes) > 0 || err != nil {
			return changes, err
		}
		select {
		case <-w.wake:
		case <-ctx.Done():
			w.idle()
			return nil, ctx.Err()
		case <-w.store.wake.closed:
			return nil, newError(CodeClosed, "watch keys from %s: the store is closed", w.from)
		}
	}
}

// idle says that nothing happened since the last look, and moves the Watch to now. The order matters, see above.
func (w *Watch) idle() bool {
	now := w.store.Revision()
	if w.mark.Load() != 0 {
		return false
	}
	w.revision = max(w.revision, now)
	return true
}

// Woken holds a token after something happened in the range, and sometimes after nothing did: for who waits for other things
// as well, and asks with Poll.
func (w *Watch) Woken() <-chan struct{} { return w.wake }

// Poll is Next without the wait. When it gives nothing, nothing happened in the range up to Revision.
func (w *Watch) Poll(ctx context.Context) ([]*Change, error) {
	if !w.behind && w.idle() {
		return nil, nil
	}
	select {
	case <-w.wake: // before the mark is taken: a later one must wake again
	default:
	}
	if mark := w.mark.Swap(0); !w.behind {
		w.revision = max(w.revision, mark-1)
	}
	w.behind = true // until it is read
	b, err := w.store.changesOf(ctx, w.from, w.to, w.revision, changesCount)
	if err != nil {
		return nil, err
	}
	w.revision, w.behind = b.through, b.more
	return b.changes, nil
}

// watches are all Watches by topic. A topic is a key, or a prefix that ends with a slash: so a change
// finds whom it concerns by as many look-ups as its key has slashes.
type watches struct {
	mu sync.Mutex
	// guarded by mu
	topics map[string]*topic
}

type topic struct {
	watches map[*Watch]struct{}
	marked  int64 // the commit that was here last
}

// topicOf is the narrowest topic that holds the whole range.
func topicOf(from, to string) string {
	if to == "" {
		return from
	}
	for prefix := from; ; prefix = prefix[:len(prefix)-1] {
		prefix = prefix[:strings.LastIndexByte(prefix, '/')+1]
		if end := PrefixEnd(prefix); prefix == "" || end == noEnd || to != noEnd && to <= end {
			return prefix
		}
	}
}

func (ws *watches) add(w *Watch) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	t := ws.topics[w.topic]
	if t == nil {
		t = &topic{watches: map[*Watch]struct{}{}}
		ws.topics[w.topic] = t
	}
	t.watches[w] = struct{}{}
}

func (ws *watches) remove(w *Watch) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	if t := ws.topics[w.topic]; t != nil {
		if delete(t.watches, w); len(t.watches) == 0 {
			delete(ws.topics, w.topic)
		}
	}
}

// tell marks and wakes the watches that the changes of one commit concern.
func (ws *watches) tell(changes []*Change) {
	if len(changes) == 0 {
		return
	}
	ws.mu.Lock()
	defer ws.mu.Unlock()
	if len(ws.topics) == 0 {
		return
	}
	commit := changes[0].ModRevision
	for _, c := range changes {
		ws.topics[c.Key].tell(commit, c.ModRevision)
		for i := 0; i < len(c.Key)-1; i++ {
			if c.Key[i] == '/' {
				ws.topics[c.Key[:i+1]].tell(commit, c.ModRevision)
			}
		}
		ws.topics[""].tell(commit, c.ModRevision)
	}
}

// tell marks the topic's watches, once for each commit: the first change is the one that counts.
func (t *topic) tell(commit, revision int64) {
	if t == nil || t.marked == commit {
		return
	}
	t.marked = commit
	for w := range t.watches {
		w.mark.CompareAndSwap(0, revision)
		select {
		case w.wake <- struct{}{}:
		default:
		}
	}
}

// tellAll marks and wakes all watches: anything may have changed from a revision on.
func (ws *watches) tellAll(revision int64) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	for _, t := range ws.topics {
		t.marked = 0
		t.tell(revision, revision)
		t.marked = 0 // if the snapshot added no revision, the next commit has this one and must mark again
	}
}
