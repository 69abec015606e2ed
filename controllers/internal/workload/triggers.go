package workload

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/kubectl/pkg/util/podutils"

	"kuberow/controllers/internal/reconcile"
)

// Reassigned reports whether an update may have given an object to another owner, through its labels or references.
func Reassigned(c reconcile.Object) bool {
	if c.Prev == nil || c.Now == nil {
		return false
	}
	if PodBecame(c, func(p *corev1.Pod) bool { return p.Spec.NodeName != "" }) {
		return false // the binding only copies the node's topology labels
	}
	prev := reconcile.Meta(c.Prev)
	now := reconcile.Meta(c.Now)
	sameOwner := func(a, b metav1.OwnerReference) bool { return a.UID == b.UID }
	return !maps.Equal(prev.GetLabels(), now.GetLabels()) ||
		!slices.EqualFunc(prev.GetOwnerReferences(), now.GetOwnerReferences(), sameOwner)
}

// PodBecame reports whether a condition holds for a pod after a change, and did not before.
func PodBecame(c reconcile.Object, condition func(*corev1.Pod) bool) bool {
	prev, now := reconcile.Versions[*corev1.Pod](c)
	return now != nil && condition(now) && (prev == nil || !condition(prev))
}

// PodCeased reports whether a condition held for a pod before a change, and does not after it.
func PodCeased(c reconcile.Object, condition func(*corev1.Pod) bool) bool {
	return PodBecame(reconcile.Object{Prev: c.Now, Now: c.Prev}, condition)
}

// Milestone matches any change, except one that only takes a pod a step toward being ready, such as its scheduling.
func Milestone(c reconcile.Object) bool {
	prev, now := reconcile.Versions[*corev1.Pod](c)
	if prev == nil || now == nil {
		return true
	}
	return podutils.IsPodReady(prev) != podutils.IsPodReady(now) || PodActive(prev) != PodActive(now) || PodEnded(prev) != PodEnded(now) ||
		Reassigned(c)
}
