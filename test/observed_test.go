package test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
)

// An answer is what a client was told.
type answer struct {
	verb      string
	name      string
	revision  int64 // of the object, or of the list; 0 when it does not exist
	value     string
	base      int64            // the resourceVersion that an update named
	floor     int64            // the newest that anybody had been told when this was asked
	list      map[string]int64 // the resourceVersions of a list's objects
	unknown   bool             // there was no answer: what was asked may have been done or not
	forbidden bool             // it was refused for good
}

// seen is an event of an object.
type seen struct {
	name, value string
	deleted     bool
}

// observed is what clients and watchers have seen of the members.
type observed struct {
	*members
	floor           atomic.Int64
	answers, writes atomic.Int64
	ids             atomic.Int64
	first           *corev1.ConfigMapList
	stop            context.CancelFunc
	stopWatching    context.CancelFunc
	clientsWork     sync.WaitGroup
	watchersWork    sync.WaitGroup
	watchers        []*follower

	mu   sync.Mutex
	told []answer // guarded by mu
}

// A follower is a watcher.
type follower struct {
	home   int          // its member; 0: one after the other
	at     atomic.Int64 // it has seen all up to here
	events map[int64]seen
	faults []string
}

const objectCount = 5

func revisionOf(text string) int64 {
	n, _ := strconv.ParseInt(text, 10, 64)
	return n
}

func (m *members) observe() *observed {
	h := &observed{members: m, first: &corev1.ConfigMapList{}}
	if err := m.configMaps(m.clients[1].Get()).Do(m.t.Context()).Into(h.first); err != nil {
		m.t.Fatal(err)
	}
	var ctx, watching context.Context
	ctx, h.stop = context.WithCancel(m.t.Context())
	watching, h.stopWatching = context.WithCancel(m.t.Context())
	h.floor.Store(revisionOf(h.first.ResourceVersion))
	for home := range 5 {
		w := &follower{home: home % 4, events: map[int64]seen{}}
		w.at.Store(h.floor.Load())
		h.watchers = append(h.watchers, w)
		h.watchersWork.Go(func() { h.follow(watching, w) })
	}
	for range 6 {
		h.clientsWork.Go(func() {
			var known [objectCount]*corev1.ConfigMap
			for ctx.Err() == nil {
				h.ask(ctx, &known)
			}
		})
	}
	return h
}

func (m *members) configMaps(r *rest.Request) *rest.Request {
	return r.Namespace(killNamespace).Resource("configmaps")
}

// ask asks any member for one thing.
func (h *observed) ask(ctx context.Context, known *[objectCount]*corev1.ConfigMap) {
	client, i := h.clients[1+rand.IntN(3)], rand.IntN(objectCount)
	name, value := fmt.Sprint("shared-", i), fmt.Sprint(h.ids.Add(1))
	a := answer{name: name, value: value, floor: h.floor.Load()}
	made := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: name}, Data: map[string]string{"by": value}}
	var err error
	switch rand.IntN(8) {
	case 0:
		a.verb = "create"
		err = h.configMaps(client.Post()).Body(made).Do(ctx).Into(made)
	case 1, 2:
		if known[i] == nil {
			return
		}
		a.verb, a.base = "update", revisionOf(known[i].ResourceVersion)
		made.ResourceVersion = known[i].ResourceVersion
		err = h.configMaps(client.Put()).Name(name).Body(made).Do(ctx).Into(made)
	case 3:
		a.verb = "patch"
		err = h.configMaps(client.Patch(types.MergePatchType)).Name(name).Body(fmt.Appendf(nil, `{"data":{"by":%q}}`, value)).Do(ctx).Into(made)
	case 4:
		a.verb = "delete"
		err = h.configMaps(client.Delete()).Name(name).Do(ctx).Error()
	case 5, 6:
		a.verb = "get"
		err = h.configMaps(client.Get()).Name(name).Do(ctx).Into(made)
		if apierrors.IsNotFound(err) {
			made, err = nil, nil
		}
	case 7:
		a.verb = "list"
		list := &corev1.ConfigMapList{}
		err = h.configMaps(client.Get()).Do(ctx).Into(list)
		a.revision, a.list = revisionOf(list.ResourceVersion), map[string]int64{}
		for _, cm := range list.Items {
			a.list[cm.Name] = revisionOf(cm.ResourceVersion)
		}
	}
	status := apierrors.APIStatus(nil)
	switch {
	case err != nil && (a.verb == "get" || a.verb == "list"):
		return
	case err != nil:
		a.forbidden = errors.As(err, &status) && status.Status().Code < 500
		a.unknown = !a.forbidden
	case a.verb == "list", a.verb == "delete":
	case made != nil:
		known[i], a.revision, a.value = made, revisionOf(made.ResourceVersion), made.Data["by"]
	}
	for old := h.floor.Load(); a.revision > old && !h.floor.CompareAndSwap(old, a.revision); old = h.floor.Load() {
	}
	h.mu.Lock()
	h.told = append(h.told, a)
	h.mu.Unlock()
	if h.answers.Add(1); err == nil && a.verb != "get" && a.verb != "list" {
		h.writes.Add(1)
	}
}

func (h *observed) awaitAnswers(count int64) {
	h.t.Helper()
	at := h.answers.Load()
	h.await(fmt.Sprint(count, " answers"), func() bool { return h.answers.Load() >= at+count })
}

func (h *observed) awaitWrites(count int64) {
	h.t.Helper()
	at := h.writes.Load()
	h.await(fmt.Sprint(count, " writes"), func() bool { return h.writes.Load() >= at+count })
}

