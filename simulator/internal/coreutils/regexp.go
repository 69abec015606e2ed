package coreutils

import (
	"errors"
	"regexp"
	"regexp/syntax"
	"strings"
	"unicode/utf8"

	"mvdan.cc/sh/v3/pattern"

	"kuberow/simulator/internal/kernel"
)

// A match cannot be interrupted, so its size is limited.
const (
	maxPattern   = 4096
	maxMatchWork = 1 << 25 // the size of the pattern times the length of the text

	// maxRescanWork is the worst case of finding all matches that is not metered search by search.
	maxRescanWork = 1 << 18
)

// matcher is a regular expression whose use is charged to a process.
type matcher struct {
	process  *kernel.Process
	compiled *regexp.Regexp
	size     int
	perl     bool           // it prefers the first alternative to the longest
	resumed  *regexp.Regexp // see findAllMetered
}

func limitPattern(p *kernel.Process, size int) {
	if size > maxPattern {
		p.NotSimulated("a pattern of more than %d elements", maxPattern)
	}
}

// wideRange is the end of a range beyond ASCII. To ignore case, the parser visits each character of it.
var wideRange = regexp.MustCompile(`-([^\x00-\x7f]|\\x\{)`)

func newMatcher(p *kernel.Process, expr string) (*matcher, error) {
	size := len(expr)
	if size <= maxPattern && strings.Contains(expr, "(?i") {
		cost := 256 * len(wideRange.FindAllStringIndex(expr, -1))
		size += cost
		p.Work(lineCost * cost)
	}
	if size <= maxPattern {
		tree, err := syntax.Parse(expr, syntax.Perl)
		if err != nil {
			return nil, err
		}
		size = expandedSize(tree)
	}
	limitPattern(p, size)
	p.Work(lineCost * size)
	compiled, err := regexp.Compile(expr)
	if err != nil {
		return nil, err
	}
	// Each element of the pattern carries the offsets of all groups.
	return &matcher{process: p, compiled: compiled, size: size * (1 + compiled.NumSubexp()/16)}, nil
}

// chargeMatch charges for matching a pattern of the given size against length bytes, before that is done.
func chargeMatch(p *kernel.Process, size, length int) {
	if size > 0 && length > maxMatchWork/size {
		p.NotSimulated("matching this pattern against %d bytes", length)
	}
	p.Work(8 + size*length/16)
}

// ChargeGlob charges for compiling a shell pattern the given number of times, and matching it against length bytes.
func ChargeGlob(p *kernel.Process, glob string, times, length int) {
	chargeMatch(p, len(glob), length)
	chargeMatch(p, len(glob), 16*lineCost*times)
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
	chargeMatch(m.process, m.size, len(text))
	return m.compiled
}

func (m *matcher) matches(text string) bool { return m.on(text).MatchString(text) }

// findAll returns the offsets of all matches and their groups.
func (m *matcher) findAll(text string) [][]int {
	each := lineCost * (m.compiled.NumSubexp() + 1)
	re := m.on(text)
	limit := int(m.process.Kernel().Limits().Memory)/each + 1
	var all [][]int
	if m.size*len(text) <= maxRescanWork/(len(text)+1) {
		all = re.FindAllStringSubmatchIndex(text, limit)
	} else {
		all = m.findAllMetered(text, limit)
	}
	m.process.Alloc(each * len(all)) // fails if the list was cut short
	m.process.Alloc(-each * len(all))
	return all
}

// findAllMetered is FindAllStringSubmatchIndex for a long text. Each search may read to the end of the text, as a|a.*b
// does, so one pass is no bound. A reader charges for what each search really reads.
func (m *matcher) findAllMetered(text string, limit int) (all [][]int) {
	if m.resumed == nil {
		// A later search starts one character early, so that ^ and \b see what precedes it.
		var err error
		if m.resumed, err = regexp.Compile("(?s:.)(?:" + m.compiled.String() + ")"); err != nil {
			m.process.NotSimulated("matching this pattern against %d bytes", len(text))
		}
		if !m.perl {
			m.resumed.Longest()
		}
	}
	for at, previousEnd := 0, -1; at <= len(text) && len(all) < limit; {
		_, before := utf8.DecodeLastRuneInString(text[:at])
		reader := &meteredReader{Reader: strings.NewReader(text[at-before:]), matcher: m}
		match := choose(at == 0, m.compiled, m.resumed).FindReaderSubmatchIndex(reader)
		if match == nil {
			break
		}
		for i := range match {
			match[i] += choose(match[i] < 0, 0, at-before)
		}
		if at > 0 {
			_, skipped := utf8.DecodeRuneInString(text[match[0]:])
			match[0] += skipped
		}
		if match[1] > previousEnd { // an empty match does not count directly after another match
			all = append(all, match)
		}
		previousEnd = match[1]
		if match[1] > at {
			at = match[1]
		} else {
			_, width := utf8.DecodeRuneInString(text[at:])
			at += max(width, 1)
		}
	}
	return all
}

type meteredReader struct {
	*strings.Reader
	matcher *matcher
}

func (r *meteredReader) ReadRune() (rune, int, error) {
	r.matcher.process.Work(1 + r.matcher.size/16)
	return r.Reader.ReadRune()
}

// Match reports whether all of text matches a shell pattern.
func Match(p *kernel.Process, glob, text string) bool {
	p.Work(len(glob) / 16)
	if pattern.HasMeta(glob, 0) {
		limitPattern(p, len(glob))
		if expr, err := pattern.Regexp(NormalizeGlob(p, glob), pattern.EntireString); err == nil {
			m, err := newMatcher(p, expr)
			return err == nil && m.matches(text)
		}
	}
	return unquoteGlob(glob) == text
}

// MatchRegexp returns the first match of an extended regular expression and its groups, or nil.
func MatchRegexp(p *kernel.Process, expr, text string) []string {
	translated, err := translateRegexp(p, expr, true)
	if err != nil {
		p.NotSimulated("the regular expression %s", expr)
	}
	m, err := newMatcher(p, "(?s)"+translated)
	if err != nil {
		p.NotSimulated("the regular expression %s", expr)
	}
	m.compiled.Longest()
	return m.on(text).FindStringSubmatch(text)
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
