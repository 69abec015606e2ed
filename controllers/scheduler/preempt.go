package scheduler

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api/kinds"
	"kuberow/controllers/internal/reconcile"
)

// Preemption: a pod that fits nowhere may have the place of pods of lower priority. They are deleted, and the pod waits for
// them to go: status.nominatedNodeName says where, and nominated.go holds the room.

// most is how many nodes with victims are compared, unless all of them would violate a disruption budget.
const most = 100

// plan is a node that takes a pod when its victims are gone, the most important victim first.
type plan struct {
	node       *nodeState
	victims    []*corev1.Pod
	violations int // of disruption budgets
}

// preempt finds the node where a pod's arrival costs least. The decision's text is what the pod is told of it.
func (c *cluster) preempt(q *question, verdicts []*verdict, a *alike) decision {
	p, nominated := q.pod, c.nominee[q.pod.UID]
	if p.Spec.PreemptionPolicy != nil && *p.Spec.PreemptionPolicy == corev1.PreemptNever {
		return decision{why: "not eligible due to preemptionPolicy=Never.", nominated: nominated}
	}
	if n := c.named(nominated); n != nil && !verdicts[n.index].lasting && slices.ContainsFunc(n.pods, func(r *resident) bool {
		return priority(r.pod) < priority(p) && makesRoom(r.pod)
	}) {
		return decision{why: "not eligible due to a terminating pod on the nominated node.", nominated: nominated}
	}
	var best *plan
	counts, found := map[string]int{}, 0
	for i, n := range c.nodes {
		if verdicts[i].lasting {
			counts["Preemption is not helpful for scheduling"]++
			continue
		}
		if found >= most && best.violations == 0 {
			break
		}
		plan, reasons := c.victims(q, n, &a.opinions[i])
		for _, why := range reasons {
			counts[why]++
		}
		if plan == nil {
			continue
		}
		found++
		if best == nil || plan.costs(best) < 0 {
			best = plan
		}
	}
	if best == nil {
		return decision{why: available(len(c.nodes), counts)}
	}
	return decision{evictions: best, nominated: best.node.node.Name,
		why: fmt.Sprintf("found a potential placement for pod on node %s, preempting %d victims", best.node.node.Name, len(best.victims))}
}

// makesRoom says that a pod goes because it was preempted.
func makesRoom(p *corev1.Pod) bool {
	return p.DeletionTimestamp != nil && slices.ContainsFunc(p.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.DisruptionTarget && c.Status == corev1.ConditionTrue && c.Reason == corev1.PodReasonPreemptionByScheduler
	})
}

// victims takes all pods of lower priority off a node, then lets stay whom it can: first those whose budget would be
// violated, and the more important before others. The reasons say why the pod does not fit even then.
func (c *cluster) victims(q *question, n *nodeState, o *opinion) (*plan, []string) {
	if o.emptied == n.version && q.local {
		return nil, o.hopeless
	}
	was := n.version
	hopeless := func(reasons []string) (*plan, []string) {
		if q.local {
			o.hopeless, o.emptied = reasons, was
		}
		return nil, reasons
	}
	var lower []*resident
	for _, r := range n.pods {
		if priority(r.pod) < priority(q.pod) && r.pod.Spec.NodeName != "" {
			lower = append(lower, r)
		}
	}
	if len(lower) == 0 {
		return hopeless([]string{"No preemption victims found for incoming pod"})
	}
	defer func() { n.version = was }() // all that was taken off is on again
	for _, r := range lower {
		c.remove(n, r)
	}
	if no := c.fits(q, n); no != nil {
		for _, r := range lower {
			c.add(n, r)
		}
		return hopeless(no.reasons)
	}
	slices.SortStableFunc(lower, func(a, b *resident) int {
		return cmp.Or(cmp.Compare(priority(b.pod), priority(a.pod)), startOf(a.pod).Compare(startOf(b.pod).Time))
	})
	violating := c.violating(lower)
	out, gone := &plan{node: n}, map[*resident]bool{}
	for _, protected := range []bool{true, false} {
		for _, r := range lower {
			if violating[r] != protected {
				continue
			}
			c.add(n, r)
			if c.fits(q, n) != nil {
				c.remove(n, r)
				gone[r] = true
				if protected {
					out.violations++
				}
			}
		}
	}
	for _, r := range lower {
		if gone[r] {
			out.victims = append(out.victims, r.pod)
			c.add(n, r)
		}
	}
	return out, nil
}

