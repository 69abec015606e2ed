package importer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"

	"kuberow/api/kinds"
	"kuberow/internal/model/importgaps"
	"kuberow/walkthrough/inspect/importer/dump"
)

const (
	watchTimeout       = 5 * time.Minute
	minRetry, maxRetry = 250 * time.Millisecond, 15 * time.Second
)

// watcher follows one feed. client-go's Reflector would hide the gaps, and hold each list in memory.
type watcher struct {
	*follower
	feed     *feed
	resource *kinds.Resource // as last served by the copy; guarded by mu
	heard    time.Time       // when the source last responded
	gap      *importgaps.Gap // nil while connected
	delay    time.Duration   // before the next attempt
	rejected bool            // the last watch request failed

	resumed   bool          // it continues a stopped recording
	tried     chan struct{} // closed after the first attempt to list
	markTried func()
}

func (w *watcher) run(ctx context.Context) {
	defer w.markTried()
	for ctx.Err() == nil {
		switch err := w.listAndWatch(ctx); {
		case ctx.Err() != nil:
		case apierrors.IsForbidden(err) && !w.feed.listed && !w.hasObjects():
			w.noteForbidden(w.feed)
			if w.resumed { // as in the initial import; a new resource may be granted a moment after its CRD
				w.abandonGap()
				return
			}
		case apierrors.IsNotFound(err) && w.definitionDeleted(ctx, err):
			w.abandonGap()
			return
		case err != nil:
			w.openGap(err)
		}
		w.markTried()
		w.delay = min(max(2*w.delay, minRetry), maxRetry)
		select {
		case <-ctx.Done():
		case <-w.latest.Load().replaced:
		case <-time.After(wait.Jitter(w.delay, 0.5)):
		}
	}
	w.abandonGap()
}

// hasObjects reports whether the copy has objects that become stale while the feed is not watched.
func (w *watcher) hasObjects() bool { return w.ledger.hasRead(w.feed.scope()) }

func (w *watcher) listAndWatch(ctx context.Context) error {
	if r := w.registry.Get(w.feed.gvr.GroupResource()); r != nil && r.Custom {
		if preferred := r.Versions[0].GVK.Version; preferred != w.feed.gvr.Version || r.Kind != w.feed.kind {
			w.feed.gvr.Version = preferred
			w.feed.kind = r.Kind
			w.feed.position = ""
		}
	}
	if w.feed.position == "" {
		if err := w.relist(ctx); err != nil {
			return err
		}
	}
	w.markTried()
	ctx, cancel := context.WithTimeout(ctx, watchTimeout+time.Minute)
	defer cancel()
	body, err := w.options.Source.get(w.feed).Param("watch", "true").Param("allowWatchBookmarks", "true").
		Param("resourceVersion", w.feed.position).Param("timeoutSeconds", fmt.Sprint(watchTimeout.Seconds())).
		MaxRetries(0).Stream(ctx)
	if err == nil && w.rejected {
		w.delay = 0 // a 410 may follow, and its list should not wait
		w.reconnected()
	}
	if w.rejected = err != nil; w.rejected {
		return err
	}
	defer func() { _ = body.Close() }()
	if w.gap != nil {
		w.report.progress("Resumed the watch of %s", w.feed)
		w.closeGap()
	}
	opened := time.Now()
	err = w.readEvents(body)
	if time.Since(opened) > maxRetry { // the watch worked, even if the resource was idle
		w.delay = 0
	}
	return err
}

func (w *watcher) readEvents(body io.Reader) error {
	for events := json.NewDecoder(body); ; w.heard, w.delay = time.Now(), 0 {
		var event metav1.WatchEvent
		if err := events.Decode(&event); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if err := w.receive(watch.EventType(event.Type), event.Object.Raw); err != nil {
			return err
		}
	}
}

func (w *watcher) receive(event watch.EventType, text []byte) error {
	if event == watch.Error {
		failure := &apierrors.StatusError{}
		return errors.Join(failure, json.Unmarshal(text, &failure.ErrStatus))
	}
	raw := w.feed.typed(dump.Parse(text))
	m := raw.Metadata
	w.feed.position = m.ResourceVersion
	revision, _ := strconv.ParseUint(m.ResourceVersion, 10, 64) // without a number, events keep their arrival order
	switch event {
	case watch.Deleted:
		w.enqueue(revision, func(ctx context.Context) error {
			if w.resource == nil {
				return nil
			}
			return w.remove(ctx, w.resource, w.resource.Key(m.Namespace, m.Name))
		})
	case watch.Added, watch.Modified:
		if o := w.accept(w.feed.String(), raw); o != nil {
			w.enqueue(revision, func(ctx context.Context) error { return w.update(ctx, o) })
		}
	}
	return nil
}

