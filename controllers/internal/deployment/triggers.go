package deployment

import (
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/utils/ptr"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/workload"
)

var triggers = []*reconcile.Trigger{mayGrow, mayShrink}

// mayGrow causes a scale-up: in a rolling update, the preceding scale-down made room within maxSurge.
var mayGrow = &reconcile.Trigger{Own: true, Matches: func(c reconcile.Object) bool {
	if c.Resource != reconcile.ReplicaSets {
		return specChanged(c)
	}
	prev, now := reconcile.Versions[*appsv1.ReplicaSet](c)
	return sizeOf(now) < sizeOf(prev) || workload.Reassigned(c)
}}

// mayShrink causes a scale-down: more pods are available, or another client has enlarged a ReplicaSet.
var mayShrink = &reconcile.Trigger{Matches: func(c reconcile.Object) bool {
	if c.Resource != reconcile.ReplicaSets {
		return specChanged(c)
	}
	prev, now := reconcile.Versions[*appsv1.ReplicaSet](c)
	if prev == nil || now == nil {
		return true
	}
	moreAvailable := now.Status.AvailableReplicas > prev.Status.AvailableReplicas
	return moreAvailable || reconcile.NewGeneration(c) || workload.Reassigned(c)
}}

// specChanged ignores a Deployment's annotations, which also raise its generation.
func specChanged(c reconcile.Object) bool {
	prev, now := reconcile.Versions[*appsv1.Deployment](c)
	return now != nil && (prev == nil || !equality.Semantic.DeepEqual(prev.Spec, now.Spec))
}

func sizeOf(rs *appsv1.ReplicaSet) int32 {
	if rs == nil {
		return 0
	}
	return ptr.Deref(rs.Spec.Replicas, 0)
}

// scalingTrigger returns what causes a ReplicaSet's change of size.
func (r *rollout) scalingTrigger(from, to int32) *reconcile.Trigger {
	switch {
	case to < from:
		return mayShrink
	case r.d.Spec.Strategy.Type == appsv1.RecreateDeploymentStrategyType:
		return nil // it waited for the last old pod, which is the newest change
	}
	return mayGrow
}

// significant matches any change, except a ReplicaSet's status with the same numbers of ready and available pods.
func significant(c reconcile.Object) bool {
	prev, now := reconcile.Versions[*appsv1.ReplicaSet](c)
	if prev == nil || now == nil || reconcile.NewGeneration(c) {
		return true
	}
	return prev.Status.ReadyReplicas != now.Status.ReadyReplicas ||
		prev.Status.AvailableReplicas != now.Status.AvailableReplicas
}