// fits asks a node about a pod while others are tried away from it.
func (c *cluster) fits(q *question, n *nodeState) *verdict {
	c.lookAround(q)
	if no := run(nodeChecks, c, q, n); no != nil {
		return no
	}
	return run(clusterChecks, c, q, n)
}

// violating are the pods that no budget allows to go, when they are asked in this order.
func (c *cluster) violating(pods []*resident) map[*resident]bool {
	out, allowed := map[*resident]bool{}, map[*policyv1.PodDisruptionBudget]int32{}
	budgets := list[*policyv1.PodDisruptionBudget](c.v, reconcile.PodDisruptionBudgets)
	for _, b := range budgets {
		allowed[b] = b.Status.DisruptionsAllowed
	}
	for _, r := range pods {
		p := r.pod
		for _, b := range budgets {
			selector := selectorOf(b.Spec.Selector)
			if _, disrupted := b.Status.DisruptedPods[p.Name]; disrupted || b.Namespace != p.Namespace || !selector.Matches(labels.Set(p.Labels)) {
				continue
			}
			allowed[b]--
			out[r] = out[r] || allowed[b] < 0
		}
	}
	return out
}

// costs compares two plans: budgets violated, the most important victim, the sum of priorities, the number, who ran longest.
func (p *plan) costs(o *plan) int {
	sum := func(p *plan) (n int64) {
		for _, v := range p.victims {
			n += int64(priority(v)) + 1<<31
		}
		return n
	}
	eldest := func(p *plan) metav1.Time {
		at := startOf(p.victims[0])
		for _, v := range p.victims {
			if s := startOf(v); priority(v) == priority(p.victims[0]) && s.Before(&at) {
				at = s
			}
		}
		return at
	}
	return cmp.Or(cmp.Compare(p.violations, o.violations), cmp.Compare(priority(p.victims[0]), priority(o.victims[0])),
		cmp.Compare(sum(p), sum(o)), cmp.Compare(len(p.victims), len(o.victims)), eldest(o).Compare(eldest(p).Time))
}

// startOf is when a pod began to run; one that has not is the youngest.
func startOf(p *corev1.Pod) metav1.Time {
	if p.Status.StartTime != nil {
		return *p.Status.StartTime
	}
	return metav1.Time{Time: p.CreationTimestamp.AddDate(1000, 0, 0)}
}

// evictAll makes the writes that send a plan's victims off, but for those that are going already, and frees the nominated pods
// that the preempting one takes the node from.
func (c *cluster) evictAll(p *corev1.Pod, e *plan) []reconcile.Write {
	var writes []reconcile.Write
	for _, victim := range e.victims {
		if victim.DeletionTimestamp == nil && !c.evicted[victim.UID] {
			c.evicted[victim.UID] = true
			writes = append(writes, evict(c.v, p, victim, e.node.node.Name)...)
		}
	}
	if len(writes) == 0 { // upstream leaves the other nominations alone if all victims are already terminating
		return nil
	}
	return append(writes, c.displace(p, e.node.node.Name)...)
}

// evict makes the writes that send a victim off.
func evict(v reconcile.View, p, victim *corev1.Pod, node string) []reconcile.Write {
	k, at := keyOf(p), metav1.NewTime(v.Now())
	target := kinds.Write{Resource: reconcile.Pods, Namespace: victim.Namespace, Name: victim.Name}
	note := reconcile.Write{Verb: reconcile.Mutate, Key: k, Ignore: apierrors.IsNotFound, Write: target}
	note.Subresource = "status"
	note.Mutate = func(obj runtime.Object) error {
		now, ok := obj.(*corev1.Pod)
		if !ok || now.UID != victim.UID {
			return nil // another of the same name
		}
		c := corev1.PodCondition{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue, Reason: corev1.PodReasonPreemptionByScheduler,
			Message: Name + ": preempting to accommodate a higher priority pod", LastTransitionTime: at, ObservedGeneration: victim.Generation}
		same := func(o corev1.PodCondition) bool { return o.Type == c.Type }
		now.Status.Conditions = append(slices.DeleteFunc(slices.Clone(now.Status.Conditions), same), c)
		return nil
	}
	gone := reconcile.Write{Verb: reconcile.Delete, Key: k, Write: target,
		Ignore: func(err error) bool { return apierrors.IsNotFound(err) || apierrors.IsConflict(err) }}
	gone.UID = victim.UID
	gone.Done = func(runtime.Object) []reconcile.Write {
		w := event(k, victim, corev1.EventTypeNormal, "Preempted", "Preempting", fmt.Sprintf("Preempted by pod %s on node %s", p.UID, node))
		return []reconcile.Write{w}
	}
	return []reconcile.Write{note, gone}
}
