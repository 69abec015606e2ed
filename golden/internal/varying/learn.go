package varying

import (
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"
)

// Learn returns what the samples of one text, at least one, have in common. The pattern matches each of them.
func Learn(samples []string) Pattern {
	if Agree(samples) {
		return Literal(samples[0])
	}
	var words [][]string
	for _, sample := range samples {
		if !utf8.ValidString(sample) {
			return Pattern(holeFor(samples).Kind)
		}
		words = append(words, split(sample))
	}
	literals := []string{""}
	var holes []Hole
	var open []string // for each sample, the text of the hole that is still growing
	sections := Sections(words)
	for i, s := range sections {
		text := strings.Join(s.Items[0], "")
		if s.Common && !isChance(text, i == 0 || i == len(sections)-1) {
			literals[len(literals)-1] = text
			open = nil
			continue
		}
		if open == nil {
			open = make([]string, len(samples))
			holes = append(holes, Hole{})
			literals = append(literals, "")
		}
		for run, items := range s.Items {
			open[run] += strings.Join(items, "")
		}
		holes[len(holes)-1] = holeFor(open)
	}
	return Join(literals, holes)
}

// Agree reports whether all samples are equal.
func Agree[T comparable](samples []T) bool {
	return !slices.ContainsFunc(samples, func(s T) bool { return s != samples[0] })
}

func holeFor(samples []string) Hole {
	switch {
	case slices.Contains(samples, ""):
		return Hole{Kind: Optional}
	case strings.Contains(strings.Join(samples, ""), "\n"):
		return Hole{Kind: Lines}
	}
	return Hole{Kind: Varies}
}

// isChance reports whether random texts could well share this much. That is likelier in the middle than at an edge.
func isChance(common string, atEdge bool) bool {
	hasWord := strings.ContainsFunc(common, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) })
	if atEdge {
		return !hasWord && !strings.ContainsAny(common, "\"'\n ")
	}
	return !hasWord || len(common) < 5 && !strings.ContainsAny(common[:1], " \n")
}

// word matches a unit that varies as a whole. Runs that are seconds apart agree on most of a timestamp, a decimal
// number or an encoded certificate, but later runs do not.
var word = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(strings.Join([]string{
		`<[a-z][\w ./:*-]*>`, // a caller's placeholder
		`(?m:(?:[A-Za-z0-9+/]{60,}\r?\n[ \t]*)+[A-Za-z0-9+/=]+\r?$)`,
		`[A-Za-z0-9+/]{60,}(?:\\n[A-Za-z0-9+/]+)*=*`, // also with escaped line breaks
		`(?:` + spelledTime + `)\b`,
		`\d{1,3}(?:\.\d{1,3}){3}:`,              // an address is not a part of its port
		`v?\d{1,3}(?:\.(?:0|[1-9]\d{0,2})){2}-`, // a version is not a part of the build number after it
		`(?:\d[.:-]\d+(?:[.:-]\d+)*|[\pL\d])+`,
		`(?s:.)`,
	}, "|"))
})

func split(text string) []string { return word().FindAllString(text, -1) }
