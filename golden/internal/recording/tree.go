package recording

import (
	"fmt"
	"slices"
	"strings"

	"kuberow/internal/base/fielddiff"
)

// A tree is the nesting that the keys of some lines describe. A map may repeat a name, because different names can
// have the same placeholder. A list may lack items, because of an ignore rule.
type tree struct {
	segment
	line     int // of a leaf: its index
	children []*tree
	latest   map[segment]*tree
}

func newTree(lines []line) *tree {
	root := &tree{}
	for i, l := range lines {
		root.insert(splitKey(l.key)).line = i
	}
	return root
}

func (t *tree) isLeaf() bool { return len(t.children) == 0 }
func (t *tree) isList() bool { return !t.isLeaf() && t.children[0].kind == itemSegment }

// insert returns a new leaf. If its place is taken, it repeats the nearest name above that.
func (t *tree) insert(path []segment) *tree {
	parents := []*tree{t}
	depth := 0
	for ; depth < len(path)-1; depth++ {
		next := parents[depth].latest[path[depth]]
		if next == nil || next.isLeaf() || next.isList() != (path[depth+1].kind == itemSegment) {
			break
		}
		parents = append(parents, next)
	}
	for path[depth].kind == itemSegment && parents[depth].latest[path[depth]] != nil {
		depth--
	}
	t = parents[depth]
	for _, s := range path[depth:] {
		t = t.add(s)
	}
	return t
}

func (t *tree) add(s segment) *tree {
	child := &tree{segment: s}
	at := len(t.children)
	for at > 0 && t.children[at-1].index > s.index {
		at--
	}
	t.children = slices.Insert(t.children, at, child)
	if t.latest == nil {
		t.latest = map[segment]*tree{}
	}
	t.latest[s] = child
	return child
}

// leaves returns the lines at or below a node.
func (t *tree) leaves(lines []line) (all []line) {
	if t.isLeaf() {
		return lines[t.line : t.line+1]
	}
	for _, child := range t.children {
		all = append(all, child.leaves(lines)...)
	}
	return all
}

// value returns the form that package fielddiff takes.
func (t *tree) value(lines []line) any {
	switch {
	case t.isLeaf():
		return unnumbered(lines[t.line].text)
	case t.isList():
		return t.items(lines)
	}
	members := object{}
	for _, child := range t.children {
		members[child.name] = child.value(lines)
	}
	return members
}

func (t *tree) items(lines []line) []any {
	return each(t.children, func(child *tree) any { return child.value(lines) })
}

// An alignment follows the items of a recorded body to their positions in another version.
type alignment struct {
	was, now []line
	keys     []string // for each recorded line, its new key, or "" if its item is gone
	moves    []string // for a report
}

func alignLists(was, now []line) *alignment {
	a := &alignment{was: slices.Clone(was), now: now, keys: make([]string, len(was))}
	byKey := indexByKey(now)
	for i, l := range was { // an item with a placeholder must look like the one that fits it
		if same := byKey[l.key]; len(same) == 1 && strings.Contains(l.text, "<") && fits(l, now[same[0]]) {
			a.was[i].text = now[same[0]].text
		}
	}
	if len(was) > 0 {
		a.follow(newTree(was), newTree(now), "", false)
	}
	return a
}

func indexByKey(lines []line) map[string][]int {
	byKey := make(map[string][]int, len(lines))
	for i, l := range lines {
		byKey[l.key] = append(byKey[l.key], i)
	}
	return byKey
}

func (a *alignment) follow(was, now *tree, key string, shifted bool) {
	if now == nil {
		now = &tree{}
	}
	switch {
	case was.isLeaf() && shifted:
		a.keys[was.line] = key
	case was.isLeaf():
		a.keys[was.line] = a.was[was.line].key // as the file spells it
	case was.isList() && now.isList():
		a.followItems(was, now, key, shifted)
	default:
		for _, child := range was.children {
			a.follow(child, now.latest[child.segment], child.below(key), shifted)
		}
	}
}

func (a *alignment) followItems(was, now *tree, key string, shifted bool) {
	pairs := fielddiff.Align(was.items(a.was), now.items(a.now))
	for i, pair := range pairs {
		if pair.Was < 0 && i > 0 && pairs[i-1].Now < 0 { // it took a removed item's place, as after a renaming
			pair.Was = pairs[i-1].Was
		}
		if pair.Was < 0 || pair.Now < 0 {
			continue
		}
		from := was.children[pair.Was]
		to := now.children[pair.Now]
		if pair.Moved {
			name := from.below(key)
			if pair.Key != "" {
				name += " (" + pair.Key + ")"
			}
			a.moves = append(a.moves, fmt.Sprintf("  %s moved to position %d.", name, to.index))
		}
		a.follow(from, to, to.below(key), shifted || from.index != to.index)
	}
}
