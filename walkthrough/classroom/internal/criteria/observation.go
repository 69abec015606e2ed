package criteria

import (
	"fmt"
	"slices"
	"strings"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/internal/manifests"
)

// MaxDifferences is the most that one criterion lists.
const MaxDifferences = 20

const maxSeen = 1000 // for the same differences on one line

// An Observation is what was found for a criterion, or for a part of it.
type Observation struct {
	Failed bool
	Lines  []Line
}

// A Line of feedback may be about a place in a manifest.
type Line struct{ Place, Text string }

// A Locator returns the zero value if a difference has no place in a manifest.
type Locator func(*Object, Difference) manifests.Location

// Observation lists the summary and the differences.
func (o Outcome) Observation(locate Locator) Observation {
	seen := Observation{Failed: !o.Passed, Lines: []Line{{Text: o.Summary}}}
	for _, d := range o.Differences[:min(len(o.Differences), MaxDifferences)] {
		at := locate(o.Object, d)
		if at.Omitted && d.IsSet && len(d.Path) > 0 && d.Path[0].Name != "status" {
			d.Text += " (the manifest does not set it)"
		}
		seen.Lines = append(seen.Lines, Line{at.Place, d.Text})
	}
	if more := len(o.Differences) - MaxDifferences; more > 0 {
		seen.Lines = append(seen.Lines, Line{Text: fmt.Sprintf("and %d more", more)})
	}
	return seen
}

// Combine returns a criterion's result, which shows the parts that failed, or all of them if none did.
// seen is one line. details is empty unless a part failed, and has the same text as lines with their places.
func Combine(parts ...Observation) (passed bool, seen, details string) {
	failures := slices.DeleteFunc(slices.Clone(parts), func(o Observation) bool { return !o.Failed })
	passed = len(failures) == 0
	if !passed {
		parts = failures
	}
	var texts, lines []string
	for _, part := range parts {
		for _, line := range part.Lines {
			texts = append(texts, line.Text)
			lines = append(lines, screen.Plain(strings.TrimPrefix(line.Place+": "+line.Text, ": ")))
		}
	}
	texts = slices.DeleteFunc(texts, func(text string) bool { return text == "" })
	seen = screen.Cut(strings.ReplaceAll(strings.Join(texts, "; "), ":; ", ": "), maxSeen)
	if !passed {
		details = strings.Join(lines, "\n")
	}
	return passed, seen, details
}
