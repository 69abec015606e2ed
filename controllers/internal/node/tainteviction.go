package node

import (
	"fmt"
	"math"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/workload"
)

// The taint eviction controller deletes pods from nodes with a NoExecute taint:
// at once, or when the shortest tolerationSeconds has passed. Key: a
// Pod. Woken by it and by its node.

const taintReason = "DeletionByTaintManager"

// TaintEviction is taint-eviction-controller.
func TaintEviction() reconcile.Controller {
	countdowns := map[reconcile.Key]countdown{}
	return reconcile.Controller{
		Name:     "taint-eviction-controller",
		Account:  "node-controller",
		Keys:     reconcile.Watches{reconcile.Pods: taintedPodKeys, reconcile.Nodes: taintedNodeKeys},
		Triggers: []*reconcile.Trigger{untolerated},
		Step: reconcile.EachKey(func(s *reconcile.Step) {
			c := countdowns[s.Key]
			delete(countdowns, s.Key)
			reconcile.With(s, reconcile.Pods, func(s *reconcile.Step, p *corev1.Pod) {
				n := reconcile.Get[*corev1.Node](s, reconcile.Nodes, "", p.Spec.NodeName)
				if n == nil || evicted(p) {
					return
				}
				until, bounded := toleratedUntil(p, noExecute(n), s.Now())
				if !bounded {
					return
				}
				if c.pod != p.UID || until.Before(c.deadline) {
					c = countdown{pod: p.UID, deadline: until}
				}
				countdowns[s.Key] = c
				s.Because(untolerated, func() { evictAt(s, p, c.deadline) })
			})
		}),
	}
}

// countdown is a pending eviction. Its deadline is never extended, even if one taint replaces another.
// As upstream, a restart forgets it.
type countdown struct {
	pod      types.UID
	deadline time.Time
}

// evicted reports whether this controller has deleted a pod. Any other terminating pod still gets the condition,
// because a Job's pod failure policy may depend on it.
func evicted(p *corev1.Pod) bool {
	c := workload.PodCondition(p, corev1.DisruptionTarget)
	return p.DeletionTimestamp != nil && c != nil && c.Reason == taintReason
}

// evictAt deletes the pod if the time has come, and requeues it otherwise.
func evictAt(s *reconcile.Step, p *corev1.Pod, until time.Time) {
	if until.After(s.Now()) {
		s.RequeueFor(reconcile.Deadline, until)
		return
	}
	s.Add(reconcile.NewEvent(s.Key, "taint-eviction-controller",
		corev1.ObjectReference{APIVersion: "v1", Kind: "Pod", Namespace: p.Namespace, Name: p.Name, UID: p.UID},
		corev1.EventTypeNormal, "TaintManagerEviction", fmt.Sprintf("Marking for deletion Pod %s/%s", p.Namespace, p.Name)))
	s.Add(disrupt(s, s.Key, p, taintReason, "Taint manager: deleting due to NoExecute taint"),
		reconcile.Deletion(s.Key, reconcile.Pods, p))
}

// noExecute gives the taints that send pods off.
func noExecute(n *corev1.Node) []corev1.Taint {
	var out []corev1.Taint
	for _, t := range n.Spec.Taints {
		if t.Effect == corev1.TaintEffectNoExecute {
			out = append(out, t)
		}
	}
	return out
}

// taintedPodKeys wakes a pod that comes to a tainted node, leaves it or gets other tolerations.
func taintedPodKeys(v reconcile.View, c reconcile.Object) []reconcile.Key {
	p, _ := c.Current().(*corev1.Pod)
	if p == nil || p.Spec.NodeName == "" || !untolerated.Matches(c) {
		return nil
	}
	n := reconcile.Get[*corev1.Node](v, reconcile.Nodes, "", p.Spec.NodeName)
	if n == nil || len(noExecute(n)) == 0 {
		return nil
	}
	return []reconcile.Key{reconcile.NameKey(p)}
}

// taintedNodeKeys wakes the pods of a node whose taints changed.
func taintedNodeKeys(v reconcile.View, c reconcile.Object) []reconcile.Key {
	now, _ := c.Now.(*corev1.Node)
	var before []corev1.Taint
	if prev, ok := c.Prev.(*corev1.Node); ok {
		before = noExecute(prev)
	}
	if now == nil || equality.Semantic.DeepEqual(before, noExecute(now)) {
		return nil
	}
	var keys []reconcile.Key
	for _, p := range reconcile.PodsOnNode(v, now.Name) {
		keys = append(keys, reconcile.NameKey(p))
	}
	return keys
}

// toleratedUntil returns when a pod's tolerations expire, or false if they never do. Only the first toleration that
// matches a taint applies.
func toleratedUntil(p *corev1.Pod, taints []corev1.Taint, now time.Time) (until time.Time, ok bool) {
	for _, taint := range taints {
		i := slices.IndexFunc(p.Spec.Tolerations, func(t corev1.Toleration) bool {
			return t.ToleratesTaint(klog.Background(), &taint, false)
		})
		if i < 0 {
			return now, true
		}
		seconds := p.Spec.Tolerations[i].TolerationSeconds
		if seconds == nil || *seconds > int64(math.MaxInt64/time.Second) {
			continue
		}
		end := taintedSince(p, taint, now).Add(time.Duration(max(0, *seconds)) * time.Second)
		if !ok || end.Before(until) {
			until = end
			ok = true
		}
	}
	return until, ok
}

// taintedSince returns when both the pod and the taint were first on the node. kubectl taint sets no timeAdded, so
// its taints count from now.
func taintedSince(p *corev1.Pod, taint corev1.Taint, now time.Time) time.Time {
	if taint.TimeAdded == nil {
		return now
	}
	times := []time.Time{taint.TimeAdded.Time, p.CreationTimestamp.Time}
	if c := workload.PodCondition(p, corev1.PodScheduled); c != nil {
		times = append(times, c.LastTransitionTime.Time)
	}
	return slices.MaxFunc(times, time.Time.Compare)
}

// disrupt makes the write of the condition that tells why a pod is being deleted by the cluster, not by a user.
func disrupt(v reconcile.View, k reconcile.Key, p *corev1.Pod, reason, message string) reconcile.Write {
	w := reconcile.Mutation(k, reconcile.Pods, "status", p, func(now *corev1.Pod) error {
		c := corev1.PodCondition{
			Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue, Reason: reason, Message: message,
			LastTransitionTime: metav1.NewTime(v.Now()), ObservedGeneration: now.Generation,
		}
		if have := workload.PodCondition(now, corev1.DisruptionTarget); have != nil {
			*have = c
		} else {
			now.Status.Conditions = append(now.Status.Conditions, c)
		}
		return nil
	})
	w.Ignore = reconcile.Gone
	w.Patch = true
	return w
}
