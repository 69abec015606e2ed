package recording

import (
	"cmp"
	"slices"
	"strings"

	"kuberow/golden/internal/varying"
)

// A list is compared in any order if its request names it:
//
//	(unordered): rules[0].resources
//
// An update names the lists whose order differs between its runs. Within such a list, a position is written as [].

const unorderedKey = "(unordered)"

// A listed is a node of a body, with the lines that it refers to.
type listed struct {
	*tree
	lines []line
}

func listOf(lines []line) listed { return listed{newTree(lines), lines} }

func (l listed) child(t *tree) listed { return listed{t, l.lines} }

// pathOf returns the name of a child, as unorderedKey spells it.
func pathOf(child *tree, parent string, unordered []string) string {
	if slices.Contains(unordered, parent) && child.kind == itemSegment {
		return parent + "[]"
	}
	return child.below(parent)
}

// identity tells the items of a list apart: by name, or else by their contents in any order.
func (l listed) identity() string {
	if name := l.latest[segment{name: "name"}]; name != nil && name.isLeaf() {
		return hard(l.lines[name.line].text)
	}
	return l.contents()
}

func (l listed) contents() string {
	if l.isLeaf() {
		return hard(l.lines[l.line].text)
	}
	parts := each(l.children, func(t *tree) string { return t.name + ":" + l.child(t).contents() })
	slices.Sort(parts)
	return "{" + strings.Join(parts, "\x00") + "}"
}

func (l listed) identities() []string {
	return each(l.children, func(t *tree) string { return l.child(t).identity() })
}

// sortItems keeps the positions that the list has.
func (l listed) sortItems() {
	keys := map[*tree]string{}
	for _, t := range l.children {
		keys[t] = l.child(t).identity() + "\x00" + l.child(t).contents()
	}
	l.reorder(slices.SortedStableFunc(slices.Values(l.children), func(a, b *tree) int { return cmp.Compare(keys[a], keys[b]) }))
}

func (l listed) reorder(items []*tree) {
	positions := each(l.children, func(t *tree) int { return t.index })
	for i, t := range items {
		t.index = positions[i]
		l.latest[t.segment] = t
	}
	l.children = items
}

// fields returns the lines with the keys that they have now.
func (l listed) fields(all []line, key string) []line {
	if !l.isLeaf() {
		for _, t := range l.children {
			all = l.child(t).fields(all, t.below(key))
		}
		return all
	}
	field := l.lines[l.line]
	field.key = key
	return append(all, field)
}

// findUnordered takes one place in each run. It sorts the lists that are known or found to be unordered.
func findUnordered(runs []listed, path string, unordered []string) []string {
	if runs[0].isList() {
		orders := each(runs, listed.identities)
		join := func(items []string) string { return strings.Join(items, "\n") }
		sorted := each(orders, func(items []string) string { return join(slices.Sorted(slices.Values(items))) })
		if !varying.Agree(each(orders, join)) && varying.Agree(sorted) && !slices.Contains(unordered, path) {
			unordered = append(unordered, path)
		}
		for _, run := range runs {
			if slices.Contains(unordered, path) && run.isList() {
				run.sortItems()
			}
		}
	}
	for _, t := range runs[0].children {
		children := each(runs, func(run listed) listed { return run.child(run.latest[t.segment]) })
		if !slices.ContainsFunc(children, func(child listed) bool { return child.tree == nil }) {
			unordered = findUnordered(children, pathOf(t, path, unordered), unordered)
		}
	}
	return unordered
}

// sortUnordered sorts the lists in a merged request's samples. A few runs often agree on an order by chance, so what is
// known about an object holds for all its requests.
func (m *merger) sortUnordered(r *request) {
	samples := r.present()
	if slices.ContainsFunc(samples, func(s *request) bool { return len(s.sent) == 0 }) {
		return
	}
	object := cmp.Or(samples[0].object(), samples[0].title())
	known := m.unordered[object]
	if was := m.recorded[r.samples[0]]; was != nil {
		known = slices.Concat(known, was.unordered)
	}
	agree := varying.Agree(each(samples, (*request).content))
	if agree && len(known) == 0 {
		return
	}
	bodies := each(samples, func(s *request) listed { return listOf(s.sent) })
	known = findUnordered(bodies, "", known)
	known = slices.Compact(slices.Sorted(slices.Values(findUnordered(bodies, "", known)))) // for the earlier siblings
	m.unordered[object] = known
	r.unordered = slices.DeleteFunc(slices.Clone(known), func(path string) bool {
		list, _, _ := strings.Cut(path, "[]")
		return !slices.ContainsFunc(samples[0].sent, func(l line) bool { return isBelow(l.key, list) })
	})
	for i, s := range samples {
		if len(r.unordered) > 0 {
			s.sent = bodies[i].fields(nil, "")
		}
	}
}

// orderedLike returns a run's fields, with the items of each unordered list where the recorded ones that they fit are.
func orderedLike(want *request, got []line) []line {
	if len(want.unordered) == 0 || len(want.sent) == 0 || len(got) == 0 {
		return got
	}
	body := listOf(got)
	alignUnordered(listOf(want.sent), body, "", want.unordered)
	return body.fields(nil, "")
}

// alignUnordered reorders got, and reports whether it then fits want.
func alignUnordered(want, got listed, path string, unordered []string) bool {
	if want.isLeaf() || got.isLeaf() {
		if !want.isLeaf() || !got.isLeaf() {
			return false
		}
		field := got.lines[got.line]
		field.key = want.lines[want.line].key
		return fits(want.lines[want.line], field)
	}
	if slices.Contains(unordered, path) && want.isList() && got.isList() {
		got.reorder(matchItems(want, got, path+"[]", unordered))
	}
	fit := len(want.children) == len(got.children)
	for _, t := range want.children {
		other := got.latest[t.segment]
		fit = other != nil && alignUnordered(want.child(t), got.child(other), pathOf(t, path, unordered), unordered) && fit
	}
	return fit
}

// matchItems lets the items without a mask choose first. Those that fit none go by their identity, or fill the gaps.
func matchItems(want, got listed, path string, unordered []string) []*tree {
	free := slices.Clone(got.children)
	chosen := make([]*tree, max(len(want.children), len(free)))
	fit := func(w, g listed) bool { return alignUnordered(w, g, path, unordered) }
	for _, accepts := range []func(w, g listed) bool{
		func(w, g listed) bool { return w.contents() == g.contents() && fit(w, g) },
		fit,
		func(w, g listed) bool { return w.identity() == g.identity() },
	} {
		for i, w := range want.children {
			if chosen[i] != nil {
				continue
			}
			if j := slices.IndexFunc(free, func(g *tree) bool { return accepts(want.child(w), got.child(g)) }); j >= 0 {
				chosen[i] = free[j]
				free = slices.Delete(free, j, j+1)
			}
		}
	}
	for i := range chosen {
		if chosen[i] == nil && len(free) > 0 {
			chosen[i] = free[0]
			free = free[1:]
		}
	}
	return slices.DeleteFunc(chosen, func(t *tree) bool { return t == nil })
}
