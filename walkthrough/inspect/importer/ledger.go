package importer

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/api/kinds"
	"kuberow/internal/model/importgaps"
)

// scope is the objects of one kind in a namespace, or in importgaps.All.
type scope struct {
	kind      schema.GroupKind
	namespace string
}

func (s scope) contains(other scope) bool {
	return s == other || s.kind == other.kind && s.namespace == importgaps.All
}

// finding is what became of a scope.
type finding struct {
	state  importgaps.State
	detail string
}

var (
	wasRead     = finding{state: importgaps.Read}
	wasExcluded = finding{state: importgaps.Excluded}
	wasDumped   = finding{importgaps.Incomplete, "the files do not show how these objects were selected"}
)

// ledger collects evidence of which objects the copy has completely. The scope of a custom resource is known only
// once its CRD is, so conclusions are drawn last, by entries.
type ledger struct {
	mu       sync.Mutex
	listed   map[scope]finding // the results of lists
	present  map[scope]bool    // has objects in the files
	skipped  map[scope]string  // has lost objects, and why
	snapshot bool              // the input has all keys of a store
	lostKeys []string          // of that store
	changed  bool              // since the last call of takeChange
}

func newLedger() *ledger {
	return &ledger{listed: map[scope]finding{}, present: map[scope]bool{}, skipped: map[scope]string{}}
}

// set records the result of a list. That of all namespaces replaces the earlier results for the kind.
func (l *ledger) set(s scope, f finding) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if s.namespace == importgaps.All && f.state == importgaps.Excluded && l.listed[s] == f {
		return // discovery repeats this
	}
	if s.namespace == importgaps.All {
		maps.DeleteFunc(l.listed, func(other scope, _ finding) bool { return other.kind == s.kind })
	}
	l.listed[s] = f
	l.changed = true
}

// skip records that an object did not reach the copy.
func (l *ledger) skip(s scope, why string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if s.kind.Kind != "" {
		l.skipped[s] = why
		l.changed = true
	}
}

// retry forgets the skipped objects of a scope that is about to be listed again.
func (l *ledger) retry(s scope) {
	l.mu.Lock()
	defer l.mu.Unlock()
	maps.DeleteFunc(l.skipped, func(other scope, _ string) bool { return s.contains(other) })
}

// outdate records that the objects which were read in a scope could not be listed again.
func (l *ledger) outdate(whole scope, why string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for s, f := range l.listed {
		if whole.contains(s) && f.state == importgaps.Read {
			l.listed[s] = finding{importgaps.Incomplete, why}
			l.changed = true
		}
	}
}

// hasRead reports whether any part of a scope was listed.
func (l *ledger) hasRead(whole scope) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for s, f := range l.listed {
		if whole.contains(s) && (f.state == importgaps.Read || f.state == importgaps.Incomplete) {
			return true
		}
	}
	return false
}

func (l *ledger) takeChange() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	changed := l.changed
	l.changed = false
	return changed
}

// findings has the finding of one kind for each namespace.
type findings map[string]finding

// entries draws the conclusions. namespaces are all that the copy has.
func (w *writer) entries(namespaces []string) (entries []importgaps.Entry) {
	byKind := w.ledger.findings(w.registry)
	// New kinds go last, because history compares arrays by position.
	place := map[schema.GroupKind]int{}
	for i, e := range w.known.Entries {
		place[schema.GroupKind{Group: e.Group, Kind: e.Kind}] = i - len(w.known.Entries)
	}
	order := func(a, b schema.GroupKind) int {
		return cmp.Or(place[a]-place[b], strings.Compare(a.String(), b.String()))
	}
	hasAllNamespaces := byKind[kindOf(w.namespaces())][importgaps.All] == wasRead && len(w.options.Filter.Namespaces) == 0
	for _, kind := range slices.SortedFunc(maps.Keys(byKind), order) {
		rows := byKind[kind]
		if hasAllNamespaces {
			rows.generalize(namespaces)
		}
		plural := w.pluralOf(kind.WithVersion(""))
		if r := w.registry.ForKind(kind); r != nil {
			plural = r.Name
			rows = w.options.Filter.restrict(r, rows)
		}
		rows.resolveExceptions(namespaces)
		entries = append(entries, rows.grouped(kind, plural)...)
	}
	return entries
}

