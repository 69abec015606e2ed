package importer

import (
	"cmp"
	"context"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"kuberow/api/rest"
	"kuberow/sqlstore"
)

// reorderWindow is how long an event waits for earlier ones. Each resource has its own watch, so a pod can arrive
// before the ReplicaSet that created it.
const reorderWindow = 250 * time.Millisecond

// catchUpWindow is how long all writes wait after a reconnection, while the watches deliver what they missed.
const catchUpWindow = time.Second

// follower runs one watcher per resource, and merges their events into one history.
type follower struct {
	*writer
	stop     context.CancelFunc
	watchers sync.WaitGroup
	latest   atomic.Pointer[connection]
	caughtUp atomic.Bool // the first watchers have been started

	mu      sync.Mutex // held for every write, so a slow disk slows the watchers down
	pending []change
	err     error           // of the first failed write, after which nothing is written
	watched map[string]bool // by feed.id
}

// connection is the period since a watcher last found the source reachable again.
type connection struct {
	since    time.Time
	replaced chan struct{} // closed at the next reconnection
}

// change is a watch event that has not been written yet.
type change struct {
	revision uint64 // in the source
	arrived  time.Time
	write    func(context.Context) error
}

// Follow records the source's changes since Import or Reopen in the served copy, until ctx is done or a write fails.
func (c *Copy) Follow(ctx context.Context, store *sqlstore.Store, raft rest.Proposer) error {
	w, err := c.newWriter(ctx, store, raft)
	if err != nil {
		return err
	}
	running, stop := context.WithCancel(ctx)
	defer stop()
	f := &follower{writer: w, stop: stop, watched: map[string]bool{}}
	f.latest.Store(&connection{replaced: make(chan struct{})})
	f.watchers.Go(func() { f.watchAll(running) })
	wait.UntilWithContext(running, func(ctx context.Context) {
		if c.ledger.takeChange() && f.caughtUp.Load() {
			f.enqueue(0, f.saveCoverage)
		}
		f.flush(ctx, reorderWindow)
		if f.caughtUp.Load() {
			f.startAll(ctx, f.customFeeds())
		}
		c.report.flush()
	}, reorderWindow/2)
	stopped := time.Now()
	f.watchers.Wait()
	f.writeNow(running, f.saveCoverage)
	f.writeNow(running, func(ctx context.Context) error { return f.saveRecording(ctx, stopped, true) })
	c.report.flush()
	return f.err
}

// watchAll starts the first watchers, and then looks for resources that customFeeds cannot see: those of aggregated
// API servers, and of CRDs that the user may not read.
func (f *follower) watchAll(ctx context.Context) {
	if f.Stopped.IsZero() {
		f.startAll(ctx, f.feeds)
	} else {
		f.catchUp(ctx)
	}
	f.caughtUp.Store(true)
	f.enqueue(0, f.saveCoverage)
	f.watchers.Go(func() { wait.UntilWithContext(ctx, f.upkeep, upkeepInterval) })
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		feeds, _, _ := f.discover(ctx) // the watchers report an unreachable source
		f.startAll(ctx, f.filtered(feeds))
	}, cmp.Or(f.options.discoveryInterval, 30*time.Second))
}

func (f *follower) startAll(ctx context.Context, feeds []*feed) {
	for _, feed := range feeds {
		f.start(ctx, *feed, false)
	}
}

// start watches a feed. It returns nil if the feed is denied or already watched.
func (f *follower) start(ctx context.Context, feed feed, resumed bool) *watcher {
	f.mu.Lock()
	defer f.mu.Unlock()
	skip := f.watched[feed.id()] || feed.denied
	f.watched[feed.id()] = true
	if skip {
		return nil
	}
	f.plurals[feed.groupKind()] = feed.gvr.Resource
	w := &watcher{
		follower: f, feed: &feed, resource: f.registry.Get(feed.gvr.GroupResource()), heard: time.Now(),
		resumed: resumed, tried: make(chan struct{}),
	}
	w.markTried = sync.OnceFunc(func() { close(w.tried) })
	f.watchers.Go(func() { w.run(ctx) })
	return w
}

// customFeeds returns the feeds of the CRDs in the copy.
func (f *follower) customFeeds() []*feed {
	var feeds []*feed
	for _, r := range f.registry.All() {
		if r.Custom {
			gvr := r.GroupResource().WithVersion(r.Versions[0].GVK.Version)
			feeds = append(feeds, &feed{gvr: gvr, kind: r.Kind, names: namesOf(r), namespaced: r.Namespaced})
		}
	}
	return f.filtered(feeds)
}

// reconnected ends every backoff. Missed events can be put in order only if the watches resume together.
func (f *follower) reconnected() {
	close(f.latest.Swap(&connection{since: time.Now(), replaced: make(chan struct{})}).replaced)
}

func (f *follower) enqueue(revision uint64, write func(context.Context) error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.pending = append(f.pending, change{revision, time.Now(), write})
}

// flush writes, in the source's order, the changes that have waited long enough and all that precede them.
func (f *follower) flush(ctx context.Context, age time.Duration) {
	time.Sleep(time.Until(f.latest.Load().since.Add(catchUpWindow)))
	f.mu.Lock()
	defer f.mu.Unlock()
	slices.SortStableFunc(f.pending, func(a, b change) int { return cmp.Compare(a.revision, b.revision) })
	due := len(f.pending)
	for due > 0 && time.Since(f.pending[due-1].arrived) < age {
		due--
	}
	for _, next := range f.pending[:due] {
		if f.err == nil {
			f.err = next.write(context.WithoutCancel(ctx)) // an interrupt loses no received event
		}
	}
	if f.err != nil {
		f.stop()
	}
	f.pending = slices.Delete(f.pending, 0, due)
}

// writeNow runs write after all pending changes.
func (f *follower) writeNow(ctx context.Context, write func(context.Context) error) {
	f.enqueue(math.MaxUint64, write)
	f.flush(ctx, 0)
}
