package scheduler

import (
	"math"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
)

// Scoring: which of the nodes that fit is best. Each scorer gives a number per
// node, which is brought to 0..100 and weighted as kube-scheduler does. Ties go to
// the node with the fewest pods, then to the first by name, so that a run can be repeated.

const highest = 100

// best picks a node, and gives the scores of all. The only one that fits needs none.
func (c *cluster) best(q *question, fit []*nodeState, a *alike) (*nodeState, []float64) {
	if len(fit) == 1 {
		return fit[0], nil
	}
	total, raw := c.total[:len(fit)], c.raw[:len(fit)]
	for i, n := range fit {
		total[i] = a.opinions[n.index].room
	}
	// add brings the scores of raw to 0..100; lowIsGood turns them around.
	add := func(weight float64, lowIsGood bool, score func(n *nodeState) float64) {
		top := 0.0
		for i, n := range fit {
			raw[i] = score(n)
			top = max(top, raw[i])
		}
		for i := range raw {
			share := 0.0
			if top > 0 {
				share = raw[i] / top
			}
			if lowIsGood {
				share = 1 - share
			}
			total[i] += weight * highest * share
		}
	}
	add(3, true, func(n *nodeState) float64 { return a.opinions[n.index].taints })
	preferred := preferredAffinity(q.pod)
	siblings := func(n *nodeState) float64 { return a.opinions[n.index].siblings }
	if preferred != nil || q.peers.prefers() {
		add(2*spreadShare(fit, siblings), true, siblings)
	} else {
		add(2, true, siblings)
	}
	if preferred != nil {
		add(2, false, func(n *nodeState) float64 { return float64(preferred.Score(n.node)) })
	}
	if soft := c.countSpread(q, corev1.ScheduleAnyway); len(soft) > 0 {
		add(2, true, func(n *nodeState) float64 { return crowding(soft, n) })
	}
	if q.peers.prefers() {
		low := math.Inf(1)
		for _, n := range c.nodes {
			low = math.Min(low, q.peers.preference(n.node))
		}
		add(2, false, func(n *nodeState) float64 { return q.peers.preference(n.node) - low })
	}
	at := 0
	for i := range fit {
		if total[i] > total[at] || (total[i] == total[at] && len(fit[i].pods) < len(fit[at].pods)) {
			at = i
		}
	}
	return fit[at], total
}

// spreadShare weakens the spreading of replicas, so that it does not cancel a pod's own preference. Upstream's default
// constraints tolerate a skew, which keeps the fullest node from losing its whole score.
func spreadShare(fit []*nodeState, siblings func(*nodeState) float64) float64 {
	const tolerated = (3 - 1) + (5 - 1) // from the maxSkew for nodes and for zones
	most := 0.0
	for _, n := range fit {
		most = max(most, siblings(n))
	}
	if most == 0 { // all nodes get the full score
		return 1
	}
	weighted := most * math.Log(float64(len(fit)+2))
	return weighted / (weighted + tolerated)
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
			sum += highest * float64(capacity-used) / float64(capacity)
		}
	}
	if of == 0 {
		return 0
	}
	return math.Floor(sum / of)
}

// balanced prefers nodes where cpu and memory would be used to the same degree.
func balanced(q *question, n *nodeState) float64 {
	share := func(used, capacity int64) float64 {
		if capacity == 0 {
			return 1
		}
		return math.Min(1, float64(used)/float64(capacity))
	}
	cpu, memory := share(n.counted.CPU+q.Counted.CPU, n.allocatable.CPU), share(n.counted.Memory+q.Counted.Memory, n.allocatable.Memory)
	return math.Floor(highest * (1 - math.Abs(cpu-memory)/2))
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
