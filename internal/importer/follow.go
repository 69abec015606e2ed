package importer

import (
	"cmp"
	"context"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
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

	mu      sync.Mutex // held for every write, so a slow disk slows the watchers down
	pending []change
	err     error // of the first failed write, after which nothing is written
	watched map[schema.GroupResource]bool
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

// Follow records the source's changes since Import in the reopened copy, until ctx is done or a write fails.
func (c *Copy) Follow(ctx context.Context, store *sqlstore.Store, raft rest.Proposer) error {
	w, err := c.newWriter(ctx, store, raft)
	if err != nil {
		return err
	}
	running, stop := context.WithCancel(ctx)
	defer stop()
	f := &follower{writer: w, stop: stop, watched: map[schema.GroupResource]bool{}}
	f.latest.Store(&connection{replaced: make(chan struct{})})
	for _, feed := range c.feeds {
		f.start(running, *feed)
	}
	interval := cmp.Or(c.options.discoveryInterval, 30*time.Second)
	f.watchers.Go(func() { wait.UntilWithContext(running, f.startDiscovered, interval) })
	wait.UntilWithContext(running, func(ctx context.Context) {
		f.flush(ctx, reorderWindow)
		f.startCustom(ctx)
		c.report.flush()
	}, reorderWindow/2)
	f.watchers.Wait()
	f.flush(running, 0)
	c.report.flush()
	return f.err
}

// start watches a feed, unless its resource is already watched.
func (f *follower) start(ctx context.Context, feed feed) {
	f.mu.Lock()
	defer f.mu.Unlock()
	name := feed.gvr.GroupResource()
	if !f.watched[name] && !feed.denied {
		f.plurals[feed.groupKind()] = name.Resource
		w := &watcher{follower: f, feed: &feed, resource: f.registry.Get(name), heard: time.Now()}
		f.watchers.Go(func() { w.run(ctx) })
	}
	f.watched[name] = true
}

// startCustom watches the resources of new CRDs.
func (f *follower) startCustom(ctx context.Context) {
	for _, r := range f.registry.All() {
		if r.Custom {
			gvr := r.GroupResource().WithVersion(r.Versions[0].GVK.Version)
			f.start(ctx, feed{gvr: gvr, kind: r.Kind, namespaced: r.Namespaced})
		}
	}
}

// startDiscovered watches the new resources that startCustom cannot see: those of aggregated API servers, and of CRDs
// that the user may not read.
func (f *follower) startDiscovered(ctx context.Context) {
	feeds, _ := f.discover(ctx) // the watchers report an unreachable source
	for _, feed := range feeds {
		f.start(ctx, *feed)
	}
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
