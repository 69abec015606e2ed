package replicaset

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/kubectl/pkg/util/podutils"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/workload"
)

var triggers = []*reconcile.Trigger{tooFewPods, tooManyPods, moreReady, fewerReady}

// tooFewPods causes the creation of pods. A pod is replaced as soon as it is terminating.
var tooFewPods = &reconcile.Trigger{Matches: func(c reconcile.Object) bool {
	if c.Resource != reconcile.Pods {
		return reconcile.NewGeneration(c)
	}
	return workload.PodCeased(c, workload.PodActive) || workload.Reassigned(c)
}}

// tooManyPods causes the deletion of pods.
var tooManyPods = &reconcile.Trigger{Matches: func(c reconcile.Object) bool {
	if c.Resource != reconcile.Pods {
		return reconcile.NewGeneration(c)
	}
	return workload.PodBecame(c, workload.PodActive) || workload.Reassigned(c)
}}

var moreReady = &reconcile.Trigger{Matches: func(c reconcile.Object) bool {
	return workload.PodBecame(c, countsAsReady) || c.Resource == reconcile.Pods && workload.Reassigned(c)
}}

var fewerReady = &reconcile.Trigger{Own: true, Matches: func(c reconcile.Object) bool {
	return workload.PodCeased(c, countsAsReady) || c.Resource == reconcile.Pods && workload.Reassigned(c)
}}

func countsAsReady(p *corev1.Pod) bool { return workload.PodActive(p) && podutils.IsPodReady(p) }

// statusTrigger returns what causes a status update, or nil if the number of ready pods does not tell.
func statusTrigger(old, status appsv1.ReplicaSetStatus) *reconcile.Trigger {
	switch {
	case old.ObservedGeneration == 0: // it has adopted its ready pods
		return nil
	case status.ReadyReplicas > old.ReadyReplicas:
		return moreReady
	case status.ReadyReplicas < old.ReadyReplicas:
		return fewerReady
	}
	return nil
}
