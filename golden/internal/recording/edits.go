package recording

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kuberow/golden/internal/varying"
	"kuberow/internal/base/lazyregexp"
)

// An update keeps comments and assertions. It also keeps placeholders and optional lines that still fit, because the
// user or earlier runs may have seen a variation that these runs did not.

// keepEdits takes the recorded request of each request of the first run.
func (s *Step) keepEdits(old *Step, recorded map[*request]*request) error {
	kept := map[int]bool{} // by line number
	for _, r := range s.requests {
		was := recorded[r.samples[0]]
		if was == nil {
			continue
		}
		kept[was.head.number] = true
		r.head.comments = was.head.comments
		r.aboveStatus = each(was.aboveStatus, asComment)
		r.head.replaces = &was.head
		r.head.optional = r.head.optional || was.head.optional
		if !slices.ContainsFunc(r.present(), func(got *request) bool { return !fitsStatus(was.status, got.status) }) {
			r.status = was.status
		}
		r.sent = keepFields(was.sent, r.sent, kept)
		r.answer = keepFields(was.answer, r.answer, kept)
		for _, assertion := range was.assertions {
			if diff := r.violation(assertion); diff != nil {
				return errAssertion(assertion, strings.Join(diff, "\n  "))
			}
		}
		r.assertions = was.assertions
	}
	s.output = keepOutput(old.output, s.output, kept)
	s.anyOrder = s.anyOrder || old.anyOrder
	var lines []line
	for _, was := range old.requests {
		if !kept[was.head.number] && len(was.assertions) > 0 {
			return errAssertion(was.assertions[0], was.title()+" is ignored or no longer sent")
		}
		status := line{number: was.head.number, comments: was.aboveStatus}
		lines = slices.Concat(lines, []line{was.head}, was.sent, []line{status}, was.answer)
	}
	for _, l := range append(lines, old.output...) {
		if !kept[l.number] { // its comments move above the command
			s.prose = slices.Concat(s.prose, outsideYAML(l.comments))
		}
	}
	return nil
}

func errAssertion(assertion line, reason string) error {
	return fmt.Errorf("line %d: the assertion no longer holds; correct or delete it:\n  %s",
		assertion.number, WithoutHashes(reason))
}

func (r *request) violation(assertion line) []string {
	for _, sample := range r.present() {
		if diff := diffAssertion(assertion, sample, varying.Bindings{}); diff != nil {
			return diff
		}
	}
	return nil
}

// keepWhole does not divide a Secret's value into settings if the user has replaced it with a placeholder.
func keepWhole(was, got *request) {
	for i, l := range got.sent {
		if l.settings != nil && slices.Contains([]string{varying.Varies, varying.Optional}, was.field(l.key)) {
			got.sent[i].settings = nil
		}
	}
}

// farItem matches a position that would take thousands of lines to reach in YAML.
var farItem = lazyregexp.New(`\[[^"\]]{4,}\]`)

// keepFields follows an item of a list to its new position.
func keepFields(old, merged []line, kept map[int]bool) (lines []line) {
	free := map[string][]int{}
	for j, l := range merged {
		free[unnumbered(l.key)] = append(free[unnumbered(l.key)], j)
	}
	absent := map[int][]line{} // by the merged line that they precede
	next := 0
	for i, key := range alignLists(old, merged).keys {
		was := old[i]
		was.key = cmp.Or(key, was.key)
		was.comments = each(was.comments, asComment)
		same, exists := free[unnumbered(was.key)]
		switch {
		case key != "" && len(same) > 0:
			merged[same[0]] = inherit(was, merged[same[0]])
			free[unnumbered(key)] = same[1:]
			next = same[0] + 1
		case !exists && was.text == varying.Optional && !farItem().MatchString(was.key):
			was.traits = slices.DeleteFunc(slices.Clone(was.traits), func(trait string) bool { return !isLimit(trait) })
			absent[next] = append(absent[next], was)
		default:
			continue
		}
		kept[was.number] = kept[was.number] || !was.inherited // which has the number of another request's line
	}
	for j, l := range merged {
		lines = append(append(lines, absent[j]...), l)
	}
	return append(lines, absent[len(merged)]...)
}

