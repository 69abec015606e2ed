package scheduler

import (
	corev1 "k8s.io/api/core/v1"
)

// Affinity between pods: which pods a pod must, may not, or would like to be near.
// "Near" is a domain: the nodes with the same value of a label.

// domain names the nodes with one value of a label.
type domain struct{ key, value string }

// peerRules are a pod's terms, with the domains where their pods are.
type peerRules struct {
	affinity  []peerTerm
	anti      []peerTerm
	near      map[domain]bool // domains that have pods meeting all affinity terms
	bootstrap bool            // no pod anywhere does, but this one would itself
	clash     map[domain]bool // domains with a pod that an anti-affinity term names
	refused   map[domain]bool // domains where a pod does not want this one
	refusing  map[string]bool // the keys of refused
	wishes    map[domain]float64
	wished    map[string]bool // the keys of wishes
}

// peerRules works out a pod's rules, nil when neither it nor anybody about it has any. A pod for which a node is only held may
// keep others away, but it is no company.
func (c *cluster) peerRules(p *corev1.Pod) *peerRules {
	if p.Spec.Affinity == nil && len(c.residentTerms) == 0 {
		return nil
	}
	r := &peerRules{near: map[domain]bool{}, clash: map[domain]bool{}, refused: map[domain]bool{}, refusing: map[string]bool{},
		wishes: map[domain]float64{}, wished: map[string]bool{}}
	var wishes []peerTerm
	r.affinity, r.anti, wishes = c.termsOf(p)
	for _, terms := range c.residentTerms {
		for _, t := range terms {
			switch {
			case len(t.from) == 0 || !t.meets(p):
			case t.weight != 0:
				r.prefer(t.peerTerm, t.from)
			default:
				mark(r.refused, t.from, t.topology)
				r.refusing[t.topology] = true
			}
		}
	}
	if len(r.affinity)+len(r.anti)+len(wishes)+len(r.wishes)+len(r.refused) == 0 {
		return nil
	}
	if len(r.affinity) > 0 {
		near := c.crowdOf(r.affinity...)
		for _, t := range r.affinity {
			mark(r.near, near.there, t.topology)
		}
		r.bootstrap = len(r.near) == 0 && meetsAll(r.affinity, p)
	}
	for _, t := range r.anti {
		crowd := c.crowdOf(t)
		mark(r.clash, crowd.there, t.topology)
		mark(r.clash, crowd.held, t.topology)
	}
	for _, t := range wishes {
		r.prefer(t, c.crowdOf(t).there)
	}
	return r
}

// prefer adds a term's weight to a domain once for each of the pods in it.
func (r *peerRules) prefer(t peerTerm, pods map[*nodeState]int) {
	r.wished[t.topology] = true
	for n, count := range pods {
		if value, ok := n.node.Labels[t.topology]; ok {
			r.wishes[domain{t.topology, value}] += t.weight * float64(count)
		}
	}
}

// mark notes the domains of nodes.
func mark(domains map[domain]bool, nodes map[*nodeState]int, topology string) {
	for n := range nodes {
		if value, ok := n.node.Labels[topology]; ok {
			domains[domain{topology, value}] = true
		}
	}
}

func checkPeers(_ *cluster, q *question, n *nodeState) *verdict {
	r := q.peers
	if r == nil {
		return nil
	}
	near := true
	for _, t := range r.affinity {
		value, ok := n.node.Labels[t.topology]
		if !ok {
			return noEver("node(s) didn't match pod affinity rules")
		}
		near = near && r.near[domain{t.topology, value}]
	}
	if !near && !r.bootstrap {
		return noEver("node(s) didn't match pod affinity rules")
	}
	for _, t := range r.anti {
		if value, ok := n.node.Labels[t.topology]; ok && r.clash[domain{t.topology, value}] {
			return no("node(s) didn't match pod anti-affinity rules")
		}
	}
	for key := range r.refusing {
		if value, ok := n.node.Labels[key]; ok && r.refused[domain{key, value}] {
			return no("node(s) didn't satisfy existing pods anti-affinity rules")
		}
	}
	return nil
}

// prefers reports whether a preference of the pod, or about it, applies to any domain.
func (r *peerRules) prefers() bool { return r != nil && len(r.wishes) > 0 }

// preference sums the wishes about a node's domains.
func (r *peerRules) preference(n *corev1.Node) float64 {
	sum := 0.0
	for key := range r.wished {
		if value, ok := n.Labels[key]; ok {
			sum += r.wishes[domain{key, value}]
		}
	}
	return sum
}
