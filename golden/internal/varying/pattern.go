// Package varying finds what several runs agree on about a value that differs between them. `kuberow replay` and
// `kuberow test` use it to mask only what is known to vary, and to compare everything else.
//
//   - [Learn] keeps the text around what varies, and that it is not empty. The result is a [Pattern].
//   - A [Numbering] also keeps where else a value appears, and whether it changes. [Bindings] check that in a new run.
//   - [Shapes] keeps the alphabet and approximate length of a random value, and [Limit] the size of any value.
//   - A [Clock] recognizes readings of the clock, on which runs may agree by chance.
//
// The shape of a text never decides whether it varies, only how far a difference extends.
package varying

import (
	"regexp"
	"strings"
)

// A Pattern is text with holes, such as "password=<varies>". It is its own stored form, and every string is valid.
// A hole may have a number, as in <varies:2>. Literal text that looks like a hole has a backslash: <\varies>.
type Pattern string

// The kinds of holes.
const (
	Varies   = "<varies>"   // text that is not empty; within one line, unless the hole is the whole pattern
	Lines    = "<lines>"    // text that is not empty
	Optional = "<optional>" // any text, or none
	Secret   = "<secret>"   // like Varies, but withheld, so two numbers may stand for the same value
)

var (
	holeSyntax = regexp.MustCompile(`<(varies|lines|optional|secret)(?::(\d+))?>`)
	lookalike  = regexp.MustCompile(`<(\\*(?:varies|lines|optional|secret)(?::\d+)?>)`)
	escaped    = regexp.MustCompile(`<\\(\\*(?:varies|lines|optional|secret)(?::\d+)?>)`)
)

// Literal returns the pattern that matches only text.
func Literal(text string) Pattern {
	if !strings.Contains(text, "<") {
		return Pattern(text)
	}
	return Pattern(lookalike.ReplaceAllString(text, `<\$1`))
}

// A Hole is a part of a pattern that varies.
type Hole struct {
	Kind   string // Varies, Lines, Optional or Secret
	Number string // empty if it has none
}

// String returns the hole as a pattern has it.
func (h Hole) String() string {
	if h.Number == "" {
		return h.Kind
	}
	return strings.TrimSuffix(h.Kind, ">") + ":" + h.Number + ">"
}

// HasHoles reports whether the pattern matches more than one text.
func (p Pattern) HasHoles() bool { return holeSyntax.MatchString(string(p)) }

// Split returns the holes, and the text before, between and after them.
func (p Pattern) Split() (literals []string, holes []Hole) {
	for _, m := range holeSyntax.FindAllStringSubmatch(string(p), -1) {
		holes = append(holes, Hole{Kind: "<" + m[1] + ">", Number: m[2]})
	}
	for _, text := range holeSyntax.Split(string(p), -1) {
		literals = append(literals, escaped.ReplaceAllString(text, "<$1"))
	}
	return literals, holes
}

// Join is the inverse of [Pattern.Split].
func Join(literals []string, holes []Hole) Pattern {
	var b strings.Builder
	for i, text := range literals {
		b.WriteString(string(Literal(text)))
		if i < len(holes) {
			b.WriteString(holes[i].String())
		}
	}
	return Pattern(b.String())
}

// Match reports whether text fits the pattern, and returns what fills each hole. It ignores the holes' numbers.
func (p Pattern) Match(text string) (values []string, ok bool) {
	if !strings.Contains(string(p), "<") {
		return nil, string(p) == text
	}
	literals, holes := p.Split()
	if len(holes) == 1 && holes[0].String() == string(p) && text != "" {
		return []string{text}, true
	}
	m := matcher{literals: literals, holes: holes, values: make([]string, len(holes)), failed: map[[2]int]bool{}}
	if !m.match(0, text) {
		return nil, false
	}
	return m.values, true
}

// A matcher backtracks, because package regexp accepts neither binary nor very long literals.
type matcher struct {
	literals []string
	holes    []Hole
	values   []string
	failed   map[[2]int]bool // by hole and length of the remaining text
}

// match matches text with the pattern from literal i on. Each hole takes as little as it can.
func (m *matcher) match(i int, text string) bool {
	rest, found := strings.CutPrefix(text, m.literals[i])
	if !found || i == len(m.holes) {
		return found && rest == ""
	}
	state := [2]int{i, len(rest)}
	if m.failed[state] {
		return false
	}
	shortest := 1
	longest := len(rest)
	switch end := strings.IndexByte(rest, '\n'); {
	case m.holes[i].Kind == Optional:
		shortest = 0
	case m.holes[i].Kind != Lines && end >= 0:
		longest = end
	}
	for n := shortest; n <= longest; n++ {
		if m.match(i+1, rest[n:]) {
			m.values[i] = rest[:n]
			return true
		}
	}
	m.failed[state] = true
	return false
}
