package kubelet

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/klog/v2"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/workload"
	"kuberow/internal/model/podspec"
)

// A node's own word on a pod that was put on it past the scheduler (its
// spec.nodeName was set by who made it, or another client sent the Binding): when the pod does not fit, it fails before it starts.
// Real kubelets check every pod; those that the scheduler placed fit here, since
// it sees the same pods as the nodes do, and looking at all pods for each new one would cost too much.

// admit reports whether the pod may start. If not, it has been rejected, or waits for the pods that it preempted.
func (k *Kubelet) admit(ctx context.Context, w *worker) (bool, error) {
	w.mu.Lock()
	pod, fresh := w.pod, w.sandbox == nil && w.volumes == nil
	admissionPending := w.admissionPending
	w.admissionPending = false
	w.mu.Unlock()
	if !fresh || !admissionPending && (pod.Status.StartTime != nil || k.placedByScheduler(pod)) {
		return true, nil
	}
	node, err := k.nodeOf(ctx, pod)
	if node == nil {
		k.awaitRoom(w, false)
		return err == nil, err // without a Node, there is nothing to compare with
	}
	usage, err := k.usageBefore(ctx, pod, node)
	if err != nil {
		return false, err
	}
	if why, message := usage.admit(pod); why != "" {
		k.reject(w, pod, why, message)
		k.terminate(ctx, w)
		return false, nil
	}
	waits := isCritical(pod) && !k.preempt(pod, usage.victims)
	k.awaitRoom(w, waits)
	return !waits, nil
}

// reject marks a pod as failed before it has started.
func (k *Kubelet) reject(w *worker, pod *corev1.Pod, why, message string) {
	k.event(pod, "", corev1.EventTypeWarning, why, message)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.evict = &reason{why, "Pod was rejected: " + message}
	w.rejected = true
}

// postponeAdmission leaves a pod pending while it is unknown whether it fits.
func (k *Kubelet) postponeAdmission(ctx context.Context, w *worker, cause error) {
	if ctx.Err() != nil {
		return
	}
	w.mu.Lock()
	pod := w.pod
	w.admissionPending = true
	w.again(k.Clock.Now().Add(retryStart))
	w.mu.Unlock()
	k.event(pod, "", corev1.EventTypeWarning, "FailedSync", "Cannot check whether the pod fits its node: "+cause.Error())
}

// noteBinding remembers who assigned a pod's node, because the pod itself does not show that.
func (k *Kubelet) noteBinding(change reconcile.Object) {
	before, _ := change.Prev.(*corev1.Pod)
	now, _ := change.Now.(*corev1.Pod)
	switch {
	case before == nil:
	case now == nil:
		k.boundByClient.Delete(before.UID)
	case before.Spec.NodeName == "" && now.Spec.NodeName != "" && change.User != user.KubeScheduler:
		k.boundByClient.Store(now.UID, true)
	}
}

func (k *Kubelet) isBoundByClient(p *corev1.Pod) bool {
	_, found := k.boundByClient.Load(p.UID)
	return found
}

func (k *Kubelet) placedByScheduler(p *corev1.Pod) bool {
	return !k.isBoundByClient(p) && p.Spec.SchedulerName == corev1.DefaultSchedulerName &&
		findCondition(p.Status.Conditions, corev1.PodScheduled) != nil
}

// admittedUsage is what the admitted pods occupy on a node.
type admittedUsage struct {
	node      *corev1.Node
	pods      []*corev1.Pod
	requested amounts       // by pods
	victims   []*corev1.Pod // preempted, and so no longer counted
}

// usageBefore sums the pods that take precedence over pod. Workers run concurrently, so each repeats the decisions
// about the undecided pods that arrived earlier. Otherwise, two pods that compete for room would both be rejected.
func (k *Kubelet) usageBefore(ctx context.Context, pod *corev1.Pod, node *corev1.Node) (*admittedUsage, error) {
	all, err := k.list(ctx, reconcile.Pods, "", nil)
	if err != nil {
		return nil, err
	}
	u := &admittedUsage{node: node, requested: amounts{}}
	var earlier []*corev1.Pod
	for _, p := range reconcile.Typed[*corev1.Pod](all) {
		switch {
		case p.UID == pod.UID || p.Spec.NodeName != node.Name || terminalPhase(p.Status.Phase):
		case k.isPreempted(p):
			u.victims = append(u.victims, p)
		case p.Status.StartTime == nil && byArrival(p, pod) > 0 && k.isBoundByClient(pod):
			// noteBinding may not have seen p yet. If the scheduler placed it, it counted pod.
		case p.Status.StartTime != nil || k.placedByScheduler(p):
			u.add(p)
		case byArrival(p, pod) < 0 && k.rejection(p) == nil:
			earlier = append(earlier, p)
		}
	}
	slices.SortFunc(earlier, byArrival)
	for _, p := range earlier {
		u.admit(p)
	}
	return u, nil
}

