// Package refusals records the writes that the API server refuses, in the table refused_write.
//
// A request only queues its row, so it never waits for the database's writer. The queue, the table and the share of the
// writer's time are bounded.
package refusals

import (
	"cmp"
	"context"
	"log/slog"
	"net/http"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/sqlstore"
)

const (
	// The queue has room for several users' floods, so that one of them does not cost the others their rows.
	maxQueuedBytes  = 2 << 20
	maxBytesPerUser = maxQueuedBytes / 8

	// After a flush, Run pauses for at least minPause, and for pauseFactor times as long as the flush took.
	minPause    = 100 * time.Millisecond
	pauseFactor = 20
	maxPause    = 2 * time.Second
)

// Write describes a refused request.
type Write struct {
	Request sqlstore.Request
	After   int64 // the store's revision when it was refused

	Key, Group, Resource, Namespace string // Resource includes the subresource, as in pods/status
	Name                            string // see AnyName
	Owner                           string // the UID of a new object's controller
	Confidential                    bool   // the request holds credentials, which a message could quote
}

// AnyName ends the name and the key of an object whose name was to be generated, or was not read.
const AnyName = "*"

// Recorder queues refusals and stores them. The methods of a nil Recorder do nothing.
type Recorder struct {
	store *sqlstore.Store
	log   *slog.Logger
	added chan struct{}

	mu    sync.Mutex
	queue queue

	flushing  sync.Mutex
	untrimmed int // bytes stored since the table was last trimmed
}

// queue holds the rows in the order of their first refusals, which keeps a deterministic cluster so.
type queue struct {
	rows    []*row
	repeats map[identity]*row
	bytesOf map[string]int // by user
	bytes   int
	dropped int
}

// New returns a Recorder. Its rows reach the table through Run or Flush.
func New(store *sqlstore.Store, log *slog.Logger) *Recorder {
	return &Recorder{store: store, log: log, added: make(chan struct{}, 1), untrimmed: trimStep}
}

// Add queues a refusal. A timeout is none, because the write may have been applied.
func (r *Recorder) Add(w *Write, status *metav1.Status) {
	if r == nil || status.Code == http.StatusGatewayTimeout {
		return
	}
	next := newRow(w, status)
	r.mu.Lock()
	r.queue.add(next)
	r.mu.Unlock()
	select {
	case r.added <- struct{}{}:
	default:
	}
}

func (q *queue) add(next *row) {
	if q.repeats == nil {
		q.repeats = map[identity]*row{}
		q.bytesOf = map[string]int{}
	}
	if earlier := q.repeats[next.identity]; earlier != nil {
		next.count += earlier.count
		next.firstAt = earlier.firstAt
		*earlier = *next
		return
	}
	size := next.bytes()
	if q.bytes+size > maxQueuedBytes || q.bytesOf[next.user]+size > maxBytesPerUser {
		q.dropped++
		return
	}
	q.bytes += size
	q.bytesOf[next.user] += size
	q.repeats[next.identity] = next
	q.rows = append(q.rows, next)
}

// Run flushes the queue whenever it has rows, and once more when ctx ends.
func (r *Recorder) Run(ctx context.Context) {
	defer r.Flush(context.WithoutCancel(ctx))
	for {
		select {
		case <-ctx.Done():
			return
		case <-r.added:
		}
		start := time.Now()
		r.Flush(context.WithoutCancel(ctx))
		select {
		case <-ctx.Done():
		case <-time.After(min(max(minPause, pauseFactor*time.Since(start)), maxPause)):
		}
	}
}

// Flush stores the queued rows. If it cannot, as on a full disk, it logs how many are lost.
func (r *Recorder) Flush(ctx context.Context) {
	if r == nil {
		return
	}
	r.flushing.Lock()
	defer r.flushing.Unlock()
	r.mu.Lock()
	q := r.queue
	r.queue = queue{}
	r.mu.Unlock()
	if len(q.rows) == 0 {
		return
	}
	r.untrimmed += q.bytes
	trims := r.untrimmed >= trimStep
	err := r.store.Write(ctx, func(db sqlstore.Execer) error { return store(ctx, db, q.rows, trims) })
	switch {
	case err == nil && trims:
		r.untrimmed = 0
	case sqlstore.CodeOf(err) == sqlstore.CodeClosed:
		return
	case err != nil:
		q.dropped += len(q.rows)
	}
	if q.dropped > 0 {
		r.log.Warn("some refused writes are missing from the table refused_write", "missing", q.dropped,
			"reason", cmp.Or(err, errTooFast))
	}
}
