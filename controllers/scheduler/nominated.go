package scheduler

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/controllers/internal/reconcile"
)

// Pods that were promised a node and are not on it yet: they wait until those leave that were preempted for them, or until
// their claims have volumes there (status.nominatedNodeName).
//
// The room of the first sort is held against all pods of the same or lower priority, or whoever comes first takes it and the
// preemption begins again. More important pods do not see it. Since the queue runs from the most to the least important pod, a
// nominated pod is simply put on its node when its priority's turn comes. The second sort has been decided and
// counts like a pod that is there.

// nominations are those that are known in a Step.
type nominations struct {
	nominee   map[types.UID]string // the node that a pod was promised
	later     []*corev1.Pod        // whose priority's turn has not come, the most important first
	at        map[types.UID]*resident
	displaced []*corev1.Pod // who lost that promise in this Step
}

// nominate takes up what earlier Steps promised.
func (c *cluster) nominate(unscheduled []*resident) {
	c.nominations = nominations{nominee: map[types.UID]string{}, at: map[types.UID]*resident{}}
	for _, r := range unscheduled {
		p := r.pod
		if p.Status.NominatedNodeName == "" || !waits(p) || c.named(p.Status.NominatedNodeName) == nil {
			continue
		}
		c.nominee[p.UID] = p.Status.NominatedNodeName
		if c.volumesAsked(p) {
			c.promise(p, false)
		} else {
			c.later = append(c.later, p)
		}
	}
	slices.SortStableFunc(c.later, func(a, b *corev1.Pod) int { return int(int64(priority(b)) - int64(priority(a))) })
}

// promise puts a nominated pod on its node.
func (c *cluster) promise(p *corev1.Pod, held bool) {
	r := newResident(p, needsOf(p))
	r.held = held
	c.at[p.UID] = r
	c.add(c.named(c.nominee[p.UID]), r)
}

// turnOf makes the cluster what it is for a pod that is to be placed: everybody has a place who is nominated and at least as
// important, but the pod itself.
func (c *cluster) turnOf(p *corev1.Pod) {
	for len(c.later) > 0 && priority(c.later[0]) >= priority(p) {
		if next := c.later[0]; c.nominee[next.UID] != "" {
			c.promise(next, true)
		}
		c.later = c.later[1:]
	}
	if r := c.at[p.UID]; r != nil {
		c.remove(c.named(c.nominee[p.UID]), r)
		delete(c.at, p.UID)
	}
}

// displace takes a node from the nominated pods that are less important than the one that preempts there. They look for another.
func (c *cluster) displace(p *corev1.Pod, node string) []reconcile.Write {
	var writes []reconcile.Write
	for _, o := range c.later {
		if priority(o) >= priority(p) || c.nominee[o.UID] != node {
			continue
		}
		delete(c.nominee, o.UID)
		c.displaced = append(c.displaced, o)
		writes = append(writes, changeOf(o, reconcile.Pods, o, "status", func(now runtime.Object) {
			now.(*corev1.Pod).Status.NominatedNodeName = ""
		}))
	}
	return writes
}
