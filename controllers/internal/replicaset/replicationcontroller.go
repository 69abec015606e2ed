package replicaset

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/workload"
)

// The ReplicationController controller does for these what the ReplicaSet
// controller does for those: it looks at one as if it were a ReplicaSet.
// Key: a ReplicationController. Woken by it and by its pods.

var replicationControllerKind = corev1.SchemeGroupVersion.WithKind("ReplicationController")

// ReplicationController is replicationcontroller-controller.
func ReplicationController() reconcile.Controller {
	return reconcile.Controller{
		Name:    "replicationcontroller-controller",
		For:     reconcile.ReplicationControllers,
		Account: "replication-controller",
		Keys: reconcile.Watches{
			reconcile.ReplicationControllers: reconcile.Itself,
			reconcile.Pods:                   workload.PodOwnerKeys("ReplicationController", replicationControllersFor),
		},
		Triggers: triggers,
		Step:     reconcile.Each(reconcile.ReplicationControllers, syncReplicationController),
	}
}

func syncReplicationController(s *reconcile.Step, c *corev1.ReplicationController) {
	if c.Spec.Replicas == nil || c.Spec.Template == nil {
		return
	}
	s.EventSource("replication-controller", replicationControllerKind)
	rc := &replicaCount{
		set: asReplicaSet(c), gvk: replicationControllerKind, selector: labels.SelectorFromSet(c.Spec.Selector),
		write:   func(status appsv1.ReplicaSetStatus) reconcile.Write { return s.StatusWrite(asControllerStatus(status)) },
		related: func() []*corev1.Pod { return siblingPods(s, reconcile.ReplicationControllers, c) },
	}
	rc.step(s)
}

// replicationControllersFor finds who may adopt a pod.
func replicationControllersFor(v reconcile.View, pod *corev1.Pod) []reconcile.Key {
	var keys []reconcile.Key
	for _, c := range reconcile.Typed[*corev1.ReplicationController](v.List(reconcile.ReplicationControllers,
		pod.Namespace, nil)) {
		if len(c.Spec.Selector) > 0 && labels.SelectorFromSet(c.Spec.Selector).Matches(labels.Set(pod.Labels)) {
			keys = append(keys, reconcile.NameKey(c))
		}
	}
	return keys
}

// asReplicaSet shows a ReplicationController as a ReplicaSet.
func asReplicaSet(c *corev1.ReplicationController) *appsv1.ReplicaSet {
	rs := &appsv1.ReplicaSet{
		ObjectMeta: c.ObjectMeta,
		Spec: appsv1.ReplicaSetSpec{
			Replicas: c.Spec.Replicas, MinReadySeconds: c.Spec.MinReadySeconds,
			Selector: &metav1.LabelSelector{MatchLabels: c.Spec.Selector}, Template: *c.Spec.Template,
		},
		Status: appsv1.ReplicaSetStatus{
			Replicas: c.Status.Replicas, FullyLabeledReplicas: c.Status.FullyLabeledReplicas, ReadyReplicas: c.Status.ReadyReplicas,
			AvailableReplicas: c.Status.AvailableReplicas, ObservedGeneration: c.Status.ObservedGeneration,
		},
	}
	for _, cond := range c.Status.Conditions {
		rs.Status.Conditions = append(rs.Status.Conditions, appsv1.ReplicaSetCondition{
			Type: appsv1.ReplicaSetConditionType(cond.Type), Status: cond.Status, LastTransitionTime: cond.LastTransitionTime,
			Reason: cond.Reason, Message: cond.Message,
		})
	}
	return rs
}

// asControllerStatus is the way back.
func asControllerStatus(s appsv1.ReplicaSetStatus) corev1.ReplicationControllerStatus {
	out := corev1.ReplicationControllerStatus{
		Replicas: s.Replicas, FullyLabeledReplicas: s.FullyLabeledReplicas, ReadyReplicas: s.ReadyReplicas,
		AvailableReplicas: s.AvailableReplicas, ObservedGeneration: s.ObservedGeneration,
	}
	for _, cond := range s.Conditions {
		out.Conditions = append(out.Conditions, corev1.ReplicationControllerCondition{
			Type: corev1.ReplicationControllerConditionType(cond.Type), Status: cond.Status, LastTransitionTime: cond.LastTransitionTime,
			Reason: cond.Reason, Message: cond.Message,
		})
	}
	return out
}
