package criteria

import (
	"regexp"
	"slices"

	"kuberow/walkthrough/classroom/submission"
)

// A submission hides Secret values in its messages, so a comparison with such a message may be open: the original
// could have had the other result.

// mostSupposed bounds the number of suppositions. Further open comparisons are reversed together with earlier ones.
const mostSupposed = 8

// A supposition reverses some of the open comparisons. A nil one reverses none.
type supposition struct {
	open     [][2]string // what was expected and found
	reversed int         // a bit for each
}

// SupposeNext starts the session again, with other results for the open comparisons that it has met. It returns false
// once all combinations were tried. A criterion whose verdict changes depends on hidden text.
func (s *Session) SupposeNext() bool {
	s.named = named{}
	s.supposed.reversed++
	return s.supposed.reversed < 1<<min(len(s.supposed.open), mostSupposed)
}

// reverses reports whether a comparison of scalars gets the other result.
func (s *supposition) reverses(want *node, expected shape, got any) bool {
	message, isText := got.(string)
	if s == nil || !isText || !isOpen(want, message) {
		return false
	}
	comparison := [2]string{describe(want, expected), message}
	if !slices.Contains(s.open, comparison) {
		s.open = append(s.open, comparison)
	}
	return s.reversed>>(slices.Index(s.open, comparison)%mostSupposed)&1 == 1
}

func isOpen(want *node, message string) bool {
	hidden := submission.Placeholder().FindAllStringIndex(message, -1)
	switch {
	case hidden == nil:
		return false
	case want.form == scalar:
		return submission.Fits(message, want.text)
	case len(want.fields) > 1 || want.fields["matches"] == nil:
		return true
	}
	pattern, err := regexp.Compile(want.fields["matches"].text)
	if err != nil {
		return false
	}
	isVisible := func(match []int) bool {
		return !slices.ContainsFunc(hidden, func(at []int) bool { return at[0] < match[1] && match[0] < at[1] })
	}
	return !slices.ContainsFunc(pattern.FindAllStringIndex(message, -1), isVisible)
}
