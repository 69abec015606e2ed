package importer

import (
	"errors"
	"maps"

	"kuberow/walkthrough/inspect/importer/dump"
)

// evidence decides what one file proves. A file does not record the command that wrote it, which may have had names or
// a selector. Only a list that the collector of a bundle wrote is therefore complete.
type evidence struct {
	*Copy
	path    string
	items   map[scope]bool // of the list that is being read
	lists   map[scope]bool // that are complete
	present map[scope]bool // have objects
	problem string         // why the file may have lost objects
}

func (c *Copy) newEvidence(path string) *evidence {
	return &evidence{Copy: c, path: path, items: map[scope]bool{}, lists: map[scope]bool{}, present: map[scope]bool{}}
}

func (e *evidence) object(o dump.Object) {
	if o.Kind == "" {
		return
	}
	e.present[e.scopeOf(o)] = true
	if o.InList {
		e.items[e.scopeOf(o)] = true
	}
}

// list follows the items of a list.
func (e *evidence) list(l dump.List) {
	defer clear(e.items)
	if l.Continued {
		e.problem = "a list is only the first page of a response"
	}
	namespace, isCollected := collectedAt(e.path, l)
	if !isCollected {
		return
	}
	if l.ItemType.Kind != "" { // the list may be empty
		e.items[scope{e.presentKind(l.ItemType), namespace}] = true
	}
	for s := range e.items {
		r := builtInKinds().ForKind(s.kind)
		if s.namespace == namespace && (r == nil || r.Namespaced == (namespace != "")) {
			e.lists[s] = true
		}
	}
}

func (e *evidence) damage(problem error) {
	if problem != nil && !errors.As(problem, new(dump.StrayLine)) {
		e.problem = "a file is damaged or truncated"
	}
}

// finish enters the file's evidence in the ledger. Files are read one at a time, so it takes no lock.
func (e *evidence) finish() {
	maps.Copy(e.ledger.present, e.present)
	for s := range e.lists {
		e.ledger.listed[s] = wasRead
	}
	if e.problem == "" {
		return
	}
	maps.Copy(e.present, e.lists)
	for s := range e.present {
		e.ledger.skip(s, e.problem)
	}
}