func keepOutput(old, merged []line, kept map[int]bool) (lines []line) {
	partners := varying.Align(len(old), len(merged), func(i, j int) bool {
		if merged[j].optional {
			return old[i].text == merged[j].text
		}
		return fitsAll(old[i], merged[j].samples)
	})
	next := 0
	for i, was := range old {
		switch j := partners[i]; {
		case j >= 0:
			lines = append(lines, merged[next:j]...)
			lines = append(lines, inherit(was, merged[j]))
			next = j + 1
		case was.optional:
			lines = append(lines, was)
		case next < len(merged) && !slices.Contains(partners, next): // it changed
			lines = append(lines, inherit(was, merged[next]))
			next++
		default:
			continue
		}
		kept[was.number] = true
	}
	return append(lines, merged[next:]...)
}

// inherit returns the line that takes a recorded one's place. Numbered holes are always learned again, because they
// also state which values are equal.
func inherit(was, l line) line {
	isLoose := varying.Pattern(was.text).HasHoles() || was.typed || essence(was) == essence(l)
	if isLoose && len(was.numberedHoles()) == 0 && stillHolds(was, l) && !spellsSecret(was, l) {
		return was
	}
	if unnumbered(was.text) == unnumbered(l.text) && !slices.ContainsFunc(was.traits, isLimit) && stillHolds(was, l) {
		l.traits = slices.DeleteFunc(l.traits, isLimit) // its masks keep their meaning
	}
	l.comments = was.comments
	l.replaces = &was
	return l
}

// stillHolds reports whether a recorded line accepts all runs of a merged one.
func stillHolds(was, l line) bool {
	differs := func(got line) bool { return !holds(was, got) }
	mayBeMissing := was.optional || was.key != "" && was.text == varying.Optional
	return l.samples != nil && (mayBeMissing || !l.optional) && !slices.ContainsFunc(l.samples, differs)
}

func hasKey(lines []line, key string) bool {
	return slices.ContainsFunc(lines, func(l line) bool { return l.key == key })
}

// An Assertion is a line below a response in an earlier format, where it may also be the recorder's summary.
type Assertion struct {
	Command     int    // its index among the "$" commands
	Route, Text string // "METHOD PATH", and "FIELD: VALUE"
}

// Adopt adds the assertions that hold in all runs to a merged file, and returns the others.
func (f *File) Adopt(assertions []Assertion, runs []*Run) (dropped []Assertion) {
	if len(assertions) == 0 {
		return nil
	}
	for _, run := range runs {
		for got, r := range f.compare(run.results(f)).recorded {
			original := f.requestAt(r.head.number)
			original.samples = append(original.samples, got)
		}
	}
	return slices.DeleteFunc(slices.Clone(assertions), f.adopt)
}

func (f *File) requestAt(number int) *request {
	for _, s := range f.Steps {
		if i := slices.IndexFunc(s.requests, func(r *request) bool { return r.head.number == number }); i >= 0 {
			return s.requests[i]
		}
	}
	return nil
}

func (f *File) adopt(a Assertion) bool {
	key, value, _ := strings.Cut(a.Text, ": ")
	text, err := unquote(value)
	if err != nil {
		return false
	}
	for _, r := range f.commands()[a.Command].requests {
		if wildcard().ReplaceAllString(r.route(), "*") != wildcard().ReplaceAllString(a.Route, "*") || r.samples == nil {
			continue
		}
		for _, typed := range []bool{false, true} { // earlier formats did not tell 1 from "1"
			if l := (line{key: key, text: text, typed: typed}); r.violation(l) == nil {
				r.assertions = append(r.assertions, l)
				return true
			}
		}
	}
	return false
}
