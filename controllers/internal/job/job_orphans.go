package job

import (
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/workload"
)

// What wakes the Job controller; and pods that lost their Job before it counted them.

// jobKeys gives the Job, and when it is gone the pods that it still held.
func jobKeys(v reconcile.View, c reconcile.Object) []reconcile.Key {
	if c.Now != nil {
		return []reconcile.Key{reconcile.NameKey(c.Now)}
	}
	var keys []reconcile.Key
	for _, p := range v.Owned(reconcile.Pods, reconcile.Meta(c.Prev).GetUID()) {
		keys = append(keys, orphanKey(p))
	}
	return keys
}

// jobPodKeys gives the Job of a pod, or those that may adopt it; and the pod itself when it may have lost its Job.
func jobPodKeys(v reconcile.View, c reconcile.Object) []reconcile.Key {
	keys := workload.PodOwnerKeys(jobKind.Kind, jobsFor)(v, c)
	if p, _ := c.Now.(*corev1.Pod); p != nil && tracked(p) &&
		(p.DeletionTimestamp != nil || reconcile.ControllerOf(p) == nil) {
		keys = append(keys, orphanKey(p))
	}
	return keys
}

// orphanKey is the key of a pod that may have lost its Job.
func orphanKey(p runtime.Object) reconcile.Key {
	k := reconcile.NameKey(p)
	k.Resource = reconcile.Pods
	return k
}

// jobsFor finds who may adopt a pod.
func jobsFor(v reconcile.View, p *corev1.Pod) []reconcile.Key {
	var keys []reconcile.Key
	for _, j := range reconcile.Typed[*batchv1.Job](v.List(reconcile.Jobs, p.Namespace, nil)) {
		if j.DeletionTimestamp != nil || finalCondition(j) != "" {
			continue
		}
		if s := reconcile.SelectorOf(j.Spec.Selector); !s.Empty() && s.Matches(labels.Set(p.Labels)) {
			keys = append(keys, reconcile.NameKey(j))
		}
	}
	return keys
}

// releaseOrphan takes the finalizer from a pod that no Job will count: nobody could delete it else.
func releaseOrphan(s *reconcile.Step, p *corev1.Pod) {
	if !tracked(p) {
		return
	}
	counted := false
	if ref := reconcile.ControllerOf(p); ref == nil {
		counted = p.DeletionTimestamp == nil && len(jobsFor(s, p)) > 0 // one of them adopts it
	} else if ref.Kind != jobKind.Kind {
		counted = true // by whoever put the finalizer there
	} else if j := reconcile.Get[*batchv1.Job](s, reconcile.Jobs, s.Key.Namespace, ref.Name); j != nil && j.UID == ref.UID {
		counted = finalCondition(j) == "" || managedElsewhere(j)
	}
	if !counted {
		s.Add(reconcile.WithoutFinalizer(s.Key, reconcile.Pods, p, jobFinalizer))
	}
}