// follow watches from where the watcher is, again and again.
func (h *observed) follow(ctx context.Context, w *follower) {
	for ctx.Err() == nil {
		member := w.home
		if member == 0 {
			member = 1 + rand.IntN(3)
		}
		short, cancel := context.WithCancel(ctx)
		if w.home == 0 {
			short, cancel = context.WithTimeout(ctx, time.Duration(rand.IntN(1000))*time.Millisecond)
		}
		stream, err := h.configMaps(h.clients[member].Get()).VersionedParams(&metav1.ListOptions{Watch: true, ResourceVersion: fmt.Sprint(w.at.Load()),
			AllowWatchBookmarks: true}, scheme.ParameterCodec).Watch(short)
		if err == nil {
			for e := range stream.ResultChan() {
				if !w.take(e) {
					break
				}
			}
			stream.Stop()
		}
		cancel()
	}
}

// take notes an event.
func (w *follower) take(e watch.Event) bool {
	cm, ok := e.Object.(*corev1.ConfigMap)
	if !ok { // the member stops, or says why it does not go on
		if status := apierrors.FromObject(e.Object); apierrors.IsResourceExpired(status) || apierrors.IsGone(status) {
			w.faults = append(w.faults, fmt.Sprintf("after %d a watcher was told %v", w.at.Load(), status))
		}
		return false
	}
	revision := revisionOf(cm.ResourceVersion)
	if revision < w.at.Load() || revision == w.at.Load() && e.Type != watch.Bookmark {
		w.faults = append(w.faults, fmt.Sprintf("a watcher that was at %d got %s %s at %d", w.at.Load(), e.Type, cm.Name, revision))
	}
	if e.Type != watch.Bookmark {
		w.events[revision] = seen{cm.Name, cm.Data["by"], e.Type == watch.Deleted}
	}
	w.at.Store(revision)
	return true
}

// end stops the clients, and the watchers when they have seen the last write.
func (h *observed) end() {
	h.t.Helper()
	h.stop()
	h.clientsWork.Wait()
	last := &corev1.ConfigMap{}
	h.await("a last write", func() bool {
		return h.configMaps(h.clients[1].Post()).Body(&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{GenerateName: "last-"}}).Do(h.t.Context()).Into(last) == nil
	})
	h.await("all watchers have seen the last write", func() bool {
		return !slices.ContainsFunc(h.watchers, func(w *follower) bool { return w.at.Load() < revisionOf(last.ResourceVersion) })
	})
	h.stopWatching()
	h.watchersWork.Wait()
}

func (h *observed) judge() {
	t := h.t
	history := h.watchers[0].events
	for _, w := range h.watchers {
		for _, fault := range w.faults {
			t.Error(fault)
		}
		for revision := range max(h.watchers[0].at.Load(), w.at.Load()) + 1 {
			if revision <= min(h.watchers[0].at.Load(), w.at.Load()) && w.events[revision] != history[revision] {
				t.Errorf("at revision %d a watcher at home at %d has seen %+v, another one %+v", revision, w.home, w.events[revision], history[revision])
			}
		}
	}
	events := map[string][]int64{} // of each object
	made := map[string]int64{}     // the revision of a value
	for _, cm := range h.first.Items {
		events[cm.Name] = []int64{revisionOf(cm.ResourceVersion)}
	}
	for revision := range h.watchers[0].at.Load() + 1 {
		if e, ok := history[revision]; ok {
			events[e.name] = append(events[e.name], revision)
			if !e.deleted {
				made[e.value] = revision
			}
		}
	}
	// at is the newest event of an object at a revision, and the one after it.
	at := func(name string, revision int64) (now, next int64) {
		for _, r := range events[name] {
			if r > revision {
				return now, r
			}
			now = r
		}
		return now, 1 << 62
	}
	verbs := map[string]int{}
	for _, a := range h.told {
		switch {
		case a.unknown:
			verbs["no answer"]++
		case a.forbidden:
			verbs[a.verb+" refused"]++
			if made[a.value] != 0 {
				t.Errorf("a %s of %s was refused, and made at revision %d", a.verb, a.name, made[a.value])
			}
		case a.verb == "list":
			verbs[a.verb]++
			if a.revision < a.floor {
				t.Errorf("a list is of revision %d, and %d was known", a.revision, a.floor)
			}
			for name := range events {
				if now, _ := at(name, a.revision); now != a.list[name] && (a.list[name] != 0 || !history[now].deleted) {
					t.Errorf("a list of revision %d has %s of %d, want %d", a.revision, name, a.list[name], now)
				}
			}
		case a.verb == "get":
			verbs[a.verb]++
			if now, next := at(a.name, a.revision); a.revision != 0 && (now != a.revision || next <= a.floor) {
				t.Errorf("a get of %s gave revision %d, and %d was known; after it comes %d", a.name, a.revision, a.floor, next)
			}
			if now, _ := at(a.name, a.floor); a.revision == 0 && now != 0 && !history[now].deleted {
				if !slices.ContainsFunc(events[a.name], func(r int64) bool { return r > a.floor && history[r].deleted }) { // meanwhile
					t.Errorf("a get did not find %s, which was of revision %d when %d was known", a.name, now, a.floor)
				}
			}
		case a.verb != "delete":
			verbs[a.verb]++
			e := history[a.revision]
			if e.name != a.name || e.value != a.value || a.revision <= a.floor {
				t.Errorf("a %s of %s to %s was answered with revision %d, and %d was known; watchers have seen %+v", a.verb, a.name, a.value, a.revision, a.floor, e)
			}
			if before, _ := at(a.name, a.revision-1); a.base != 0 && before != a.base {
				t.Errorf("an update of %s at revision %d was made on revision %d", a.name, a.base, before)
			}
		}
	}
	t.Logf("%d events, answers %v", len(history), verbs)
}
