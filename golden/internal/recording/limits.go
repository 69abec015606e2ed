package recording

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"kuberow/golden/internal/varying"
)

// A mask matches any text. A learned one therefore gets a trait that limits it to the words and lines that the runs
// had. A mask that the user typed, or that an earlier release wrote, has no such trait.

func isLimit(trait string) bool {
	_, shape, _ := strings.Cut(trait, " ")
	return varying.IsLimit(shape)
}

// maskedValues returns what fills each hole of a line. The second <varies> of a line is called <varies>#2.
func maskedValues(want, got line) map[string]string {
	if want.text == varying.Optional {
		return map[string]string{varying.Optional: hard(got.text)}
	}
	f, _ := fit(want, got) // it is empty if the line does not fit
	_, holes := f.pattern.Split()
	values := map[string]string{}
	counts := map[varying.Hole]int{}
	for i, value := range f.values {
		name := holes[i].String()
		counts[holes[i]]++
		if n := counts[holes[i]]; n > 1 && holes[i].Number == "" {
			name += fmt.Sprint("#", n)
		}
		values[name] = value
	}
	return values
}

// withLimits adds the limits that a merged line's other traits do not imply.
func (m *merger) withLimits(l line) line {
	if !varying.Pattern(l.key + l.text).HasHoles() {
		return l
	}
	runs := each(l.samples, func(got line) map[string]string { return maskedValues(l, got) })
	for _, name := range slices.Sorted(maps.Keys(runs[0])) {
		isTied := l.key != "" && slices.Contains(m.limited, name) // its number ties the field to an earlier one
		if numberedHole().MatchString(name) {
			m.limited = append(m.limited, name)
		}
		excludesSpaces := func(trait string) bool {
			shape, found := strings.CutPrefix(trait, name+" is ")
			return found && !varying.HasShape(" ", "is "+shape)
		}
		isHidden := l.samples[0].secret || strings.HasPrefix(name, "<secret")
		if isTied || isHidden || slices.ContainsFunc(l.traits, excludesSpaces) {
			continue
		}
		if limit := varying.Limit(each(runs, func(run map[string]string) string { return run[name] })); limit != "" {
			l.traits = append(l.traits, name+" "+limit)
		}
	}
	return l
}

// holds is like fits, but also checks the recorded line's traits.
func holds(want, got line) bool { return fits(want, got) && len(lostTraits(want, got)) == 0 }

// hasText reports whether a pattern has a letter or digit outside its holes.
func hasText(p varying.Pattern) bool {
	literals, _ := p.Split()
	isText := func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }
	return strings.ContainsFunc(strings.Join(literals, ""), isText)
}

// LooseOutput returns warnings about the new lines of a merged file that may hide a verdict, or "" if there are none.
// A random value in a constant text, or one that also appears elsewhere, is no verdict.
func (f *File) LooseOutput(name string) string {
	uses := map[string]int{}
	for l := range f.recordedLines {
		for _, hole := range l.numberedHoles() {
			uses[hole]++
		}
	}
	isLoose := func(l line) bool {
		_, holes := varying.Pattern(l.text).Split()
		return l.optional || slices.ContainsFunc(holes, func(h varying.Hole) bool {
			return h.Kind != varying.Secret && (h.Number == "" || uses[h.String()] == 1 && !hasText(varying.Pattern(l.text)))
		})
	}
	var warnings []string
	for _, s := range f.Steps {
		for i := 0; i < len(s.output); i++ {
			l := s.output[i]
			if l.samples == nil || !isLoose(l) {
				continue
			}
			seen := l.samples
			for l.optional && i+1 < len(s.output) && s.output[i+1].optional {
				i++
				seen = slices.Concat(seen, s.output[i].samples)
			}
			warnings = append(warnings, looseWarning(name, l, seen))
		}
	}
	if len(warnings) == 0 {
		return ""
	}
	return strings.Join(abridged(warnings, 10), "\n") +
		"\nIf such a line shows whether something worked, wait for that in a \"!\" line, and record it again.\n"
}

func looseWarning(name string, l line, seen []line) string {
	values := each(seen, func(s line) string { return fmt.Sprintf("%.100q", WithoutHashes(s.text)) })
	slices.Sort(values)
	verb := "had"
	if l.optional {
		verb = "did not all have"
	}
	return fmt.Sprintf("Warning: %s:%d checks little or nothing, because the runs %s %s.",
		briefly([]string{name}), l.number, verb, briefly(slices.Compact(values)))
}
