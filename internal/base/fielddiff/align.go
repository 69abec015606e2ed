package fielddiff

// An item's identity is its key if that is unique, and otherwise its content. Lists are aligned in three steps:
//
//  1. A common subsequence of identities stays in place.
//  2. Other items that both lists have were moved.
//  3. Between two items that stay, the remaining ones without a unique key are paired as edits.

import (
	"encoding/json"
	"reflect"
	"slices"
	"unicode/utf8"

	"github.com/sergi/go-diff/diffmatchpatch"
)

// A Pair is one item in two versions of a list.
type Pair struct {
	Was, Now int    // its positions, or -1 in the version that lacks it
	Moved    bool   // the pairs without this mark have the same order in both versions
	Key      string // see [Key]
	IsUnique bool   // it has a key, and no other item of either version has the same
}

// Position returns the item's new position, or the old one if it was removed.
func (p Pair) Position() int {
	if p.Now < 0 {
		return p.Was
	}
	return p.Now
}

// Key returns what people call a list's item, such as a container's name or a condition's type, or "" if it has none.
func Key(item any) string {
	object, _ := item.(map[string]any)
	for _, field := range []string{"name", "type", "uid", "ip", "key"} {
		if key := ownKey(object[field]); key != "" {
			return key
		}
	}
	return ""
}

func ownKey(item any) string {
	key, _ := item.(string)
	return key
}

// Align pairs the items of two decoded lists. Each item is in exactly one pair, and the pairs are in the new list's
// order. Paired items may differ.
func Align(was, now []any) []Pair { return align(was, now, Key, false) }

type entry struct {
	value    any
	position int
	key      string
	isUnique bool
	identity rune
	partner  *entry
	moved    bool
}

func link(a, b *entry) {
	a.partner = b
	b.partner = a
}

func align(wasList, nowList []any, keyOf func(any) string, renames bool) []Pair {
	repeated := map[string]bool{}
	was := newEntries(wasList, keyOf, repeated)
	now := newEntries(nowList, keyOf, repeated)
	identify(slices.Concat(was, now), repeated)
	gaps := linkCommon(was, now)
	linkMoved(was, now)
	for _, g := range gaps {
		g.linkEdited(renames)
	}
	keepPositions(now)
	return pairsOf(was, now)
}

// keepPositions lets an item stay if its position is the same, and moves those that pass it instead.
func keepPositions(now []*entry) {
	for _, e := range now {
		if !e.moved || e.position != e.partner.position {
			continue
		}
		e.moved = false
		for _, other := range now {
			if other.partner != nil && (other.position < e.position) != (other.partner.position < e.position) {
				other.moved = true
			}
		}
	}
}

func newEntries(list []any, keyOf func(any) string, repeated map[string]bool) (entries []*entry) {
	seen := map[string]bool{}
	for i, value := range list {
		key := keyOf(value)
		repeated[key] = repeated[key] || seen[key]
		seen[key] = true
		entries = append(entries, &entry{value: value, position: i, key: key})
	}
	return entries
}

// firstIdentity is above the surrogates, because the diff library compares texts of valid characters.
const firstIdentity = 0x10000

func identify(entries []*entry, repeated map[string]bool) {
	identities := map[string]rune{}
	for _, e := range entries {
		e.isUnique = e.key != "" && !repeated[e.key]
		text := "key " + e.key
		if !e.isUnique {
			content, _ := json.Marshal(e.value) // it was decoded from JSON
			text = string(content)
		}
		if identities[text] == 0 {
			identities[text] = firstIdentity + rune(len(identities))
		}
		e.identity = identities[text]
	}
}

func identitiesOf(entries []*entry) (text []rune) {
	for _, e := range entries {
		text = append(text, e.identity)
	}
	return text
}

// A gap is the items between two that stay in place.
type gap struct{ was, now []*entry }

// linkCommon uses Myers's algorithm. After a second, the library settles for a shorter common subsequence.
func linkCommon(was, now []*entry) (gaps []gap) {
	var open gap
	for _, run := range diffmatchpatch.New().DiffMainRunes(identitiesOf(was), identitiesOf(now), false) {
		n := utf8.RuneCountInString(run.Text)
		switch {
		case run.Type == diffmatchpatch.DiffDelete:
			open.was = append(open.was, was[:n]...)
			was = was[n:]
		case run.Type == diffmatchpatch.DiffInsert:
			open.now = append(open.now, now[:n]...)
			now = now[n:]
		case n > 0:
			for i := range n {
				link(was[i], now[i])
			}
			was = was[n:]
			now = now[n:]
			gaps = append(gaps, open)
			open = gap{}
		}
	}
	return append(gaps, open)
}

func linkMoved(was, now []*entry) {
	free := map[rune][]*entry{}
	for _, e := range was {
		if e.partner == nil {
			free[e.identity] = append(free[e.identity], e)
		}
	}
	for _, e := range now {
		if same := free[e.identity]; e.partner == nil && len(same) > 0 {
			link(e, same[0])
			e.moved = true
			free[e.identity] = same[1:]
		}
	}
}

// maxLookahead keeps the search for a similar item linear in the length of a list.
const maxLookahead = 32

// linkEdited pairs each item of the shorter side with the most similar one that leaves enough items for the rest.
func (g gap) linkEdited(renames bool) {
	isSettled := func(e *entry) bool { return e.partner != nil || e.isUnique && !renames }
	few := slices.DeleteFunc(g.was, isSettled)
	many := slices.DeleteFunc(g.now, isSettled)
	if len(few) > len(many) {
		few, many = many, few
	}
	for i, e := range few {
		spare := min(len(many)-len(few[i:]), maxLookahead)
		best := slices.MaxFunc(many[:spare+1], func(a, b *entry) int { return e.similarity(a) - e.similarity(b) })
		if renames || best.key == e.key {
			link(e, best)
			many = many[slices.Index(many, best)+1:]
		}
	}
}

// similarity counts the equal fields of two objects, or the bytes that two strings begin with, as in --port=80.
func (e *entry) similarity(other *entry) (n int) {
	text, _ := e.value.(string)
	otherText, _ := other.value.(string)
	for n < min(len(text), len(otherText)) && text[n] == otherText[n] {
		n++
	}
	object, _ := e.value.(map[string]any)
	otherObject, _ := other.value.(map[string]any)
	for name, value := range object {
		if reflect.DeepEqual(value, otherObject[name]) {
			n++
		}
	}
	return n
}

// pairsOf puts a removed item right after the last item before it that stayed in place.
func pairsOf(was, now []*entry) (pairs []Pair) {
	addRemoved := func(rest []*entry) {
		for _, e := range rest {
			if e.partner == nil {
				pairs = append(pairs, Pair{Was: e.position, Now: -1, Key: e.key, IsUnique: e.isUnique})
			} else if !e.partner.moved {
				return
			}
		}
	}
	addRemoved(was)
	for _, e := range now {
		pair := Pair{Was: -1, Now: e.position, Moved: e.moved, Key: e.key, IsUnique: e.isUnique}
		if e.partner != nil {
			pair.Was = e.partner.position
		}
		pairs = append(pairs, pair)
		if pair.Was >= 0 && !pair.Moved {
			addRemoved(was[pair.Was+1:])
		}
	}
	return pairs
}
