package diagnose

import (
	"cmp"
	"fmt"
	"slices"
)

// root is equal for the groups that have one cause, such as one missing Secret or one write to a shared ConfigMap.
func (g *group) root(affected dependents) string {
	p := g.first
	write := p.origin.write
	headline := affected.headline(p.Symptom).Key
	switch {
	case p.facts.Missing != "":
		return fmt.Sprintln(p.Namespace, p.facts.Missing)
	case p.Rule == "component-denied":
		return p.Cause
	case p.Kind == "Node" && p.Certain:
		return fmt.Sprintln(p.Rule, p.facts.identity)
	case p.isGuess(): // an export without ReplicaSets has it for both a Deployment and its pods
		return fmt.Sprintln(p.Namespace, p.Cause)
	case write != nil && folderOf(write.Key) == "minions": // one node is only a part of each pod's cause
		return fmt.Sprintln(write.ID, p.Rule, p.Cause)
	case write != nil && write.Key != headline:
		return fmt.Sprintln(write.ID, write.paths)
	case p.Suspects == "" || p.Kind != "Pod":
		return fmt.Sprintln(p.Rule, p.Cause, p.Suspects, headline)
	}
	return fmt.Sprintln(p.Rule, p.Cause, p.Suspects)
}

// mergeByRoot merges the groups that have one cause. The most certain and then the oldest describes it.
func mergeByRoot(groups []*group, affected dependents) (merged []*group) {
	slices.SortStableFunc(groups, func(a, b *group) int { return cmp.Compare(doubt(a.first), doubt(b.first)) })
	byRoot := map[string]*group{}
	for _, g := range groups {
		root := g.root(affected)
		same := byRoot[root]
		switch {
		case same == nil:
			byRoot[root] = g
			merged = append(merged, g)
		case g.first.Certain == same.first.Certain && g.first.origin.revision() < same.first.origin.revision():
			same.first = g.first
			same.members = append(g.members, same.members...)
		default:
			same.members = append(same.members, g.members...)
		}
	}
	return merged
}

// revision returns 0 if there is no write.
func (o origin) revision() int64 {
	if o.write == nil {
		return 0
	}
	return o.write.Revision
}

// mergeConsequences moves each group that follows from another one into it.
func mergeConsequences(groups []*group, affected dependents) []*group {
	for _, g := range slices.Clone(groups) {
		i := slices.IndexFunc(groups, func(cause *group) bool { return cause != g && g.followsFrom(cause, affected) })
		if i < 0 {
			continue
		}
		cause := groups[i]
		cause.members = append(cause.members, g.members...)
		cause.symptoms = affected.spread(cause.members)
		cause.consequences = slices.Concat(cause.consequences, []*group{g}, g.consequences)
		groups = slices.DeleteFunc(groups, func(other *group) bool { return other == g })
	}
	return groups
}

func (g *group) followsFrom(cause *group, affected dependents) bool {
	own := g.first.origin
	switch g.first.Rule {
	case "unschedulable", "pod-setup":
		isUnaffected := func(pod Symptom) bool { return cause.symptomOf(pod.Key).Key == "" }
		return cause.first.Kind == "Node" && !slices.ContainsFunc(g.members, isUnaffected)
	case "crash", "probe", "liveness", "init-container":
		// A client that worked until what it needs broke, and has had no change of its own that would explain more.
		broke := cause.first.origin.revision()
		isClient := cause.disconnects(g.symptoms[0].Key, affected)
		isUnchanged := own.write == nil || broke > own.cleared && own.write.weight <= setting
		return isClient && own.cleared > 0 && broke <= own.failing && isUnchanged && own.movedTag == ""
	}
	return false
}

// disconnects reports whether a group affects a workload as a client: it blocks a connection, invalidates its token
// or an address, or breaks the Service.
func (g *group) disconnects(workload string, affected dependents) bool {
	symptom := g.symptomOf(workload)
	if slices.Contains(g.members, symptom) {
		return g.first.Rule == staleTokenRule || g.first.Rule == staleAddressRule ||
			slices.Contains([]string{networkArea, "connection_problems", "policy_problems"}, g.first.area)
	}
	return slices.ContainsFunc(g.symptoms, func(s Symptom) bool {
		return s.Kind == "Service" && slices.Contains(affected[s.Key], symptom)
	})
}

func (g *group) symptomOf(key string) Symptom {
	for _, s := range g.symptoms {
		if s.Key == key {
			return s
		}
	}
	return Symptom{}
}

// isGuess reports whether a problem rests only on the ports and addresses that imported objects declare. Real clusters
// are full of unused ones, and nothing shows that this one has ever worked or is needed. A container may also have read an
// outdated address only once.
func (p problem) isGuess() bool {
	if p.Rule == staleAddressRule {
		return true
	}
	return !p.Certain && p.origin.whyNone == beforeImport &&
		slices.Contains([]string{"target-port", "wide-selector", "service-name", "service-port", "connection"}, p.Rule)
}
