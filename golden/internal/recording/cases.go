package recording

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// A file with cases runs its commands once for each of several files. It has the results of the base case as any other
// file does, and below them a section for each other case, with the differences (cases_read.go, cases_write.go).
// [File.Case] expands one, so nothing else in this package knows about cases.

const (
	casesHeader    = "# cases: "
	baseCaseHeader = "# base-case: "
	caseMark       = "case"
	// CaseVariable gives the commands the path of their case's file.
	CaseVariable = "KUBEROW_CASE"
)

// A section is the text of a case.
type section struct {
	name     string
	comments []string // above its first line
	lines    []string // below that
	above    int      // the number of its first line
}

// CaseNames returns the cases that have results, the base case first.
func (f *File) CaseNames() (names []string) {
	if f.BaseCase != "" && !f.ChecksNothing() && f.sectionOf(f.BaseCase) == nil {
		names = append(names, f.BaseCase)
	}
	return append(names, each(f.sections, func(s section) string { return s.name })...)
}

func (f *File) sectionOf(name string) *section {
	if i := slices.IndexFunc(f.sections, func(s section) bool { return s.name == name }); i >= 0 {
		return &f.sections[i]
	}
	return nil
}

// Case returns a file without sections that has the results of one case. A case that is new has those of the base case,
// so that its first update stops at a new failure. The result shares parts of f.
func (f *File) Case(name string) (*File, error) {
	c := *f
	c.sections = nil
	s := f.sectionOf(name)
	if s == nil && (f.BaseCase == "" || name == f.BaseCase) {
		return &c, nil
	}
	if err := c.expand(cmp.Or(s, &section{})); err != nil {
		return nil, fmt.Errorf("case %s: %w", name, err)
	}
	return &c, nil
}

// WithCase returns the file with new results for one case, unless that is nil. It drops the cases that are not among
// names, and if the base case is one of them, chooses another.
func (f *File) WithCase(name string, results *File, names []string) (*File, error) {
	base := f.BaseCase
	if !slices.Contains(names, base) {
		recorded := func(name string) bool { return f.sectionOf(name) != nil }
		base = names[max(0, slices.IndexFunc(names, recorded))]
	}
	all := map[string]*File{}
	for _, other := range append(f.CaseNames(), base) {
		var err error
		if all[other], err = f.Case(other); err != nil {
			return nil, err
		}
	}
	if results != nil {
		all[name] = results
	}
	whole := *all[base]
	whole.BaseCase = base
	whole.sections = nil
	if promoted := f.sectionOf(base); promoted != nil {
		whole.trailer = slices.Concat(whole.trailer, promoted.comments)
	}
	if results != nil {
		whole.Seed = results.Seed
	}
	for _, other := range names {
		c := all[other]
		if c == nil || other == base {
			continue
		}
		whole.salt = cmp.Or(whole.salt, c.salt)
		s := section{name: other, comments: c.commentsBeyond(f), lines: differences(&whole, c)}
		if was := f.sectionOf(other); was != nil {
			s.comments = slices.Concat(was.comments, s.comments)
		}
		whole.sections = append(whole.sections, s)
	}
	return &whole, nil
}

// commentsBeyond returns those of a case that have lost their place, and that an update has put above a command.
func (f *File) commentsBeyond(base *File) []string {
	prose := func(f *File) []string {
		return slices.Concat(append(each(f.Steps, func(s *Step) []string { return s.prose }), f.trailer)...)
	}
	shared := prose(base)
	comments := slices.DeleteFunc(prose(f), func(text string) bool { return text == "" || slices.Contains(shared, text) })
	return each(comments, strings.TrimSpace)
}

// sections reads the rest of a file, from the first line of a case on.
func (p *parser) sections() error {
	if len(p.file.CasePatterns) == 0 {
		return fmt.Errorf("a case needs a line such as %q above the first command", casesHeader+"ci/*-values.yaml")
	}
	comments := p.takeOwnComments()
	for p.number--; p.number < len(p.lines); {
		text := p.next()
		rest, begins := strings.CutPrefix(text, caseMark+" ")
		if !begins {
			if strings.HasPrefix(text, "$ ") || strings.HasPrefix(text, "! ") || strings.HasPrefix(text, "ignore ") {
				return errors.New("all cases share the commands and ignore rules, so put this line above the first case")
			}
			last := &p.file.sections[len(p.file.sections)-1]
			last.lines = append(last.lines, text)
			continue
		}
		name, err := unquote(rest)
		if err != nil || p.file.sectionOf(name) != nil {
			return fmt.Errorf("expected the name of a case that no other has, got %.80q", rest)
		}
		if n := len(p.file.sections); n > 0 {
			comments = p.file.sections[n-1].cutComments()
		}
		p.file.sections = append(p.file.sections, section{name: name, comments: comments, above: p.number})
	}
	return nil
}

// cutComments removes those that follow the section's last blank line, and so belong to the next section.
func (s *section) cutComments() (comments []string) {
	start := len(s.lines)
	for start > 0 && strings.HasPrefix(s.lines[start-1], "#") {
		start--
	}
	if start == 0 || s.lines[start-1] != "" {
		return nil
	}
	comments = s.lines[start:]
	s.lines = s.lines[:start-1]
	return comments
}

func (f *File) sectionLines() (lines []string) {
	for _, s := range f.sections {
		lines = slices.Concat(lines, []string{""}, s.comments, []string{caseMark + " " + quoteIfNeeded(s.name)}, s.lines)
	}
	return lines
}

// itemNames numbers the repetitions of a name, as in "(2) GET /healthz".
func itemNames[T any](items []T, name func(T) string) []string {
	seen := map[string]int{}
	return each(items, func(item T) string {
		text := name(item)
		seen[text]++
		if n := seen[text]; n > 1 {
			return fmt.Sprintf("(%d) %s", n, text)
		}
		return text
	})
}

func requestName(r *request) string {
	if r.isWrite() {
		return quoteIfNeeded(r.title())
	}
	return quoteIfNeeded(r.head.text)
}

func outputName(l line) string { return l.marked("|") }

// shared returns the fields that a case takes from the base case. Comments stay with the case that has them.
func shared(fields []line) []line {
	return each(fields, func(l line) line {
		l.comments = nil
		return l
	})
}

// HasAssertions reports whether the user has written any, which no update may remove.
func (f *File) HasAssertions() bool { return slices.ContainsFunc(f.Steps, (*Step).hasAssertions) }

func (s *Step) hasAssertions() bool {
	return slices.ContainsFunc(s.requests, func(r *request) bool { return len(r.assertions) > 0 })
}
