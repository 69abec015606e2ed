// Package textmask finds known values in a text, and replaces them with the caller's placeholders.
//
// A [Matcher] finds a value in these spellings:
//
//   - as it is (matcher.go);
//   - under one or two layers of escaping for a URL, JSON, Go, Python, JavaScript, YAML, HTML, CSV, SQL, a shell or a
//     container's command (escaped.go);
//   - in base64, alone or inside a longer text (encoded.go).
//
// [Matcher.Hide] looks for all of them. secret.go and helm.go know which parts of a Secret's value are secret too.
package textmask

import (
	"cmp"
	"slices"
	"strings"
)

// A Matcher finds values, the longest first. It keeps them in a radix tree, so a search takes hardly longer with many
// values than with one. The zero value is empty. Searches may run concurrently.
type Matcher struct {
	byStart [256]*node // by the first byte
	used    bool
}

// An Entry is a value and its placeholder.
type Entry struct {
	Value, With string
	InWords     bool // otherwise 10.0.0.1 leaves 10.0.0.12 alone
}

// A Match is the place of a value in a text.
type Match struct {
	Entry
	Start, End int
}

type node struct {
	label    string
	entry    *Entry // the value that ends here, if any
	children []*node
}

// child returns nil if no value continues with the text's first byte.
func (n *node) child(text string) *node {
	for _, c := range n.children {
		if text != "" && c.label[0] == text[0] {
			return c
		}
	}
	return nil
}

// Add adds an entry, in place of an earlier one with the same value. It ignores an empty value.
func (m *Matcher) Add(e Entry) {
	rest := e.Value
	if rest == "" {
		return
	}
	m.used = true
	n := cmp.Or(m.byStart[rest[0]], &node{label: rest})
	m.byStart[rest[0]] = n
	for {
		common := 0
		for common < min(len(rest), len(n.label)) && rest[common] == n.label[common] {
			common++
		}
		if common < len(n.label) {
			*n = node{label: n.label[:common], children: []*node{{n.label[common:], n.entry, n.children}}}
		}
		rest = rest[common:]
		if rest == "" {
			n.entry = &e
			return
		}
		if n.child(rest) == nil {
			n.children = append(n.children, &node{label: rest})
		}
		n = n.child(rest)
	}
}

// Empty reports whether the matcher has no values.
func (m *Matcher) Empty() bool { return !m.used }

// Has reports whether a value was added.
func (m *Matcher) Has(value string) bool {
	if value == "" {
		return false
	}
	e := m.longestAt(value, 0)
	return e != nil && e.Value == value
}

func (m *Matcher) longestAt(text string, start int) (longest *Entry) {
	end := start
	for n := m.byStart[text[start]]; n != nil && strings.HasPrefix(text[end:], n.label); n = n.child(text[end:]) {
		end += len(n.label)
		if n.entry != nil && (n.entry.InWords || isBoundary(text, start) && isBoundary(text, end)) {
			longest = n.entry
		}
	}
	return longest
}

// Find returns the places where a text has a value as it is. They are in order, and do not overlap.
func (m *Matcher) Find(text string) (found []Match) {
	for i := 0; i < len(text); i++ {
		if m.byStart[text[i]] == nil {
			continue
		}
		if e := m.longestAt(text, i); e != nil {
			found = append(found, Match{*e, i, i + len(e.Value)})
			i += len(e.Value) - 1
		}
	}
	return found
}

// Replace replaces each value that a text has as it is.
func (m *Matcher) Replace(text string) string {
	return Replace(text, m.Find(text), func(rest string) string { return rest })
}

// Replace replaces matches that are in order, and skips one that overlaps an earlier one. It passes the text in between
// through next, which therefore sees no placeholders.
func Replace(text string, found []Match, next func(string) string) string {
	var out strings.Builder
	done := 0
	for _, f := range found {
		if f.Start >= done {
			out.WriteString(next(text[done:f.Start]) + f.With)
			done = f.End
		}
	}
	return out.String() + next(text[done:])
}

// Hide replaces every value in every spelling. Values that overlap share a placeholder.
func (m *Matcher) Hide(text string) string {
	found := slices.Concat(m.Find(text), m.FindEscaped(text), m.FindEncoded(text))
	found = slices.DeleteFunc(found, Match.isKept)
	slices.SortStableFunc(found, byPlace)
	var out strings.Builder
	done := 0
	for _, f := range found {
		if f.Start >= done {
			out.WriteString(text[done:f.Start] + f.With)
		}
		done = max(done, f.End)
	}
	return out.String() + text[done:]
}

// Keep protects a word from Hide, even if it is a value or contains one.
func (m *Matcher) Keep(word string) { m.Add(Entry{Value: word, With: word}) }

func (f Match) isKept() bool { return f.With == f.Value }

func byPlace(a, b Match) int { return cmp.Or(a.Start-b.Start, b.End-a.End) }

func isBoundary(text string, i int) bool {
	return i == 0 || i == len(text) || !IsAlphanumeric(text[i-1]) || !IsAlphanumeric(text[i])
}

// IsAlphanumeric reports whether a byte can be part of a word.
func IsAlphanumeric(c byte) bool {
	return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9'
}
