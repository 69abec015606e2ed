package recording

import (
	"slices"
	"strings"

	"kuberow/internal/base/fielddiff"
)

// mostEdits bounds the time to read a difference, in which each edit passes over the body.
const mostEdits = 1000

// findBases tells each request the body from which it may be written as a difference.
func (f *File) findBases() {
	var earlier bodies
	for _, s := range f.Steps {
		for _, r := range s.requests {
			r.base = earlier.find(r, r.reference())
			earlier.add(r)
		}
	}
}

// writeBody writes a difference if that is less than half of the body, and if reading it restores the body exactly.
func (r *request) writeBody(fields []line) []string {
	isUnresolved := hasKey(fields, likeKey)
	if len(r.base) == 0 || !isUnresolved && (len(fields) < 2 || hasKey(r.base, likeKey)) {
		return writeYAML(fields)
	}
	d := &differ{was: each(r.base, asInherited), now: fields}
	d.compare(newTree(d.was), newTree(d.now), "")
	edits := prefixed(indent, d.lines)
	if !isUnresolved && (2*d.edits >= len(fields) || d.edits > mostEdits || !restores(d.was, edits, fields)) {
		return writeYAML(fields)
	}
	return append([]string{indent + likeKey + ": " + quoteIfNeeded(r.reference())}, edits...)
}

func restores(base []line, edits []string, fields []line) bool {
	sorted := func(lines []line) []line {
		return slices.SortedStableFunc(slices.Values(lines), func(a, b line) int { return strings.Compare(a.key, b.key) })
	}
	read, _, err := readEdits(base, edits, 0)
	return err == nil && slices.EqualFunc(sorted(read), sorted(fields), func(a, b line) bool {
		return a.key == b.key && sameValue(a, b) && len(a.comments) == len(b.comments)
	})
}

func sameValue(a, b line) bool {
	return a.text == b.text && a.typed == b.typed && a.parts == b.parts && slices.Equal(a.traits, b.traits)
}

// A differ writes the lines that readEdits turns one body into another with.
type differ struct {
	was, now []line
	lines    []string
	edits    int
}

func (d *differ) add(lines ...string) {
	d.lines = append(d.lines, lines...)
	d.edits++
}

// compare takes nil for a field that is new.
func (d *differ) compare(was, now *tree, key string) {
	switch {
	case now.isLeaf():
		l := d.now[now.line]
		if was == nil || !was.isLeaf() || len(l.comments) > 0 || !sameValue(d.was[was.line], l) {
			comments := each(l.comments, func(text string) string { return strings.TrimSpace(asComment(text)) })
			d.add(slices.Concat(comments, l.fieldLines(), prefixed(traitComment, l.traits))...)
		}
	case was == nil:
		d.compareMembers(&tree{}, now, key)
	case !was.isLeaf() && was.isList() != now.isList():
		d.add(key + ": null") // which clears it
		d.compareMembers(&tree{}, now, key)
	case was.hasAllItems() && now.hasAllItems():
		d.compareItems(was, now, key)
	default:
		d.compareMembers(was, now, key)
	}
}

func (t *tree) hasAllItems() bool {
	return t.isList() && t.children[len(t.children)-1].index == len(t.children)-1
}

// compareMembers sorts them, so that a body that was read from a difference is written in the same way.
func (d *differ) compareMembers(was, now *tree, key string) {
	sorted := func(t *tree) []*tree {
		return slices.SortedStableFunc(slices.Values(t.children), func(a, b *tree) int { return compareKeys(a.name, b.name) })
	}
	for _, child := range sorted(was) {
		if now.latest[child.segment] == nil {
			d.add(removed + child.below(key))
		}
	}
	for _, child := range sorted(now) {
		d.compare(was.latest[child.segment], child, child.below(key))
	}
}

func (d *differ) compareItems(was, now *tree, key string) {
	partners := slices.Repeat([]int{-1}, len(now.children))
	stays := make([]bool, len(was.children))
	for _, pair := range fielddiff.Align(was.items(d.was), now.items(d.now)) {
		if pair.Was >= 0 && pair.Now >= 0 && !pair.Moved {
			partners[pair.Now] = pair.Was
			stays[pair.Was] = true
		}
	}
	next := 0 // the first earlier item that is not yet accounted for
	for j, item := range now.children {
		at := item.below(key)
		for ; next < partners[j]; next++ {
			d.add(removed + at)
		}
		if partners[j] >= 0 || next < len(stays) && !stays[next] { // or it takes a removed item's place
			d.compare(was.children[next], item, at)
			next++
			continue
		}
		if next < len(stays) {
			d.add(added + at)
		}
		d.compare(nil, item, at)
	}
	for ; next < len(stays); next++ {
		d.add(removed + segment{kind: itemSegment, index: len(now.children)}.below(key))
	}
}
