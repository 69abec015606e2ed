package diagnose

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
)

// A group is the problems that have one cause.
type group struct {
	first    problem
	members  []Symptom
	symptoms []Symptom // the headline, the members, and then what depends on them

	consequences []*group // those whose members it has taken over
}

// suspects reports whether the cause involves an object. One of a pod's inputs, or one below a prefix in Suspects,
// counts only if a write to it introduced the problem.
func (p problem) suspects(key string) bool {
	return p.origin.write != nil && p.origin.write.Key == key || strings.Contains(p.Suspects, strconv.Quote(key))
}

// dependents maps an object's key to the objects that its problems affect.
type dependents map[string][]Symptom

var workloadKinds = strings.Fields("Deployment StatefulSet DaemonSet ReplicaSet ReplicationController Job CronJob")

// headline returns the workload of a pod, and any other object as it is.
func (d dependents) headline(s Symptom) Symptom {
	for _, dependent := range d[s.Key] {
		if s.Kind == "Pod" && slices.Contains(workloadKinds, dependent.Kind) {
			return dependent
		}
	}
	return s
}

// spread lists the members of a group, and everything that depends on them. Each object appears once.
func (d dependents) spread(members []Symptom) (all []Symptom) {
	seen := map[string]bool{}
	queue := append([]Symptom{d.headline(members[0])}, members...)
	for ; len(queue) > 0; queue = queue[1:] {
		if s := queue[0]; !seen[s.Key] {
			seen[s.Key] = true
			all = append(all, s)
			queue = append(queue, d[s.Key]...)
		}
	}
	return all
}

// group returns one group per cause, with the certain and the far-reaching ones first. It also returns the objects
// that are not ready, have no known problem and are not overdue.
func (r *reader) group(ctx context.Context, found *rows) (groups []*group, waiting []Symptom, err error) {
	affected := dependents{}
	for _, e := range found.effects {
		if !r.working[[2]string{e.Key, e.Symptom.Symptom}] {
			affected[e.Source] = append(affected[e.Source], e.Symptom)
		}
	}
	groups = groupAlike(found.problems, affected)
	for _, g := range groups {
		if g.first.origin, err = r.originOf(ctx, g.first); err != nil {
			return nil, nil, err
		}
		if err := r.explainRollout(ctx, g, affected.headline(g.first.Symptom)); err != nil {
			return nil, nil, err
		}
	}
	groups = mergeByRoot(groups, affected)
	explained := map[string]bool{}
	for _, g := range groups {
		g.symptoms = affected.spread(g.members)
		for _, s := range g.symptoms {
			explained[s.Key] = true
		}
	}
	groups = mergeConsequences(groups, affected)
	overdue, waiting, err := r.unexplained(ctx, found.effects, explained)
	if err != nil {
		return nil, nil, err
	}
	for _, g := range groupAlike(overdue, affected) {
		g.symptoms = affected.spread(g.members)
		groups = append(groups, g)
	}
	slices.SortStableFunc(groups, func(a, b *group) int {
		return cmp.Or(cmp.Compare(doubt(a.first), doubt(b.first)), cmp.Compare(len(b.symptoms), len(a.symptoms)),
			cmp.Compare(a.symptoms[0].Key, b.symptoms[0].Key))
	})
	return groups, waiting, nil
}

func doubt(p problem) int {
	switch {
	case p.Certain:
		return 0
	case p.Rule != unknownRule:
		return 1
	}
	return 2
}

// groupAlike groups the pods of a workload that fail in the same way.
func groupAlike(problems []problem, affected dependents) (groups []*group) {
	byCause := map[[3]string]*group{}
	for _, p := range problems {
		cause := [3]string{affected.headline(p.Symptom).Key, p.Rule, p.Cause}
		if byCause[cause] == nil {
			byCause[cause] = &group{first: p}
			groups = append(groups, byCause[cause])
		}
		byCause[cause].members = append(byCause[cause].members, p.Symptom)
	}
	return groups
}
