package diagnose

import (
	"context"
	"slices"
)

// notes returns the rows of problem_notes, except those for an object that a finding already involves.
func (r *reader) notes(ctx context.Context, o Options, groups []*group) (notes []Finding, err error) {
	if o.onlyDependencies {
		return nil, nil
	}
	view := r.views.subquery("problem_notes")
	objects, err := r.applicable(ctx, view, selection{all: o.Key == "", keys: []string{o.Key}}, map[string][]string{})
	if err != nil {
		return nil, err
	}
	var found []problem
	err = r.queryFor(ctx, &found, `SELECT `+symptomColumns+`, rule, cause,
			command || iif(namespace = 'default', '', ' -n ' || namespace) AS command
		FROM `+view+` CROSS JOIN all_objects USING (key)`, objects)
	for _, p := range found {
		involves := func(g *group) bool { return g.first.Key == p.Key || g.first.suspects(p.Key) }
		isInScope := o.Key != "" || o.Namespace == "" || o.Namespace == p.Namespace
		if isInScope && !slices.ContainsFunc(groups, involves) {
			notes = append(notes, Finding{Symptom: p.Symptom, Rule: p.Rule, Cause: p.Cause, Command: p.Command})
		}
	}
	return notes, err
}
