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
	resourcehelper "k8s.io/component-helpers/resource"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/klog/v2"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/workload"
)

// A node's own word on a pod that was put on it past the scheduler (its
// spec.nodeName was set by who made it, or another scheduler sent the Binding): when the pod does not fit, it fails before it starts.
// Real kubelets check every pod; those that the scheduler placed fit here, since
// it sees the same pods as the nodes do, and looking at all pods for each new one would cost too much.

// admit says whether the pod may start; when not, the worker's evict and rejected are set.
func (k *Kubelet) admit(ctx context.Context, w *worker) (bool, error) {
	w.mu.Lock()
	pod, fresh := w.pod, w.sandbox == nil && w.volumes == nil
	admissionPending := w.admissionPending
	w.mu.Unlock()
	if !fresh || !admissionPending && pod.Status.StartTime != nil || placedByScheduler(pod) {
		return true, nil
	}
	w.mu.Lock()
	w.admissionPending = false
	w.mu.Unlock()
	node, err := k.nodeOf(ctx, pod)
	if node == nil {
		return err == nil, err // without a Node, there is nothing to compare with
	}
	others, err := k.list(ctx, reconcile.Pods, "", nil)
	if err != nil {
		return false, err
	}
	why, message := usageBefore(pod, node, reconcile.Typed[*corev1.Pod](others)).misfit(pod)
	if why == "" {
		return true, nil
	}
	k.reject(w, pod, why, message)
	return false, nil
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

func placedByScheduler(p *corev1.Pod) bool {
	return p.Spec.SchedulerName == corev1.DefaultSchedulerName &&
		findCondition(p.Status.Conditions, corev1.PodScheduled) != nil
}

// admittedUsage is what the admitted pods occupy on a node.
type admittedUsage struct {
	node      *corev1.Node
	requested map[corev1.ResourceName]int64
	ports     []workload.HostPort
}

// usageBefore sums the pods that take precedence over pod. Workers run concurrently, so each repeats the decisions
// about the undecided pods that arrived earlier. Otherwise, two pods that compete for room would both be rejected.
func usageBefore(pod *corev1.Pod, node *corev1.Node, all []*corev1.Pod) *admittedUsage {
	u := &admittedUsage{node: node, requested: map[corev1.ResourceName]int64{}}
	var earlier []*corev1.Pod
	for _, p := range all {
		switch {
		case p.UID == pod.UID || p.Spec.NodeName != node.Name || terminalPhase(p.Status.Phase):
		case p.Status.StartTime != nil || placedByScheduler(p):
			u.add(p)
		case byArrival(p, pod) < 0:
			earlier = append(earlier, p)
		}
	}
	slices.SortFunc(earlier, byArrival)
	for _, p := range earlier {
		if why, _ := u.misfit(p); why == "" {
			u.add(p)
		}
	}
	return u
}

// byArrival orders undecided pods by their last write, which is normally the one that assigned the node.
func byArrival(a, b *corev1.Pod) int {
	return cmp.Or(cmp.Compare(len(a.ResourceVersion), len(b.ResourceVersion)),
		cmp.Compare(a.ResourceVersion, b.ResourceVersion), cmp.Compare(a.UID, b.UID))
}

func (u *admittedUsage) add(p *corev1.Pod) {
	u.requested[corev1.ResourcePods]++
	for name, q := range resourcehelper.PodRequests(p, resourcehelper.PodResourcesOptions{}) {
		u.requested[name] += amount(name, q)
	}
	u.ports = append(u.ports, workload.HostPorts(p)...)
}

// misfit gives the first reason why the pod cannot run on the node, "" when it can. The order is upstream's.
func (u *admittedUsage) misfit(pod *corev1.Pod) (why, message string) {
	if why, message := u.shortage(pod); why != "" {
		return why, message
	}
	if fits, err := nodeaffinity.GetRequiredNodeAffinity(pod).Match(u.node); err != nil || !fits {
		return "NodeAffinity", "Predicate NodeAffinity failed: node(s) didn't match Pod's node affinity/selector"
	}
	for _, port := range workload.HostPorts(pod) {
		if slices.ContainsFunc(u.ports, port.Conflicts) {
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

// shortage is the part of misfit that compares resources.
func (u *admittedUsage) shortage(pod *corev1.Pod) (why, message string) {
	room := u.node.Status.Allocatable
	if count, limit := u.requested[corev1.ResourcePods], room.Pods().Value(); count >= limit && limit > 0 {
		return outOf(corev1.ResourcePods, 1, count, limit)
	}
	requests := resourcehelper.PodRequests(pod, resourcehelper.PodResourcesOptions{})
	first := []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory}
	for _, name := range append(first, slices.Sorted(maps.Keys(requests))...) {
		if _, offered := room[name]; !offered && strings.Contains(string(name), "/") {
			continue // an extended resource may belong to the whole cluster
		}
		want := amount(name, requests[name])
		if capacity := amount(name, room[name]); want > 0 && want > capacity-u.requested[name] {
			return outOf(name, want, u.requested[name], capacity)
		}
	}
	return "", ""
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
