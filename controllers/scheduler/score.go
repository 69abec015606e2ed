package scheduler

import (
	"math"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
)

// Scoring chooses among the nodes that fit. Each score runs from 0 to 100, and has the weight and the rounding of a
// plugin in kube-scheduler's default profile. Only the spreading of an owner's pods differs. Ties go to the node with
// the fewest pods, then to the first by name, so that a run can be repeated.

const highest = 100

// best picks a node, and gives the scores of all. The only one that fits needs none.
func (c *cluster) best(q *question, fit []*nodeState, a *alike) (*nodeState, []float64) {
	if len(fit) == 1 {
		return fit[0], nil
	}
	s := scores{nodes: fit, total: c.total[:len(fit)], raw: c.raw[:len(fit)]}
	for i, n := range fit {
		s.total[i] = a.opinions[n.index].room
	}
	s.add(3, fewerIsBetter, func(n *nodeState) float64 { return a.opinions[n.index].taints })
	preferred := preferredAffinity(q.pod)
	if preferred != nil {
		s.add(2, moreIsBetter, func(n *nodeState) float64 { return float64(preferred.Score(n.node)) })
	}
	if q.peers.prefers() {
		s.add(2, withinRange, func(n *nodeState) float64 { return q.peers.preference(n.node) })
	}
	siblings := func(n *nodeState) float64 { return a.opinions[n.index].siblings }
	switch {
	case len(q.pod.Spec.TopologySpreadConstraints) > 0:
		if soft := c.countSpread(q, corev1.ScheduleAnyway); len(soft) > 0 {
			s.add(2, lessCrowded, crowding(q.pod, soft, fit))
		}
	case preferred != nil || q.peers.prefers(): // strict spreading would cancel the preference
		s.add(2, lessCrowded, defaultCrowding(len(fit), siblings))
	default:
		s.add(2, strictlyFewer, siblings)
	}
	if len(q.late) > 0 {
		s.add(1, unchanged, func(n *nodeState) float64 { return n.storageScore })
	}
	if c.listsImages {
		s.add(1, unchanged, c.imageLocality(q.pod))
	}
	at := 0
	for i, total := range s.total {
		if total > s.total[at] || (total == s.total[at] && len(fit[i].pods) < len(fit[at].pods)) {
			at = i
		}
	}
	return fit[at], s.total
}

// leastAllocated prefers nodes with much left.
func leastAllocated(q *question, n *nodeState) float64 {
	sum, of := 0.0, 0.0
	for _, r := range [][2]int64{
		{n.counted.CPU + q.Counted.CPU, n.allocatable.CPU}, {n.counted.Memory + q.Counted.Memory, n.allocatable.Memory},
	} {
		used, capacity := r[0], r[1]
		if capacity == 0 {
			continue
		}
		of++
		if used <= capacity {
			sum += math.Floor(highest * float64(capacity-used) / float64(capacity))
		}
	}
	if of == 0 {
		return 0
	}
	return math.Floor(sum / of)
}

// balanced prefers nodes whose use of CPU and memory the pod evens out. A node whose balance stays the same gets 75.
func balanced(q *question, n *nodeState) float64 {
	const neutral = 75
	switch {
	case q.Requests.CPU == 0 && q.Requests.Memory == 0:
		return 0
	case n.allocatable.CPU == 0 || n.allocatable.Memory == 0:
		return neutral
	}
	balance := func(cpu, memory int64) float64 {
		gap := min(1, float64(cpu)/float64(n.allocatable.CPU)) - min(1, float64(memory)/float64(n.allocatable.Memory))
		return math.Floor(highest * (1 - math.Abs(gap)/2))
	}
	before := balance(n.requested.CPU, n.requested.Memory)
	after := balance(n.requested.CPU+q.Requests.CPU, n.requested.Memory+q.Requests.Memory)
	return neutral + math.Floor((after-before)/2)
}

// preferredTaints counts the taints of effect PreferNoSchedule that the pod does not bear.
func preferredTaints(q *question, n *nodeState) float64 {
	count := 0.0
	for i := range n.node.Spec.Taints {
		t := &n.node.Spec.Taints[i]
		if t.Effect == corev1.TaintEffectPreferNoSchedule && !tolerates(q.pod, t) {
			count++
		}
	}
	return count
}

// sameOwner counts the pods of the same controlling owner on a node, so that replicas spread.
func sameOwner(q *question, n *nodeState) float64 {
	if ref := metav1.GetControllerOfNoCopy(q.pod); ref != nil {
		return float64(n.siblings[ref.UID])
	}
	return 0
}

// preferredAffinity reads the preferred node affinity terms, whose weights a node sums that meets them.
func preferredAffinity(p *corev1.Pod) *nodeaffinity.PreferredSchedulingTerms {
	a := p.Spec.Affinity
	if a == nil || a.NodeAffinity == nil || len(a.NodeAffinity.PreferredDuringSchedulingIgnoredDuringExecution) == 0 {
		return nil
	}
	terms, err := nodeaffinity.NewPreferredSchedulingTerms(a.NodeAffinity.PreferredDuringSchedulingIgnoredDuringExecution)
	if err != nil {
		return nil
	}
	return terms
}
