// Package replicaset implements the ReplicaSet and ReplicationController controllers.
package replicaset

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/workload"
)

// The ReplicaSet controller keeps as many pods as spec.replicas says.
// Key: a ReplicaSet. Woken by it and by its pods.

// New is replicaset-controller.
func New() reconcile.Controller {
	return reconcile.Controller{
		Name: "replicaset-controller",
		For:  reconcile.ReplicaSets,
		Keys: reconcile.Watches{
			reconcile.ReplicaSets: reconcile.Itself,
			reconcile.Pods:        workload.PodOwnerKeys("ReplicaSet", replicaSetsFor),
		},
		Triggers: triggers,
		Step:     reconcile.Each(reconcile.ReplicaSets, syncReplicaSet),
	}
}

func syncReplicaSet(s *reconcile.Step, rs *appsv1.ReplicaSet) {
	if rs.Spec.Replicas == nil {
		return
	}
	s.EventSource("replicaset-controller", workload.ReplicaSetKind)
	rc := &replicaCount{
		set: rs, gvk: workload.ReplicaSetKind, countGone: true, selector: reconcile.SelectorOf(rs.Spec.Selector),
		write:   func(status appsv1.ReplicaSetStatus) reconcile.Write { return s.StatusWrite(status) },
		related: func() []*corev1.Pod { return siblingPods(s, reconcile.ReplicaSets, rs) },
	}
	rc.step(s)
}

// step claims the owner's pods, creates or deletes some to match spec.replicas, and updates the status.
func (rc *replicaCount) step(s *reconcile.Step) {
	pods, terminating := rc.claim(s)
	if rc.set.DeletionTimestamp == nil {
		rc.adjust(s, pods, terminating)
	}
	now := s.Now()
	status := rc.status(pods, terminating, nil, now)
	if !sameReplicaStatus(rc.set, status) {
		s.Add(reconcile.Because(statusTrigger(rc.set.Status, status), s.Key, rc.write(status)))
	}
	s.Because(moreReady, func() { rc.wakeForAvailability(s, pods, now) })
}

// replicaSetsFor finds who may adopt a pod.
func replicaSetsFor(v reconcile.View, pod *corev1.Pod) []reconcile.Key {
	var keys []reconcile.Key
	for _, rs := range reconcile.Typed[*appsv1.ReplicaSet](v.List(reconcile.ReplicaSets, pod.Namespace, nil)) {
		s := reconcile.SelectorOf(rs.Spec.Selector)
		if !s.Empty() && s.Matches(labels.Set(pod.Labels)) {
			keys = append(keys, reconcile.NameKey(rs))
		}
	}
	return keys
}

// siblingPods returns the pods of all ReplicaSets or ReplicationControllers that have the same owner as set. As
// upstream, there are none without an owner.
func siblingPods(v reconcile.View, gr reconcile.Resource, set metav1.Object) (pods []*corev1.Pod) {
	ref := reconcile.ControllerOf(set)
	if ref == nil {
		return nil
	}
	for _, sibling := range v.Owned(gr, ref.UID) {
		pods = append(pods, reconcile.Typed[*corev1.Pod](v.Owned(reconcile.Pods, reconcile.Meta(sibling).GetUID()))...)
	}
	return pods
}
