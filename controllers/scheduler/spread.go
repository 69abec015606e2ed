package scheduler

import (
	"math"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
)

// Topology spread constraints: how many pods of a kind are in each domain (the
// nodes with one value of a label), and how uneven that may become.

// spreadCount is a constraint with its counts.
type spreadCount struct {
	constraint corev1.TopologySpreadConstraint
	self       int            // 1 when the pod itself is of the kind
	domains    map[string]int // value of the label -> pods of the kind
	least      int            // in the emptiest domain
}

// countSpread counts for the pod's constraints of one sort. A pod for which a node is only held makes its domain fuller, but the
// emptiest domain is as empty as it is now.
func (c *cluster) countSpread(q *question, when corev1.UnsatisfiableConstraintAction) []spreadCount {
	var out []spreadCount
	only := len(q.pod.Spec.TopologySpreadConstraints) == 1
	for _, k := range q.pod.Spec.TopologySpreadConstraints {
		if k.WhenUnsatisfiable != when {
			continue
		}
		selector := spreadSelector(q.pod, k)
		kind := c.crowd("spread "+q.pod.Namespace+" "+selectorKey(selector), func(p *corev1.Pod) bool {
			return p.Namespace == q.pod.Namespace && p.DeletionTimestamp == nil && selector.Matches(labels.Set(p.Labels))
		})
		s := spreadCount{constraint: k, domains: map[string]int{}}
		if selector.Matches(labels.Set(q.pod.Labels)) {
			s.self = 1
		}
		for _, n := range c.nodes {
			value, ok := n.node.Labels[k.TopologyKey]
			if ok && (only || hasAllKeys(q.pod, n.node, when)) && included(q, k, n) {
				s.domains[value] += kind.there[n]
			}
		}
		s.least = leastOf(s.domains, k.MinDomains)
		for n, count := range kind.held {
			if value, ok := n.node.Labels[k.TopologyKey]; ok && when == corev1.DoNotSchedule {
				s.domains[value] += count
			}
		}
		out = append(out, s)
	}
	return out
}

// hasAllKeys says that a node has the label of every constraint of the sort; others do not count.
func hasAllKeys(p *corev1.Pod, n *corev1.Node, when corev1.UnsatisfiableConstraintAction) bool {
	for _, k := range p.Spec.TopologySpreadConstraints {
		if _, ok := n.Labels[k.TopologyKey]; k.WhenUnsatisfiable == when && !ok {
			return false
		}
	}
	return true
}

// included applies nodeAffinityPolicy and nodeTaintsPolicy.
func included(q *question, k corev1.TopologySpreadConstraint, n *nodeState) bool {
	if k.NodeAffinityPolicy == nil || *k.NodeAffinityPolicy == corev1.NodeInclusionPolicyHonor {
		if ok, _ := q.affinity.Match(n.node); !ok {
			return false
		}
	}
	if k.NodeTaintsPolicy != nil && *k.NodeTaintsPolicy == corev1.NodeInclusionPolicyHonor {
		return checkTaints(nil, q, n) == nil
	}
	return true
}

// spreadSelector is the constraint's selector, with the values that matchLabelKeys take from the pod.
func spreadSelector(p *corev1.Pod, k corev1.TopologySpreadConstraint) labels.Selector {
	selector := selectorOf(k.LabelSelector)
	set := labels.Set{}
	for _, key := range k.MatchLabelKeys {
		if value, ok := p.Labels[key]; ok {
			set[key] = value
		}
	}
	if len(set) == 0 {
		return selector
	}
	more, _ := labels.SelectorFromSet(set).Requirements()
	return selector.Add(more...)
}

// leastOf is the count of the emptiest domain; with fewer than minDomains the emptiest is one that is not there yet.
func leastOf(domains map[string]int, minDomains *int32) int {
	if minDomains != nil && len(domains) < int(*minDomains) {
		return 0
	}
	least := math.MaxInt32
	for _, n := range domains {
		least = min(least, n)
	}
	if least == math.MaxInt32 {
		return 0
	}
	return least
}

func checkSpread(_ *cluster, q *question, n *nodeState) *verdict {
	for _, s := range q.spread {
		value, ok := n.node.Labels[s.constraint.TopologyKey]
		if !ok {
			return noEver("node(s) didn't match pod topology spread constraints (missing required label)")
		}
		if s.domains[value]+s.self-s.least > int(s.constraint.MaxSkew) {
			return no("node(s) didn't match pod topology spread constraints")
		}
	}
	return nil
}

// crowding sums the pods in a node's domains, for the soft constraints. A tolerated skew adds to every node's sum, and
// so weakens the differences.
func crowding(p *corev1.Pod, soft []spreadCount, fit []*nodeState) scorer {
	weights := make([]float64, len(soft))
	for i, s := range soft {
		domains := map[string]bool{}
		for _, n := range fit {
			value, ok := n.node.Labels[s.constraint.TopologyKey]
			if ok && !domains[value] && hasAllKeys(p, n.node, corev1.ScheduleAnyway) {
				domains[value] = true
			}
		}
		weights[i] = podWeight(len(domains))
	}
	return func(n *nodeState) float64 {
		sum := 0.0
		for i, s := range soft {
			value, ok := n.node.Labels[s.constraint.TopologyKey]
			if !ok {
				return math.NaN()
			}
			sum += float64(s.domains[value])*weights[i] + float64(s.constraint.MaxSkew-1)
		}
		return math.Round(sum)
	}
}

// defaultCrowding is crowding with the skews that upstream tolerates by default. It counts no pods by zone.
func defaultCrowding(nodes int, siblings scorer) scorer {
	const tolerated = (3 - 1) + (5 - 1) // from the maxSkew for nodes and for zones
	weight := podWeight(nodes)
	return func(n *nodeState) float64 { return math.Round(siblings(n)*weight + tolerated) }
}

// podWeight grows with the number of domains, so that a zone's many pods do not outweigh a node's few.
func podWeight(domains int) float64 { return math.Log(float64(domains + 2)) }
