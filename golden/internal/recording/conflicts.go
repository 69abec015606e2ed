package recording

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

var conflictMarker = lazyregexp.New(`^(<{7}|\|{7}|={7}|>{7})(\s|$)`)

// HasConflicts reports whether Git has left a merge conflict in a text.
func HasConflicts(text string) bool {
	return strings.HasPrefix(text, "<<<<<<<") || strings.Contains(text, "\n<<<<<<<")
}

// ParseConflicted returns the first side of a file with merge conflicts, for an update to regenerate. It fails if the
// sides differ in what an update would keep, because only the user can choose between those.
func ParseConflicted(text string) (*File, error) {
	var sides []*File
	for _, marker := range []byte{'<', '='} {
		side, err := conflictSide(text, marker)
		if err != nil {
			return nil, err
		}
		f, err := parseText(side, true)
		if err != nil {
			return nil, fmt.Errorf("one side of the conflict is invalid, so update one branch's version: %w", err)
		}
		sides = append(sides, f)
	}
	ours := sides[0].handwritten()
	theirs := sides[1].handwritten()
	if slices.Equal(ours, theirs) {
		return sides[0], nil
	}
	if len(ours) < len(theirs) {
		ours, theirs = theirs, ours
	}
	i := 0
	for i < len(theirs) && ours[i] == theirs[i] {
		i++
	}
	return nil, fmt.Errorf("resolve the merge conflict about %.80q; --update regenerates only recorded lines", ours[i])
}

// conflictSide keeps the part of each conflict that follows the given marker.
func conflictSide(text string, marker byte) (string, error) {
	const outside = '>'
	successors := map[byte]string{outside: "<", '<': "|=", '|': "=", '=': ">"}
	var side strings.Builder
	state := byte(outside)
	for text := range strings.Lines(text) {
		if conflictMarker().MatchString(text) {
			if !strings.Contains(successors[state], text[:1]) {
				return "", fmt.Errorf("resolve its merge conflicts, because a marker %q is out of place", text[:7])
			}
			state = text[0]
		} else if state == outside || state == marker {
			side.WriteString(text)
		}
	}
	if state != outside {
		return "", errors.New("resolve its merge conflicts, because the last one has no end")
	}
	return side.String(), nil
}

// handwritten returns the settings, commands, rules, exit statuses, comments and assertions.
func (f *File) handwritten() []string {
	all := []string{shellHeader + f.Shell, simulationHeader + f.Simulation, seedHeader + f.Seed}
	all = append(all, f.ownSettings()...)
	addComments := func(lines ...line) {
		for _, l := range lines {
			all = append(all, each(l.comments, strings.TrimSpace)...) // each format indents them differently
		}
	}
	for _, s := range f.Steps {
		bare := *s
		bare.result = result{exit: s.exit}
		all = append(all, bare.lines()...)
		for _, r := range s.requests {
			addComments(r.head, line{comments: r.aboveStatus})
			addComments(slices.Concat(r.sent, r.answer, r.assertions)...)
			for _, l := range r.assertions {
				all = append(all, l.fieldLines()...)
			}
		}
		addComments(s.output...)
	}
	addComments(f.findings...)
	for _, s := range f.sections {
		if c, err := f.Case(s.name); err == nil {
			all = slices.Concat(all, s.comments, slices.DeleteFunc(c.handwritten(), func(text string) bool { return slices.Contains(all, text) }))
		}
	}
	return slices.DeleteFunc(append(all, f.trailer...), func(text string) bool { return text == "" })
}
