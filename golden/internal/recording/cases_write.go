package recording

import (
	"fmt"
	"slices"

	"kuberow/golden/internal/varying"
)

// A section lists, for each command whose results differ, what turns those of the base case into its own:
//
//	@ command 1: helm install shop ./chart -f "$KUBEROW_CASE"
//	- GET /api/v1/namespaces/default/pods
//	~ PATCH /apis/apps/v1/namespaces/default/deployments/shop
//	    spec.replicas: 3
//	< 201 Created
//	+ after | NAME: shop
//	| A line that the base case lacks
//
// It names items and not line numbers, so it still fits after the user has edited the base case. The items come in
// order, and a new one follows the last that was named.
const (
	commandMark = "@ command "
	changedMark = "~ "
	afterMark   = "+ after "
)

// differences returns the lines of a section.
func differences(base, c *File) (lines []string) {
	lines = prefixed(assumeHeader, c.Assumed)
	if c.findingsUnknown {
		lines = append(lines, unknownFindings)
	}
	w := &caseWriter{edits: map[string][]string{}}
	for i, step := range c.commands() {
		if own := w.step(base.commands()[i], step); len(own) > 0 {
			lines = append(append(lines, "", fmt.Sprintf("%s%d: %s", commandMark, i+1, step.Title())), own...)
		}
	}
	return append(lines, c.findingLines()...)
}

type caseWriter struct {
	added bodies              // the case's own requests so far
	edits map[string][]string // the latest for each object
}

func (w *caseWriter) step(base, own *Step) []string {
	requests := sequence{
		names: itemNames(base.requests, requestName), length: len(own.requests),
		pairs: func(i, j int) bool {
			_, fits := editsBetween(base.requests[i], own.requests[j])
			return fits
		},
		changed: func(i, j int, name string) []string { return w.changed(base.requests[i], own.requests[j], name) },
		added: func(j int) []string {
			r := *own.requests[j]
			r.base = w.added.find(&r, r.reference())
			w.added.add(&r)
			return append(barrierLine(&r), r.lines()...)
		},
	}
	output := sequence{
		names: itemNames(base.output, outputName), length: len(own.output),
		pairs: func(i, j int) bool {
			l := own.output[j]
			return l.optional == base.output[i].optional && sameValue(l, base.output[i]) && len(l.comments) == 0
		},
		changed: func(int, int, string) []string { return nil },
		added:   func(j int) []string { return slices.Concat(own.output[j].comments, outputLines(own.output[j])) },
	}
	lines := append(requests.differences(), output.differences()...)
	switch {
	case own.anyOrder && !base.anyOrder:
		lines = append(lines, anyOrderLine)
	case !own.anyOrder && base.anyOrder:
		lines = append(lines, removed+anyOrderLine)
	}
	if own.exit != base.exit {
		lines = append(lines, fmt.Sprint("? ", own.exit))
	}
	return lines
}

func barrierLine(r *request) []string {
	if r.barrier {
		return []string{""}
	}
	return nil
}

// editsBetween reports whether a request can be written as a change to another one.
func editsBetween(base, own *request) (edits []string, fits bool) {
	isNew := func(path string) bool { return !slices.Contains(base.unordered, path) }
	if base.head.text != own.head.text || base.head.optional != own.head.optional || base.background != own.background ||
		base.title() != own.title() || slices.ContainsFunc(own.unordered, isNew) {
		return nil, false
	}
	if len(base.sent) == 0 || len(own.sent) == 0 {
		return nil, len(base.sent) == len(own.sent)
	}
	d := &differ{was: shared(base.sent), now: own.sent}
	d.compare(newTree(d.was), newTree(d.now), "")
	edits = prefixed(indent, d.lines)
	return edits, d.edits <= mostEdits && restores(d.was, edits, own.sent)
}

// changed returns nil for a request that is the same. The same edits as for the object's last request are not repeated.
func (w *caseWriter) changed(base, own *request, name string) []string {
	edits, _ := editsBetween(base, own)
	inherited := &request{status: base.status, answer: shared(base.answer)}
	response := own.responseLines()
	if len(edits)+len(own.head.comments) == 0 && own.barrier == base.barrier && slices.Equal(response, inherited.responseLines()) {
		return nil
	}
	if reference := base.reference(); reference != "" && len(edits) > 1 {
		if object := base.qualified(reference); slices.Equal(w.edits[object], edits) {
			edits = []string{indent + likeKey + ": " + quoteIfNeeded(reference)}
		} else {
			w.edits[object] = edits
		}
	}
	return slices.Concat(barrierLine(own), own.head.comments, []string{changedMark + name}, edits, response)
}

// A sequence is the requests or the output of a command. i counts the base case's items, and j the other's.
type sequence struct {
	names   []string // of the base case's items
	length  int      // of the other's
	pairs   func(i, j int) bool
	changed func(i, j int, name string) []string
	added   func(j int) []string
}

func (s sequence) differences() (lines []string) {
	passed := 0 // items of the base case, up to the last that was named
	j := 0
	addUpTo := func(end, before int) {
		if j < end && passed < before {
			lines = append(lines, afterMark+s.names[before-1])
			passed = before
		}
		for ; j < end; j++ {
			lines = append(lines, s.added(j)...)
		}
	}
	for i, partner := range varying.Align(len(s.names), s.length, s.pairs) {
		own := []string{removed + s.names[i]}
		if partner >= 0 {
			addUpTo(partner, i)
			own = s.changed(i, partner, s.names[i])
			j++
		}
		if own != nil {
			lines = append(lines, own...)
			passed = i + 1
		}
	}
	addUpTo(s.length, len(s.names))
	return lines
}
