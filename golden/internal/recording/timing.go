package recording

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"kuberow/api/traffic"
)

// A few runs cannot reveal every race. So the API's own ways of waiting and retrying are left out from the start.

// withoutWaits drops the reads with which a command waits for objects that it also addresses by name: watches, and
// reads after a deletion. Whether a client needs them depends on who is faster.
func withoutWaits(exchanges []*Exchange) (kept []*Exchange) {
	addressed := map[target]bool{}
	resources := map[string]bool{}
	listed := map[target]bool{}
	for _, e := range exchanges {
		switch {
		case e.isWatch() || e.Background:
		case e.name != "" || e.isWrite():
			addressed[e.object()] = true
			addressed[e.collection()] = true
			resources[e.resource] = true
		default:
			listed[e.object()] = true
		}
	}
	deleted := map[target]bool{}
	watching := false
	noteAwaited(exchanges)
	for _, e := range exchanges {
		e.afterWatch = watching
		watching = watching || e.isWatch()
		o := e.object()
		if e.isWrite() {
			deleted[o] = o.name != "" && (e.Method == http.MethodDelete || e.subresource == "eviction")
			kept = append(kept, e)
			continue
		}
		selectsName := e.name == "" && o.name != ""
		watchesAll := e.isWatch() && e.Query.Get("labelSelector") == "" && e.Query.Get("fieldSelector") == ""
		e.mayWait = watchesAll && resources[e.resource]
		waits := deleted[o] || (selectsName || watchesAll) && addressed[o] || selectsName && listed[e.collection()]
		if !waits && e.Status != 0 {
			kept = append(kept, e)
		}
	}
	return kept
}

// noteAwaited finds the first read after each write that shows its object, by name or in a list.
func noteAwaited(exchanges []*Exchange) {
	nextRead := map[target]time.Time{}
	for _, e := range slices.Backward(exchanges) {
		if !e.isWrite() {
			nextRead[e.object()] = e.Began
			continue
		}
		e.awaited = nextRead[e.object()]
		if listed := nextRead[e.collection()]; e.awaited.IsZero() || !listed.IsZero() && listed.Before(e.awaited) {
			e.awaited = listed
		}
	}
}

// content identifies a request of a run, apart from its masked values.
func (r *request) content() string {
	var b strings.Builder
	b.WriteString(r.head.text)
	for _, l := range r.sent {
		fmt.Fprintf(&b, "\n%s %t %s", l.key, l.typed, l.text)
	}
	return hard(b.String())
}

// distinctReads returns each read once per status. Of a poll, only the last attempt counts.
func distinctReads(requests []*request) (reads []*request, polled bool) {
	later := map[target]map[string]*request{} // the reads of each object since its next write
	distinct := map[string]*request{}
	for _, r := range slices.Backward(requests) {
		o := r.exchange.object()
		if r.isWrite() {
			delete(later, o)
			continue
		}
		content := r.content()
		last := later[o][content]
		polled = polled || last != nil
		if last == nil {
			last = distinct[content+r.status]
		}
		if last == nil {
			last = r
			distinct[content+r.status] = r
			reads = append(reads, r)
		}
		last.head.optional = last.head.optional && r.head.optional
		if later[o] == nil {
			later[o] = map[string]*request{}
		}
		later[o][content] = last
	}
	slices.Reverse(reads)
	return reads, polled
}

// lastAttempts returns a command's own writes, without those that a later one replaces:
//   - a rejected write that the object's next write repeats;
//   - an update that conflicts and succeeds later;
//   - from a client that watches, an intermediate status and a creation that its stale cache made it repeat.
func lastAttempts(requests []*request) (writes []*request) {
	created := map[target]bool{}
	for _, r := range requests {
		if r.exchange.Status == http.StatusCreated {
			created[r.exchange.object()] = true
		}
	}
	next := map[target]*request{}
	succeedsLater := map[string]bool{}
	for _, r := range slices.Backward(requests) {
		e := r.exchange
		if !r.isWrite() || r.background {
			continue
		}
		o := e.object()
		route := e.Method + e.Path
		conflict := e.Status == http.StatusConflict
		switch {
		case !e.succeeded() && next[o] != nil && next[o].content() == r.content():
		case conflict && e.Method != http.MethodPost && succeedsLater[route]:
		case e.afterWatch && e.subresource == "status" && (conflict || succeedsLater[route]):
		case e.afterWatch && conflict && e.Method == http.MethodPost && created[o]:
		default:
			next[o] = r
			succeedsLater[route] = e.succeeded()
			writes = append(writes, r)
		}
	}
	slices.Reverse(writes)
	return writes
}

// finalWrites returns what background commands converged to: each creation, and the last write of each other method
// and path. It omits a status that is the same as in an earlier step, because a controller may miss the changes in
// between, and then writes nothing.
func finalWrites(requests []*request, statuses map[string]string) (writes []*request) {
	replaced := map[string]bool{}
	for _, r := range slices.Backward(requests) {
		e := r.exchange
		if !r.background || e.isStale() || e.Status == 0 {
			continue
		}
		key := e.Method + e.Path
		if e.Method == http.MethodPost {
			key = r.content()
		}
		if replaced[key] && (e.Method != http.MethodPost || !e.succeeded()) {
			continue
		}
		replaced[key] = true
		if e.subresource == "status" {
			owner := e.Path + stringAt(e.Answered, "metadata", "uid")
			if statuses[owner] == r.content() {
				continue
			}
			statuses[owner] = r.content()
		}
		writes = append(writes, r)
	}
	slices.Reverse(writes)
	return writes
}

// HotLoop returns an error if a controller keeps repeating a write in the current step. Keeping only its last write
// would hide that.
func (r *Run) HotLoop(f *File, s *Step) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	m := r.masker(r.current())
	repeats := map[string]*traffic.Repeats{}
	for _, e := range withoutWaits(r.current().exchanges) {
		collapsed := e.Background || e.afterWatch && e.subresource == "status"
		if !collapsed || !e.isWrite() || !e.succeeded() || f.Ignores(s, e.Method+" "+e.Path) {
			continue
		}
		content := m.describe(e).content()
		if repeats[content] == nil {
			repeats[content] = &traffic.Repeats{}
		}
		repeats[content].Add(e.Began)
		if repeats[content].Hot() {
			return fmt.Errorf("%s %s was sent %d times within %s with the same content, apart from times and versions: "+
				"a hot loop", e.Method, e.Path, repeats[content].Count(), traffic.HotWindow)
		}
	}
	return nil
}
