package recording

import (
	"regexp"
	"slices"
	"strings"
)

// Masking has several stages. Each replaces what it recognizes and passes the text in between to the next stage, so
// that no stage sees another's placeholders.
type stage func(text string) string

// A replacer replaces known values, the longest first.
type replacer struct {
	byStart [256][]replacement // by the first byte
	decodes bool               // it has secrets, which hideEscaped looks for
}

type replacement struct {
	value, with string
	inWords     bool // otherwise 10.0.0.1 leaves 10.0.0.12 alone
}

func (r *replacer) add(x replacement) {
	list := r.byStart[x.value[0]]
	i, _ := slices.BinarySearchFunc(list, x, func(a, b replacement) int { return len(b.value) - len(a.value) })
	r.byStart[x.value[0]] = slices.Insert(list, i, x)
}

func (r *replacer) has(value string) bool {
	return value != "" && slices.ContainsFunc(r.byStart[value[0]], func(x replacement) bool { return x.value == value })
}

// onlyInWords returns a replacer without the values that must be whole words.
func (r *replacer) onlyInWords() *replacer {
	kept := replacer{decodes: r.decodes}
	for i, list := range r.byStart {
		kept.byStart[i] = slices.DeleteFunc(slices.Clone(list), func(x replacement) bool { return !x.inWords })
	}
	return &kept
}

// An occurrence is the place of a known value in a text.
type occurrence struct {
	replacement
	start, end int
}

func (r *replacer) replace(text string, next stage) string {
	return replaceOccurrences(text, r.find(text), next)
}

func (r *replacer) find(text string) (found []occurrence) {
	done := 0
	for i := 0; i < len(text); i = max(i+1, done) {
		for _, x := range r.byStart[text[i]] {
			end := i + len(x.value)
			if strings.HasPrefix(text[i:], x.value) && (x.inWords || isBoundary(text, i) && isBoundary(text, end)) {
				found = append(found, occurrence{x, i, end})
				done = end
				break
			}
		}
	}
	return found
}

// replaceOccurrences takes them in order, and skips one that overlaps an earlier one.
func replaceOccurrences(text string, found []occurrence, next stage) string {
	var out strings.Builder
	done := 0
	for _, o := range found {
		if o.start >= done {
			out.WriteString(next(text[done:o.start]) + o.with)
			done = o.end
		}
	}
	return out.String() + next(text[done:])
}

func isBoundary(text string, i int) bool {
	return i == 0 || i == len(text) || !isAlphanumeric(text[i-1]) || !isAlphanumeric(text[i])
}

func isAlphanumeric(c byte) bool {
	return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9'
}

// replaceMatches replaces the last group of each match, or else all of it, unless with returns "".
func replaceMatches(text string, pattern *regexp.Regexp, with func(string) string, next stage) string {
	return replaceAt(text, pattern.FindAllStringSubmatchIndex(text, -1), with, next)
}

func replaceAt(text string, matches [][]int, with func(string) string, next stage) string {
	var out strings.Builder
	done := 0
	for _, m := range matches {
		at := m[len(m)-2:]
		if placeholder := with(text[at[0]:at[1]]); placeholder != "" {
			out.WriteString(next(text[done:at[0]]) + placeholder)
			done = at[1]
		}
	}
	return out.String() + next(text[done:])
}
