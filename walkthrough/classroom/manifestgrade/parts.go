package manifestgrade

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"kuberow/walkthrough/classroom/internal/criteria"
	"kuberow/walkthrough/classroom/internal/manifests"
)

// A Part is some of a submission's files, which are graded on a cluster of their own.
type Part struct {
	Name  string   `json:"name"`
	Files []string `json:"files,omitempty"`
	Chart string   `json:"chart,omitempty"`
}

const maxParts = 20

// CheckParts rejects a part without a name of its own, or without files.
func CheckParts(parts []Part) error {
	if len(parts) > maxParts {
		return fmt.Errorf("a lab can have at most %d parts", maxParts)
	}
	for i, p := range parts {
		if p.Name == "" || slices.ContainsFunc(parts[:i], func(other Part) bool { return other.Name == p.Name }) {
			return fmt.Errorf("part %d needs a name that no other has", i+1)
		}
		patterns := slices.Clone(p.Files)
		if p.Chart != "" {
			patterns = append(patterns, p.Chart)
		}
		if len(patterns) == 0 {
			return fmt.Errorf(`part %s needs files or a chart; for all files, write files: ["*"]`, p.Name)
		}
		for _, pattern := range patterns {
			if err := manifests.CheckPattern(pattern); err != nil {
				return fmt.Errorf("part %s: %w", p.Name, err)
			}
		}
	}
	return nil
}

// A gradedPart is a part of one submission. A lab without parts has one without a name.
type gradedPart struct {
	name string
	lab  *Lab // with only the part's criteria
	set  *manifests.Set
	best *planTrial
}

// split returns the parts that have criteria, or the one to keep.
func (t *Task) split(l *Lab) (parts []*gradedPart, err error) {
	if l.Parts == nil && t.Part == "" {
		return []*gradedPart{{lab: l}}, nil
	}
	for _, p := range l.Parts {
		own := *l
		own.Parsing.Files = p.Files
		own.Parsing.Chart = p.Chart
		own.Criteria = slices.DeleteFunc(slices.Clone(l.Criteria), func(c criteria.Criterion) bool { return c.Part != p.Name })
		part := &gradedPart{name: p.Name, lab: &own}
		if t.Keep != "" && cmp.Or(t.Part, p.Name) == p.Name {
			return []*gradedPart{part}, nil
		}
		parts = append(parts, part)
	}
	if t.Part != "" {
		return nil, errors.New("the lab has no part " + t.Part)
	}
	return parts, nil
}

// findingsOf names the part in what happened on its cluster. A file counts as skipped only if no part has used it.
func findingsOf(parts []*gradedPart) (all []manifests.Finding) {
	for _, p := range parts {
		for _, f := range p.set.Findings {
			isUsed := func(other *gradedPart) bool { return other.set.Uses(f.Subject) }
			if f.Message != manifests.Unselected || !slices.ContainsFunc(parts, isUsed) {
				all = append(all, f)
			}
		}
		if p.name != "" && p.set.Empty() && p.lab.Parsing.Files != nil {
			all = append(all, manifests.NewFinding(manifests.Failing, "part "+p.name,
				fmt.Sprintf("It has no manifests. The lab looks for them in %q.", p.lab.Parsing.Files)))
		}
		if p.best == nil {
			continue
		}
		for _, f := range p.best.findings {
			if p.name != "" && (f.Type == manifests.Failing || f.Type == manifests.Conflict) {
				f.Message = "In part " + p.name + ": " + f.Message
			}
			all = append(all, f)
		}
	}
	return summarize(all)
}

// resultsOf returns the results in the order of lab.yaml, followed by those of the query.
func resultsOf(l *Lab, parts []*gradedPart) (results []Result) {
	for _, p := range parts {
		results = append(results, p.best.results...)
	}
	if len(parts) > 1 {
		places := map[string]int{}
		for i, c := range l.Criteria {
			places[c.Name] = i
		}
		slices.SortFunc(results, func(a, b Result) int { return places[a.Criterion] - places[b.Criterion] })
	}
	return results
}
