package reconcile

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/record"
	"k8s.io/utils/clock"
	"k8s.io/utils/lru"

	"kuberow/api/kinds"
)

// The recorder turns what controllers tell into Event objects, as client-go's
// recorders do: the same thing told again counts up the event that is there;
// things that differ in their message only become one "(combined from
// similar events)" after nine of them; and a source may tell 25 things about
// an object, then one every five minutes.
//
// Events are written in the background, so nobody waits for them: record
// decides at once what the event object should look like, and workers
// bring it to the store. An event that counts up while it waits is written once.

const (
	combineAfter   = 10               // differing messages that make a combined event
	combineWindow  = 10 * time.Minute // and how long they may be apart
	rememberEvents = 4096
	recordWorkers  = 16
	mostWaiting    = 10_000          // events in the queue; more are dropped, as client-go does after 1,000
	seriesWindow   = 6 * time.Minute // events of the newer API this close together are one series
)

// entry is one Event object on its way to the store.
type entry struct {
	event   *corev1.Event // as it should be; replaced, never changed
	write   kinds.Write   // who asked for it, and why
	stored  bool          // it exists
	queued  bool          // it waits for a worker, or one has it
	origin  int64         // of the ripple that it is queued for
	changed bool          // it changed while a worker had it
}

// group remembers differing messages of one reason.
type group struct {
	messages map[string]bool
	last     time.Time
}

// recorder correlates and writes events. mu guards all that follows it.
type recorder struct {
	client kinds.Client
	clock  clock.PassiveClock
	logger *slog.Logger
	moved  *waker // rings when an event is done

	mu         sync.Mutex
	background bool // set by run; with flush, a dropped event still affects the names of later ones
	correlator *record.EventCorrelator
	seen       *lru.Cache // event name or series key -> *entry
	groups     *lru.Cache // reason -> *group
	queue      []*entry
	pending    map[int64]int // events in the queue or with a worker, by origin
	last       int64         // nanoseconds of the last event's name: names must differ
	bell       chan struct{}
}

func newRecorder(client kinds.Client, c clock.PassiveClock, logger *slog.Logger, moved *waker) *recorder {
	return &recorder{
		client: client, clock: c, logger: logger, moved: moved, bell: make(chan struct{}, 1),
		pending: map[int64]int{},
		seen:    lru.New(rememberEvents), groups: lru.New(rememberEvents),
		correlator: record.NewEventCorrelatorWithOptions(record.CorrelatorOptions{
			Clock: c,
			// A constant key disables the correlator's aggregation, which evicts messages in map order and would make
			// deterministic runs differ. The method similar decides instead.
			KeyFunc: func(*corev1.Event) (string, string) { return "", "" },
		}),
	}
}

// record takes one thing told.
func (r *recorder) record(w *Write) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.background && len(r.queue) >= mostWaiting { // as in client-go, a dropped event is not correlated
		return
	}
	e := w.Event
	now := r.clock.Now()
	var en *entry
	if e.Action != "" {
		en = r.series(e, now)
	} else {
		en = r.count(e, now)
	}
	if en == nil {
		return
	}
	en.write = w.Write
	if en.queued {
		en.changed = true
		return
	}
	if len(r.queue) >= mostWaiting { // should it be told again, it counts this one
		return
	}
	r.push(en)
	select {
	case r.bell <- struct{}{}:
	default:
	}
}

// push puts an entry into the queue. Called with mu held.
func (r *recorder) push(en *entry) {
	en.queued, en.origin = true, originOf(en.write.Cause)
	r.queue = append(r.queue, en)
	r.pending[en.origin]++
}

// waits says whether an event of a ripple is still to be written.
func (r *recorder) waits(origin int64) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.pending[origin] > 0
}

// object begins the Event object of e.
func (r *recorder) object(e *Event, now time.Time) *corev1.Event {
	namespace := e.Regarding.Namespace
	if namespace == "" {
		namespace = metav1.NamespaceDefault
	}
	r.last = max(r.last+1, now.UnixNano())
	ev := &corev1.Event{
		ObjectMeta:     metav1.ObjectMeta{Name: fmt.Sprintf("%s.%x", e.Regarding.Name, r.last), Namespace: namespace, Annotations: e.Annotations},
		InvolvedObject: e.Regarding,
		Reason:         e.Reason,
		Message:        e.Message,
		Type:           e.Type,
	}
	if len(ev.Name) > 253 {
		ev.Name = string(types.UID(fmt.Sprintf("event.%x", r.last)))
	}
	return ev
}

// count correlates a core event with earlier ones. It returns nil if the event is rate limited.
func (r *recorder) count(e *Event, now time.Time) *entry {
	last, ev := r.last, r.object(e, now)
	ev.Source = corev1.EventSource{Component: e.Component, Host: e.Host}
	ev.FirstTimestamp, ev.LastTimestamp, ev.Count = metav1.NewTime(now), metav1.NewTime(now), 1
	reason, message := record.EventAggregatorByReasonFunc(ev)
	if r.similar(reason, message, now) {
		message = record.EventAggregatorByReasonMessageFunc(ev)
		ev.Message, ev.InvolvedObject.FieldPath = "\x00combined", "" // so that the correlator counts them as one
	} else { // client-go omits these from combined events
		ev.ReportingController, ev.ReportingInstance = e.Component, e.Host
	}
	result, _ := r.correlator.EventCorrelate(ev) // an error only concerns result.Patch, which is not used
	if result.Skip {
		return nil
	}
	if result.Event.Name != ev.Name {
		r.last = last // the new name was not needed
	}
	en := &entry{}
	if v, ok := r.seen.Get(result.Event.Name); ok {
		en = v.(*entry)
	} else {
		en.stored = result.Event.Count > 1 // the entry may have been evicted; write creates a missing event
	}
	en.event = result.Event
	en.event.Message, en.event.InvolvedObject = message, e.Regarding
	r.seen.Add(en.event.Name, en)
	return en
}

