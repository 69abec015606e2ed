package importer

import (
	"errors"
	"maps"
	"slices"

	"kuberow/internal/model/importgaps"
	"kuberow/walkthrough/inspect/importer/dump"
)

// evidence decides what one file proves. A file does not record the command that wrote it, so a list is assumed to
// be that of whole namespaces, unless it shows signs of a selector (selector.go).
type evidence struct {
	*Copy
	path    string
	items   map[scope]bool // of the list that is being read
	lists   map[scope]bool
	singles map[scope]bool
	signs   selectorSigns // of the list that is being read
	problem string        // why the file may have lost objects
}

func (c *Copy) newEvidence(path string) *evidence {
	return &evidence{Copy: c, path: path, items: map[scope]bool{}, lists: map[scope]bool{}, singles: map[scope]bool{}}
}

func (e *evidence) object(o dump.Object) {
	s := e.scopeOf(o)
	switch {
	case o.Kind == "":
	case o.InList:
		e.items[s] = true
		e.signs.add(o)
	default:
		e.singles[s] = true
	}
}

// list follows the items of a list.
func (e *evidence) list(l dump.List) {
	namespaces := map[string]bool{}
	for s := range e.items {
		namespaces[s.namespace] = true
	}
	delete(namespaces, "")
	for s := range e.items {
		if len(namespaces) > 1 && !l.Bare { // only --all-namespaces gives that
			s.namespace = importgaps.All
		}
		e.lists[s] = true
	}
	if len(e.items) == 0 {
		e.emptyList(l)
	}
	if l.Continued {
		e.problem = "a list is only the first page of a response"
	}
	e.checkSelector(l)
	clear(e.items)
}

// emptyList proves something only if the list states its kind, and the file's path states the namespace.
func (e *evidence) emptyList(l dump.List) {
	s := scope{e.presentKind(l.ItemType), namespaceAt(e.path)}
	r := builtInKinds().ForKind(s.kind)
	clusterScoped := r != nil && !r.Namespaced
	if clusterScoped || s.kind.Kind != "" && s.namespace != "" {
		e.lists[s] = true
	}
}

func (e *evidence) damage(problem error) {
	if problem != nil && !errors.As(problem, new(dump.StrayLine)) {
		e.problem = "a file is damaged or truncated"
	}
}

// finish enters the file's evidence in the ledger. Files are read one at a time, so it takes no lock.
func (e *evidence) finish() {
	maps.Copy(e.ledger.single, e.singles)
	if hasAllOfItsKind(e.path) {
		maps.Copy(e.ledger.filed, e.singles)
	}
	for s := range e.lists {
		e.ledger.listed[s] = wasRead
	}
	if e.problem == "" {
		scopes := slices.Collect(maps.Keys(e.lists))
		if slices.ContainsFunc(scopes, func(s scope) bool { return s.kind == claimKind }) {
			e.ledger.claimFiles = append(e.ledger.claimFiles, listFile{e.path, scopes})
		}
		return
	}
	for _, scopes := range []map[scope]bool{e.items, e.lists, e.singles} {
		for s := range scopes {
			e.ledger.skip(s, e.problem)
		}
	}
	if len(e.items)+len(e.lists) == 0 {
		e.ledger.damaged = true
	}
}