// findings combines the evidence. Every kind gets a finding for importgaps.All.
func (l *ledger) findings(registry *kinds.Registry) map[schema.GroupKind]findings {
	l.mu.Lock()
	defer l.mu.Unlock()
	byKind := map[schema.GroupKind]findings{}
	locate := func(s scope) (findings, string) {
		s = normalized(registry, s)
		if byKind[s.kind] == nil {
			byKind[s.kind] = findings{importgaps.All: {state: importgaps.Missing}}
		}
		return byKind[s.kind], s.namespace
	}
	for _, r := range registry.All() {
		if r.Prefix != "" {
			locate(scope{kind: kindOf(r)})
		}
	}
	for s, f := range l.listed {
		rows, namespace := locate(s)
		rows[namespace] = f
	}
	for s := range l.present {
		rows, namespace := locate(s)
		if rows[namespace] != wasRead && rows[importgaps.All] != wasExcluded {
			rows[namespace] = wasDumped
			rows[importgaps.All] = wasDumped
		}
	}
	for kind, rows := range byKind {
		if r := registry.ForKind(kind); l.snapshot && r != nil {
			byKind[kind] = findings{importgaps.All: l.ofSnapshot(r, len(rows) > 1)}
		}
	}
	for s, why := range l.skipped {
		rows, namespace := locate(s)
		rows[namespace] = finding{importgaps.Incomplete, why}
	}
	return byKind
}

func kindOf(r *kinds.Resource) schema.GroupKind {
	return schema.GroupKind{Group: r.Group, Kind: r.Kind}
}

// normalized returns the scope in which the copy stores the objects of s.
func normalized(registry *kinds.Registry, s scope) scope {
	r := registry.ForKind(s.kind)
	if r != nil {
		s.namespace = namespaceIn(r, s.namespace)
	}
	if r != nil && !r.Custom && r.Prefix != "" {
		s.kind = r.Hub.GVK.GroupKind() // Events have two API groups
	}
	s.namespace = cmp.Or(s.namespace, importgaps.All)
	return s
}

// ofSnapshot judges a resource in a complete store.
func (l *ledger) ofSnapshot(r *kinds.Resource, hasObjects bool) finding {
	directory := strings.TrimPrefix(r.Prefix, "/registry") + "/" // the store may use another prefix
	if slices.ContainsFunc(l.lostKeys, func(key string) bool { return strings.Contains(key, directory) }) {
		return finding{importgaps.Unreadable, "the snapshot has values that are encrypted or cannot be decoded"}
	}
	// Events may have an etcd of their own, and a cluster without any EndpointSlice predates them.
	if !hasObjects && (r.Name == "events" || r.Name == "endpointslices") {
		return finding{state: importgaps.Missing}
	}
	return wasRead
}

// generalize concludes that a kind is complete if it was read in each of the cluster's namespaces.
func (rows findings) generalize(namespaces []string) {
	isUnread := func(namespace string) bool { return rows[namespace].state != importgaps.Read }
	isReadInEach := len(namespaces) > 0 && !slices.ContainsFunc(namespaces, isUnread)
	if isReadInEach && rows[importgaps.All].state == importgaps.Missing {
		rows[importgaps.All] = finding{importgaps.Read, "it was read in every namespace"}
	}
}

// resolveExceptions makes "read in all namespaces" hold without exception, so that SQL can stop at that row.
func (rows findings) resolveExceptions(namespaces []string) {
	if rows[importgaps.All].state != importgaps.Read {
		return
	}
	maps.DeleteFunc(rows, func(namespace string, f finding) bool {
		return namespace != importgaps.All && f.state == importgaps.Read
	})
	if len(rows) == 1 {
		return
	}
	for _, namespace := range namespaces {
		rows[namespace] = cmp.Or(rows[namespace], rows[importgaps.All])
	}
	rows[importgaps.All] = finding{importgaps.Incomplete, "some namespaces are incomplete"}
}

// grouped returns an entry for each distinct finding.
func (rows findings) grouped(kind schema.GroupKind, plural string) (entries []importgaps.Entry) {
	for _, namespace := range slices.Sorted(maps.Keys(rows)) {
		f := rows[namespace]
		i := slices.IndexFunc(entries, func(e importgaps.Entry) bool { return f == finding{e.State, e.Detail} })
		if i < 0 {
			i = len(entries)
			entries = append(entries, importgaps.Entry{
				Kind: kind.Kind, Group: kind.Group, Resource: plural, State: f.state, Detail: f.detail,
			})
		}
		entries[i].Namespaces = append(entries[i].Namespaces, namespace)
	}
	return entries
}