// similar says whether reason was told with so many messages that they are combined.
func (r *recorder) similar(reason, message string, now time.Time) bool {
	g := &group{messages: map[string]bool{}}
	if v, ok := r.groups.Get(reason); ok && now.Sub(v.(*group).last) <= combineWindow {
		g = v.(*group)
	}
	g.messages[message] = true
	g.last = now
	r.groups.Add(reason, g)
	if len(g.messages) < combineAfter {
		return false
	}
	delete(g.messages, message)
	return true
}

// series is the correlation of events.k8s.io: a repetition starts a series, of
// which the store hears once; later ones count in memory.
func (r *recorder) series(e *Event, now time.Time) *entry {
	key := strings.Join([]string{"series", e.Type, e.Action, e.Reason, e.Component, e.Regarding.Kind, e.Regarding.Namespace,
		e.Regarding.Name, string(e.Regarding.UID), e.Message}, "\x00")
	if v, ok := r.seen.Get(key); ok {
		en := v.(*entry)
		last := en.event.EventTime.Time
		if en.event.Series != nil {
			last = en.event.Series.LastObservedTime.Time
		}
		if now.Sub(last) < seriesWindow {
			ev := en.event.DeepCopy()
			first := ev.Series == nil
			if first {
				ev.Series = &corev1.EventSeries{Count: 1}
			}
			ev.Series.Count++
			ev.Series.LastObservedTime = metav1.NewMicroTime(now)
			en.event = ev
			if !first {
				return nil
			}
			return en
		}
	}
	en := &entry{event: r.object(e, now)}
	en.event.EventTime = metav1.NewMicroTime(now)
	en.event.Action = e.Action
	en.event.ReportingController = e.Component
	en.event.ReportingInstance = e.Component + "-kuberow"
	en.event.Related = e.Related
	r.seen.Add(key, en)
	return en
}

// run writes events until ctx ends.
func (r *recorder) run(ctx context.Context) {
	r.mu.Lock()
	r.background = true
	r.mu.Unlock()
	var all sync.WaitGroup
	for range recordWorkers {
		all.Go(func() {
			for ctx.Err() == nil {
				if r.next(ctx) {
					continue
				}
				select {
				case <-ctx.Done():
				case <-r.bell:
				}
			}
		})
	}
	all.Wait()
}

// flush writes all that waits, in order.
func (r *recorder) flush(ctx context.Context) {
	for ctx.Err() == nil && r.next(ctx) {
	}
}

// next writes one event; false when none waits.
func (r *recorder) next(ctx context.Context) bool {
	r.mu.Lock()
	if len(r.queue) == 0 {
		r.mu.Unlock()
		return false
	}
	en := r.queue[0]
	r.queue = r.queue[1:]
	more := len(r.queue) > 0
	en.changed = false
	event, stored, w := en.event, en.stored, en.write
	r.mu.Unlock()
	if more {
		select { // the ring that brought us here stood for several
		case r.bell <- struct{}{}:
		default:
		}
	}
	err := r.write(ctx, w, event, stored)
	if err != nil && ctx.Err() == nil {
		r.logger.Debug("dropping an event", "event", event.Name, "reason", event.Reason, "error", err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	en.stored = en.stored || err == nil
	if r.pending[en.origin]--; r.pending[en.origin] == 0 {
		delete(r.pending, en.origin)
	}
	if en.queued = false; en.changed {
		r.push(en)
	}
	r.moved.ring()
	return true
}

// write creates the event, or brings the one that is there up to date.
func (r *recorder) write(ctx context.Context, w kinds.Write, event *corev1.Event, stored bool) error {
	w.Resource = schema.GroupResource{Resource: "events"}
	if event.Action != "" {
		w.Resource.Group = "events.k8s.io"
	}
	w.Namespace, w.Name = event.Namespace, event.Name
	if stored {
		w.Mutate = func(obj runtime.Object) error {
			now, ok := obj.(*corev1.Event)
			if !ok {
				return fmt.Errorf("mutate event %s: unexpected type %T", event.Name, obj)
			}
			now.Count, now.LastTimestamp, now.Message, now.Series = event.Count, event.LastTimestamp, event.Message, event.Series
			return nil
		}
		_, err := r.client.Mutate(ctx, w)
		if !apierrors.IsNotFound(err) {
			return err
		}
	}
	w.Mutate = nil
	w.Object = event.DeepCopy()
	_, err := r.client.Create(ctx, w)
	return err
}

// Reference names an object for an Event.
func Reference(obj runtime.Object, gvk schema.GroupVersionKind) corev1.ObjectReference {
	m := Meta(obj)
	return corev1.ObjectReference{
		APIVersion: gvk.GroupVersion().String(), Kind: gvk.Kind,
		Namespace: m.GetNamespace(), Name: m.GetName(), UID: m.GetUID(), ResourceVersion: m.GetResourceVersion(),
	}
}
