package coreutils

import (
	"errors"
	"regexp"
	"regexp/syntax"
	"strings"

	"mvdan.cc/sh/v3/pattern"

	"kuberow/internal/sim/kernel"
)

// A match cannot be interrupted, so its size is limited.
const (
	maxPattern   = 4096
	maxMatchWork = 1 << 25 // the size of the pattern times the length of the text
)

// matcher is a regular expression whose use is charged to a process.
type matcher struct {
	process  *kernel.Process
	compiled *regexp.Regexp
	size     int
}

func newMatcher(p *kernel.Process, expr string) (*matcher, error) {
	size := len(expr)
	if size <= maxPattern {
		tree, err := syntax.Parse(expr, syntax.Perl)
		if err != nil {
			return nil, err
		}
		size = expandedSize(tree)
	}
	if size > maxPattern {
		p.NotSimulated("a pattern of more than %d elements", maxPattern)
	}
	p.Work(lineCost * size)
	compiled, err := regexp.Compile(expr)
	return &matcher{p, compiled, size}, err
}

func expandedSize(re *syntax.Regexp) int {
	size := 1 + len(re.Rune)
	for _, sub := range re.Sub {
		size += expandedSize(sub)
	}
	return size * max(1, re.Min, re.Max)
}

// on charges for matching text, and returns the expression to do it with.
func (m *matcher) on(text string) *regexp.Regexp {
	if m.size*len(text) > maxMatchWork {
		m.process.NotSimulated("matching this pattern against %d bytes", len(text))
	}
	m.process.Work(8 + m.size*len(text)/16)
	return m.compiled
}

func (m *matcher) matches(text string) bool { return m.on(text).MatchString(text) }

// findAll returns the offsets of all matches and their groups.
func (m *matcher) findAll(text string) [][]int {
	each := lineCost * (m.compiled.NumSubexp() + 1)
	all := m.on(text).FindAllStringSubmatchIndex(text, int(m.process.Kernel().Limits().Memory)/each+1)
	m.process.Alloc(each * len(all)) // fails if the list was cut short
	m.process.Alloc(-each * len(all))
	return all
}

// Match reports whether all of text matches a shell pattern.
func Match(p *kernel.Process, glob, text string) bool {
	if strings.ContainsAny(glob, `*?[\`) {
		if expr, err := pattern.Regexp(glob, pattern.EntireString); err == nil {
			m, err := newMatcher(p, expr)
			return err == nil && m.matches(text)
		}
	}
	return glob == text
}

// MatchRegexp reports whether text contains a match of an extended regular expression.
func MatchRegexp(p *kernel.Process, expr, text string) bool {
	m, err := newMatcher(p, "(?s)"+expr)
	if err != nil {
		p.NotSimulated("the regular expression %s", expr)
	}
	return m.matches(text)
}

// compile accepts Go's syntax, as produced by translate.
func (c *command) compile(expr string) *matcher {
	m, err := newMatcher(c.Process, "(?s)"+expr)
	if bad, ok := errors.AsType[*syntax.Error](err); ok {
		if bad.Code == syntax.ErrMissingParen || bad.Code == syntax.ErrInvalidCharRange {
			c.fatal("bad regex: %s", bad.Code)
		}
	}
	if err != nil {
		c.unsupported("with this regular expression (" + err.Error() + ")")
	}
	c.Alloc(1024 + 2*lineCost*m.size)
	m.compiled.Longest()
	return m
}

// translate converts a basic or extended POSIX regular expression to Go's syntax.
func (c *command) translate(expr string, extended bool) string {
	var out strings.Builder
	for rest, previous := expr, "("; rest != ""; out.WriteString(previous) {
		token := rest[:1]
		rest = rest[1:]
		atStart := previous == "(" || previous == "|"
		switch {
		case token == "[":
			end := bracketEnd(rest)
			if end < 0 {
				c.fatal("bad regex '%s': Unmatched [, [^, [:, [., or [=", expr)
			}
			token, rest = "["+strings.ReplaceAll(rest[:end], `\`, `\\`), rest[end:]
		case token == `\` && rest == "":
			c.fatal("bad regex '%s': Trailing backslash", expr)
		case token == `\`:
			token, rest = c.translateEscape(rest[:1], extended), rest[1:]
		case extended:
		case strings.Contains("(){}|+?", token), token == "*" && (atStart || previous == "^"), token == "^" && !atStart,
			token == "$" && rest != "" && !strings.HasPrefix(rest, `\)`) && !strings.HasPrefix(rest, `\|`):
			token = `\` + token
		}
		previous = choose(token == "{" && strings.HasPrefix(rest, ","), "{0", token)
	}
	return out.String()
}

func (c *command) translateEscape(char string, extended bool) string {
	switch {
	case isDigit(char[0]):
		c.unsupported("with a back-reference in a pattern")
	case char == "<" || char == ">":
		return `\b`
	case strings.Contains("wWsSbB", char):
		return `\` + char
	case !extended && strings.Contains("(){}|+?", char):
		return char
	}
	return regexp.QuoteMeta(char)
}

// bracketEnd returns the length of a bracket expression after its "[", or -1.
func bracketEnd(text string) int {
	rest := strings.TrimPrefix(strings.TrimPrefix(text, "^"), "]")
	for ; rest != ""; rest = rest[1:] {
		if rest[0] == ']' {
			return len(text) - len(rest) + 1
		}
		if strings.HasPrefix(rest, "[:") {
			rest = rest[strings.Index(rest[:min(len(rest), 12)], ":]")+1:]
		}
	}
	return -1
}
