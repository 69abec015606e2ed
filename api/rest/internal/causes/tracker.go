// Package causes infers which change an outside controller reacted to when it wrote an object.
//
// The built-in controllers state the cause of each write. An operator, upstream's controller manager or a kubelet does
// not, but the server knows what its watches delivered. A Tracker remembers the latest delivery for each client and
// object, and Infer picks the newest one that concerns the written object or its owners. The store then shortens the
// chains that loops produce (inferredCause in sqlstore/apply.go).
//
// The state is local to a member and may be dropped at any time. Without it, a write has an older cause or none.
package causes

import (
	"bytes"
	"strings"
	"sync"

	"kuberow/sqlstore"
	"kuberow/sqlstore/cache"
)

// Client is a program whose reads may explain its writes.
type Client struct{ user, program string }

// Identify returns the client that sent a request. ok is false for the tools that people use to give commands.
func Identify(user, userAgent string) (c Client, ok bool) {
	program, _, _ := strings.Cut(userAgent, "/")
	switch strings.TrimSuffix(program, ".exe") {
	case "kubectl", "helm", "Helm", "k9s":
		return Client{}, false
	case "kube-controller-manager": // it watches as one user, and writes as a service account per controller
		user = "system:kube-controller-manager"
	}
	return Client{user, program}, true
}

// A topic is what a client may have seen happen to one object.
type topic struct {
	Client
	uid string
	of  relation
}

type relation uint8

const (
	itself        relation = iota
	anyDependent           // an object that it owns changed
	lostDependent          // an object that it owns is terminating or deleted
)

// A reader is a client that reads objects of one kind.
type reader struct {
	Client
	kind string
}

const (
	deliveredBytes = 8 << 20
	listedBytes    = 1 << 20
	entryBytes     = 150 // of a key and a value, without the text of their strings
)

// Tracker remembers what clients have read. Entries that are not used expire after 20 to 40 seconds.
type Tracker struct {
	store     *sqlstore.Store
	delivered *cache.Cache[topic, sqlstore.Cause]
	listed    *cache.Cache[reader, struct{}]

	mu       sync.Mutex
	watching map[reader]int // open watches
}

// New returns an empty Tracker.
func New(store *sqlstore.Store) *Tracker {
	return &Tracker{
		store: store, watching: map[reader]int{},
		delivered: cache.New[topic, sqlstore.Cause](deliveredBytes), listed: cache.New[reader, struct{}](listedBytes),
	}
}

func (c Client) bytes() int { return entryBytes + len(c.user) + len(c.program) }

// Listed records a list request.
func (t *Tracker) Listed(c Client, kind string) { t.listed.Put(reader{c, kind}, struct{}{}, c.bytes()) }

// reads reports whether the client watches a kind, or has listed it recently.
func (t *Tracker) reads(c Client, kind string) bool {
	t.mu.Lock()
	found := t.watching[reader{c, kind}] > 0
	t.mu.Unlock()
	if !found {
		_, found = t.listed.Get(reader{c, kind})
	}
	return found
}

// Watch is one open watch.
type Watch struct {
	tracker *Tracker
	reader
}

// Watch records the start of a watch. The caller must close it.
func (t *Tracker) Watch(c Client, kind string) *Watch {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.watching[reader{c, kind}]++
	return &Watch{t, reader{c, kind}}
}

// Close records the end of the watch.
func (w *Watch) Close() {
	t := w.tracker
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.watching[w.reader]--; t.watching[w.reader] == 0 {
		delete(t.watching, w.reader)
	}
}

// Delivered records an event of the watch.
func (w *Watch) Delivered(ch *sqlstore.Change) {
	if w.kind == "Event" || w.kind == "Lease" || !w.note(ch.Object.UID, itself, ch) {
		return
	}
	value := ch.Value
	if ch.Version == 0 && ch.Prev != nil {
		value = ch.Prev.Value
	}
	for _, uid := range ownerUIDs(value) {
		w.note(uid, anyDependent, ch)
		if ch.Version == 0 || bytes.Contains(value, []byte(`"deletionTimestamp":"`)) {
			w.note(uid, lostDependent, ch)
		}
	}
}

// note reports whether the change is new to the client. Another of its watches may be ahead of this one.
func (w *Watch) note(uid string, of relation, ch *sqlstore.Change) bool {
	key := topic{w.Client, uid, of}
	if last, _ := w.tracker.delivered.Get(key); last.ID >= ch.ID {
		return false
	}
	w.tracker.delivered.Put(key, ch.Cause(), w.bytes()+len(uid))
	return true
}

// ownerUIDs scans stored JSON, because a watch does not otherwise decode it.
func ownerUIDs(object []byte) (uids []string) {
	_, list, _ := bytes.Cut(object, []byte(`"ownerReferences":[`))
	list, _, _ = bytes.Cut(list, []byte(`}]`))
	for {
		_, rest, found := bytes.Cut(list, []byte(`"uid":"`))
		if !found {
			return uids
		}
		var uid []byte
		uid, list, _ = bytes.Cut(rest, []byte(`"`))
		uids = append(uids, string(uid))
	}
}
