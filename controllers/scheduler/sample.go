package scheduler

// In a large cluster, kube-scheduler scores only some of the feasible nodes (percentageOfNodesToScore). By default
// that is never more than 800 of 5,000. This scheduler scores at least as many, and all for a pod with affinity.

const (
	largeCluster = 1000 // nodes
	leastSample  = 800
)

// feasibleNodes returns the nodes to score. If there are none, c.verdicts has the reason of every node.
func (c *cluster) feasibleNodes(q *question, a *alike) []*nodeState {
	first := 0
	enough := len(c.nodes)
	if c.samples && len(c.nodes) > largeCluster && q.local && q.pod.Spec.Affinity == nil {
		// The pods of one step share a sample, and so the nodes' opinions. The next step starts elsewhere.
		const prime = 7919
		first = int(c.v.Revision() * prime % int64(len(c.nodes)))
		enough = max(leastSample, c.queued)
	}
	fit := c.fit[:0]
	for i := 0; i < len(c.nodes) && len(fit) < enough; i++ {
		n := c.nodes[(first+i)%len(c.nodes)]
		if c.verdicts[n.index] = c.filter(q, n, a); c.verdicts[n.index] == nil {
			fit = append(fit, n)
		}
	}
	return fit
}