// byArrival orders undecided pods by their last write, which is normally the one that assigned the node.
func byArrival(a, b *corev1.Pod) int {
	return cmp.Or(cmp.Compare(len(a.ResourceVersion), len(b.ResourceVersion)),
		cmp.Compare(a.ResourceVersion, b.ResourceVersion), cmp.Compare(a.UID, b.UID))
}

// amounts has quantities in the units of amount.
type amounts map[corev1.ResourceName]int64

func podAmounts(requests corev1.ResourceList) amounts {
	out := amounts{corev1.ResourcePods: 1}
	for name, q := range requests {
		out[name] = amount(name, q)
	}
	return out
}

func wantedBy(p *corev1.Pod) amounts {
	return podAmounts(podspec.Requests(p, podspec.ResourceOptions{}))
}

// heldBy does not count a pending resize, or two deferred pods would block each other.
func heldBy(p *corev1.Pod) amounts {
	if findCondition(p.Status.Conditions, corev1.PodResizePending) != nil {
		return podAmounts(p.Status.AllocatedResources)
	}
	return wantedBy(p)
}

func (u *admittedUsage) add(p *corev1.Pod) {
	u.pods = append(u.pods, p)
	for name, held := range heldBy(p) {
		u.requested[name] += held
	}
}

// admit adds a pod, or returns the first reason why it cannot run on the node. The order is upstream's.
func (u *admittedUsage) admit(pod *corev1.Pod) (why, message string) {
	wanted := wantedBy(pod)
	lack := u.shortage(wanted)
	if len(lack) > 0 && !isCritical(pod) {
		name := lack.names()[0]
		return outOf(name, wanted[name], u.requested[name], amount(name, u.node.Status.Allocatable[name]))
	}
	if why, message := u.conflict(pod); why != "" {
		return why, message
	}
	if err := u.makeRoom(pod, lack); err != nil {
		return "UnexpectedAdmissionError",
			"Unexpected error while attempting to recover from admission failure: " + err.Error()
	}
	u.add(pod)
	return "", ""
}

// conflict returns a reason for rejection that preemption does not address.
func (u *admittedUsage) conflict(pod *corev1.Pod) (why, message string) {
	if fits, err := nodeaffinity.GetRequiredNodeAffinity(pod).Match(u.node); err != nil || !fits {
		return "NodeAffinity", "Predicate NodeAffinity failed: node(s) didn't match Pod's node affinity/selector"
	}
	for _, port := range workload.HostPorts(pod) {
		usesPort := func(p *corev1.Pod) bool { return slices.ContainsFunc(workload.HostPorts(p), port.Conflicts) }
		if slices.ContainsFunc(u.pods, usesPort) {
			return "NodePorts", "Predicate NodePorts failed: node(s) didn't have free ports for the requested pod ports"
		}
	}
	for _, taint := range u.node.Spec.Taints {
		tolerates := func(t corev1.Toleration) bool { return t.ToleratesTaint(klog.Background(), &taint, false) }
		if taint.Effect == corev1.TaintEffectNoExecute && !slices.ContainsFunc(pod.Spec.Tolerations, tolerates) {
			return "TaintToleration",
				"Predicate TaintToleration failed: node(s) had taints that the pod didn't tolerate"
		}
	}
	return "", ""
}

// shortage returns how much the node lacks of each resource that does not suffice.
func (u *admittedUsage) shortage(wanted amounts) amounts {
	lack := amounts{}
	for name, want := range wanted {
		capacity, offered := u.node.Status.Allocatable[name]
		switch free := amount(name, capacity) - u.requested[name]; {
		case name == corev1.ResourcePods && capacity.IsZero():
		case !offered && strings.Contains(string(name), "/"): // an extended resource may belong to the whole cluster
		case want > 0 && want > free:
			lack[name] = want - free
		}
	}
	return lack
}

// names returns the resources in the order in which upstream reports them.
func (a amounts) names() []corev1.ResourceName {
	rank := map[corev1.ResourceName]int{corev1.ResourcePods: -3, corev1.ResourceCPU: -2, corev1.ResourceMemory: -1}
	return slices.SortedFunc(maps.Keys(a), func(x, y corev1.ResourceName) int {
		return cmp.Or(rank[x]-rank[y], cmp.Compare(x, y))
	})
}

// outOf is the reason and message of a resource that does not suffice.
func outOf(name corev1.ResourceName, want, used, capacity int64) (why, message string) {
	return "OutOf" + string(name),
		fmt.Sprintf("Node didn't have enough resource: %s, requested: %d, used: %d, capacity: %d", name, want, used, capacity)
}

// amount is a quantity as the scheduler counts it: cpu in thousandths.
func amount(name corev1.ResourceName, q resource.Quantity) int64 {
	if name == corev1.ResourceCPU {
		return q.MilliValue()
	}
	return q.Value()
}