func (w *watcher) update(ctx context.Context, o *object) error {
	if err := w.ensureDefinition(ctx, o); err != nil {
		return err
	}
	stored, err := w.put(ctx, o)
	if stored {
		w.resource = w.registry.ForKind(o.gvk.GroupKind())
	}
	return err
}

// relist writes the difference between the copy and the source's current objects.
func (w *watcher) relist(ctx context.Context) error {
	listed := map[string]bool{}
	w.ledger.retry(w.feed.scope())
	err := w.options.Source.list(ctx, w.feed, func(raw dump.Object) error {
		o := w.accept(w.feed.String(), raw)
		w.writeNow(ctx, func(ctx context.Context) (err error) {
			if o != nil {
				o.listed = true
				err = w.update(ctx, o)
			}
			if w.resource != nil { // an object that was skipped has not been deleted
				listed[w.resource.Key(raw.Metadata.Namespace, raw.Metadata.Name)] = true
			}
			return err
		})
		return ctx.Err()
	})
	if err == nil {
		w.keepOnly(ctx, w.feed.namespace, listed)
		w.noteListed(w.feed)
	}
	if apierrors.IsForbidden(err) {
		w.ledger.outdate(w.feed.scope(), "the source denied a later list, so the objects are out of date")
	}
	return err
}

func (w *watcher) keepOnly(ctx context.Context, namespace string, keys map[string]bool) {
	w.writeNow(ctx, func(ctx context.Context) error {
		if w.resource == nil {
			return nil
		}
		return w.removeExcept(ctx, w.resource, namespace, keys)
	})
}

// definitionDeleted reports whether a resource that the source no longer serves has also lost its CRD, or never had
// more than a placeholder. If so, it removes the remaining objects.
func (w *watcher) definitionDeleted(ctx context.Context, notFound error) bool {
	name := w.feed.gvr.GroupResource()
	inferred := false
	w.writeNow(ctx, func(ctx context.Context) error {
		inferred = w.registry.Get(name) != nil
		return w.removePlaceholderDefinition(ctx, name)
	})
	if w.registry.Get(name) != nil {
		return false
	}
	if inferred { // no deletion of a CRD was seen, so the objects may still exist in another version
		w.openGap(notFound)
	}
	w.keepOnly(ctx, "", nil)
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.watched, w.feed.id())
	return true
}

func (w *watcher) openGap(err error) {
	if w.gap == nil {
		w.gap = &importgaps.Gap{Resource: w.feed.String(), From: w.heard.UTC(), Reason: err.Error()}
		w.gap.Lost = w.feed.position == "" // a list shows only the net changes
		if w.feed.selected {
			w.gap.Namespace = w.feed.namespace
		}
		open := *w.gap
		open.Lost = true // unless the watch resumes
		w.saveGap(open)
		w.report.progress("Lost the watch of %s: %v; retrying", w.feed, err)
	}
	if apierrors.IsForbidden(err) {
		w.report.add("Forbidden to watch", w.feed.String())
	}
	// A source that was restored from a backup has not reached the position.
	if expired(err) || apierrors.HasStatusCause(err, metav1.CauseTypeResourceVersionTooLarge) {
		w.feed.position = ""
		w.gap.Lost = true
		w.gap.Reason = err.Error()
	}
}

// abandonGap records the gap, if any, of a watch that will not resume.
func (w *watcher) abandonGap() {
	if w.gap != nil {
		w.gap.Lost = true
		w.closeGap()
	}
}

// closeGap records the gap. A 410 can still follow as the watch's first event; the gap then reopens with the same
// start, and so replaces this record.
func (w *watcher) closeGap() {
	g := *w.gap
	g.To = time.Now().UTC()
	w.gap = nil
	if g.Lost {
		w.heard = g.To
		w.report.add("Changes may be missing", describe(g))
	}
	w.saveGap(g)
}

func (w *watcher) saveGap(g importgaps.Gap) {
	w.enqueue(0, func(ctx context.Context) error { return w.putOwn(ctx, g.Key(), g) })
}

func describe(g importgaps.Gap) string {
	what := g.Resource
	if what == importgaps.All {
		what = "all resources"
	}
	return fmt.Sprintf("%s from %s to %s", what, g.From.Format(time.RFC3339), g.To.Format(time.RFC3339))
}
