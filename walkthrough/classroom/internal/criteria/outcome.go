package criteria

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"kuberow/internal/base/screen"
)

// An Outcome is the result of a condition, or one of the reasons why it failed.
type Outcome struct {
	Passed  bool
	Summary string // a sentence, which ends with a colon if differences follow

	Object      *Object // the one that matches or is closest; nil if there is none
	Differences []Difference

	// Wanted has the forms of an object that the cluster lacks.
	Wanted []*Expectation

	// Doubt is set if the kind is unknown, or if the student's own CRD lacks an expected field.
	// For a right answer, that is a mistake in the lab.
	Doubt error

	review string // what the teacher must decide, if the condition has neither passed nor failed
}

func passed(outcomes []Outcome) bool {
	return !slices.ContainsFunc(outcomes, func(o Outcome) bool { return !o.Passed })
}

// Undecided returns what the teacher must decide, or "" if the outcomes passed or one of them failed for certain.
func Undecided(outcomes []Outcome) (review string) {
	for _, o := range outcomes {
		if !o.Passed && o.review == "" {
			return ""
		}
		review = cmp.Or(review, o.review)
	}
	return review
}

// maxListed is the most objects whose differences one condition lists.
const maxListed = 3

// some is the outcome if one matching object is enough.
func (s search) some() Outcome {
	if len(s.candidates) == 0 {
		return s.nothing()
	}
	best := s.candidates[0]
	if best.ok() {
		return Outcome{Passed: true, Summary: best.String(), Object: best.Object, Doubt: best.doubt}
	}
	outcome := s.differing(best)
	outcome.Wanted = s.forms
	switch {
	case best.distance != sameObject:
		outcome.Summary = s.absence() + ". The closest is " + best.String() + ":"
	case best.form.Name() == "" && len(s.candidates) > 1:
		outcome.Summary = "No " + s.kinds() + " matches. The closest is " + best.String() + ":"
	}
	return outcome
}

func (s search) every() (outcomes []Outcome) {
	meant := s.filter(func(c candidate) bool { return c.distance == sameObject })
	others := s.filter(func(c candidate) bool { return c.distance == sameObject && !c.ok() })
	switch {
	case len(meant) == 0:
		return []Outcome{s.some()}
	case len(others) == 0:
		return []Outcome{{Passed: true, Summary: listObjects(meant), Doubt: meant[0].doubt}}
	}
	return listed(others, s.differing)
}

func (s search) none() []Outcome {
	matching := s.filter(candidate.ok)
	if len(matching) == 0 {
		return []Outcome{{Passed: true, Summary: "As required, no " + s.kinds() + " matches.", Doubt: s.doubt}}
	}
	return listed(matching, func(c candidate) Outcome {
		// As a difference, the reason gets the object's place in the manifests.
		reason := Difference{Text: "it is " + show(c.form.pattern.decoded(), c.form.shape(nil))}
		summary := c.String() + " is not allowed:"
		return Outcome{Summary: summary, Object: c.Object, Differences: []Difference{reason}, Doubt: s.doubt}
	})
}

func (s search) counted(want *node) []Outcome {
	matching := s.filter(candidate.ok)
	summary := fmt.Sprintf("The number of matching %s objects is %d", s.kinds(), len(matching))
	if len(matching) > 0 {
		summary += " (" + listObjects(matching) + ")"
	}
	if acceptsCount(want, len(matching)) {
		return []Outcome{{Passed: true, Summary: summary + ".", Doubt: s.doubt}}
	}
	outcomes := []Outcome{{Summary: summary + ", expected " + describe(want, countShape) + ".", Doubt: s.doubt}}
	if len(s.candidates) == 0 {
		return append(outcomes, s.nothing())
	}
	others := s.filter(func(c candidate) bool { return !c.ok() })
	for more := range others {
		if acceptsCount(want, len(matching)+more+1) { // their differences are the reason
			return append(outcomes, listed(others[:more+1], s.differing)...)
		}
	}
	return outcomes
}

func (s search) filter(keep func(candidate) bool) []candidate {
	return slices.DeleteFunc(slices.Clone(s.candidates), func(c candidate) bool { return !keep(c) })
}

func listed(candidates []candidate, outcomeOf func(candidate) Outcome) (outcomes []Outcome) {
	for i, c := range candidates {
		if i == maxListed {
			return append(outcomes, Outcome{Summary: "Also " + listObjects(candidates[i:]) + "."})
		}
		outcomes = append(outcomes, outcomeOf(c))
	}
	return outcomes
}

func listObjects(candidates []candidate) string {
	var names []string
	for _, c := range candidates {
		names = append(names, c.String())
	}
	return screen.Cut(strings.Join(names, ", "), maxShown)
}

func (s search) differing(c candidate) Outcome {
	forms := slices.DeleteFunc(slices.Clone(s.forms), func(e *Expectation) bool { return e.Kind != c.Kind })
	summary := c.String() + " differs" + closestOf(len(forms)) + ":"
	return Outcome{Summary: summary, Object: c.Object, Differences: c.differences, Doubt: s.doubt}
}

// nothing is the outcome without any candidate.
func (s search) nothing() Outcome {
	summary := s.absence()
	for _, e := range s.forms {
		if i := slices.IndexFunc(s.objects, e.isMistakenKind); i >= 0 {
			summary += ", but there is " + s.objects[i].String()
			break
		}
	}
	return Outcome{Summary: summary + ".", Wanted: s.forms, Doubt: s.doubt}
}

func (s search) absence() string {
	if !slices.ContainsFunc(s.forms, func(e *Expectation) bool { return e.Name() != "" }) {
		return "Your work has no " + s.kinds()
	}
	return "There is no " + s.alternatives(func(e *Expectation) string {
		return e.Kind + " " + cmp.Or(path.Join(e.Namespace(), e.Name()), "of yours")
	})
}

func (s search) kinds() string { return s.alternatives(func(e *Expectation) string { return e.Kind }) }

func (s search) alternatives(describe func(*Expectation) string) string {
	var texts []string
	for _, e := range s.forms {
		if text := describe(e); !slices.Contains(texts, text) {
			texts = append(texts, text)
		}
	}
	return strings.Join(texts, " or ")
}

// alternativeKinds are those that students use in place of each other.
var alternativeKinds = [][]string{
	{"Pod", "Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "ReplicationController", "Job", "CronJob"},
	{"ConfigMap", "Secret"}, {"Role", "ClusterRole"}, {"RoleBinding", "ClusterRoleBinding"},
}

func (e *Expectation) isMistakenKind(o *Object) bool {
	hasBoth := func(kinds []string) bool { return slices.Contains(kinds, e.Kind) && slices.Contains(kinds, o.Kind) }
	return o.isOwn && e.distanceOf(o) <= sameName && slices.ContainsFunc(alternativeKinds, hasBoth)
}
