package lab

// A criterion is undecided if its result has a Review. Its submission then has no score until the teacher decides
// (decisions.go).

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
	"kuberow/walkthrough/classroom/internal/criteria"
)

// manualReview is the Review of a criterion with "manual: true".
const manualReview = "only a person can judge this"

func isManual(c criteria.Criterion) bool { return c.Manual }

// HasManualCriteria reports whether lab.yaml has a criterion that only a person can judge.
func (l *Lab) HasManualCriteria() bool { return slices.ContainsFunc(l.criteria, isManual) }

func (l *Lab) automaticCriteria() []criteria.Criterion {
	return slices.DeleteFunc(slices.Clone(l.criteria), isManual)
}

// withManual puts the manual criteria in their places, in results that start with those of the automatic ones.
func (a *attempt) withManual(results []Result) []Result {
	for i, c := range a.criteria {
		if c.Manual {
			r := a.blankResult(c)
			r.Review = manualReview
			r.Manual = true
			results = slices.Insert(results, min(i, len(results)), r)
		}
	}
	return results
}

func (r Result) undecided() bool { return r.Review != "" }

// met and missed are both false for an undecided criterion, whatever the simulator got.
func (r Result) met() bool { return r.Passed && !r.undecided() }

func (r Result) missed() bool { return !r.Passed && !r.undecided() }

func (r Result) status() string {
	switch {
	case r.undecided():
		return "undecided"
	case r.Passed:
		return "passed"
	}
	return "failed"
}

// open returns the points that depend on a decision.
func (r Result) open() float64 {
	if r.undecided() {
		return r.worth()
	}
	return 0
}

// withheld reports whether the submission was graded, but has no score until the teacher decides.
func (h *Handin) withheld() bool {
	return h.Override == nil && slices.ContainsFunc(h.Results, Result.undecided)
}

// BestScore returns the score if the teacher decides every open criterion in the student's favor.
func (h *Handin) BestScore() float64 {
	return round(h.Score() + h.sum(func(r Result) float64 { return max(0, r.open()) }))
}

func (h *Handin) hasScore() bool { return h.Override != nil || h.Results != nil && !h.withheld() }

// WhyNoScore is empty for a submission that has a score.
func (h *Handin) WhyNoScore() string {
	if h.withheld() {
		return fmt.Sprintf("the teacher must decide %s of %s", formatPoints(h.sum(Result.open)), plural(h.maximum(), "point"))
	}
	return h.Refused
}

// reviews returns a line for each criterion that the teacher must decide.
func (h *Handin) reviews() (lines []string) {
	for _, r := range h.Results {
		if r.undecided() && h.withheld() {
			lines = append(lines, fmt.Sprintf("review %q: %s", r.title(), r.Review))
		}
	}
	return lines
}

// HasUndecided reports whether a score is withheld until the teacher decides.
func (c *Class) HasUndecided() bool {
	return slices.ContainsFunc(c.Handins, func(h Handin) bool { return h.withheld() })
}

// undecidedBy returns, for each cause, a line for each criterion with the students whom it affects.
func (c *Class) undecidedBy(causeOf func(Result) string) map[string][]string {
	type key struct{ cause, criterion string }
	students := map[key][]string{}
	var order []key
	for _, h := range c.Handins {
		for _, r := range h.Results {
			if k := (key{causeOf(r), r.Criterion}); r.undecided() && h.withheld() && k.cause != "" {
				if students[k] == nil {
					order = append(order, k)
				}
				students[k] = append(students[k], h.Student)
			}
		}
	}
	lines := map[string][]string{}
	for _, k := range order {
		lines[k.cause] = append(lines[k.cause], fmt.Sprintf("%q: %s", k.criterion, strings.Join(students[k], ", ")))
	}
	return lines
}

// podName matches what differs between students in the same cause.
var podName = lazyregexp.New(` (in|of) Pod \S+/[^\s;,]+`)

func (c *Class) printUndecided(out io.Writer) {
	causes := c.undecidedBy(func(r Result) string {
		if r.Remedy != "" {
			return ""
		}
		return podName().ReplaceAllString(r.Review, "")
	})
	for _, cause := range slices.Sorted(maps.Keys(causes)) {
		section(out, "no score until you decide: "+cause, causes[cause])
	}
	c.PrintRemedies(out)
}

// PrintRemedies prints each entry of images that would decide some criteria.
func (c *Class) PrintRemedies(out io.Writer) {
	entries := c.undecidedBy(func(r Result) string { return r.Remedy })
	for _, entry := range slices.Sorted(maps.Keys(entries)) {
		section(out, "no score until you decide, or describe an image under images in lab.yaml:", []string{"- " + entry})
		for _, line := range entries[entry] {
			printLine(out, "  ", plain(line, 1000))
		}
	}
}
