package service

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/kubectl/pkg/util/podutils"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/workload"
)

// changesTraffic matches any change, except that of a pod whose share of the traffic stays the same. A pod leaves a
// Service when it begins to terminate, not when its containers stop.
func changesTraffic(c reconcile.Object) bool {
	serves := func(p *corev1.Pod) bool { return workload.PodActive(p) && podutils.IsPodReady(p) }
	return c.Resource != reconcile.Pods ||
		workload.PodBecame(c, serves) || workload.PodCeased(c, serves) || workload.Reassigned(c)
}

// hasNoAddress matches a change of a pod that cannot be an endpoint yet, such as the replacement of a relabeled pod.
func hasNoAddress(_ reconcile.Key, c reconcile.Object) bool {
	lacks := func(p *corev1.Pod) bool { return p == nil || len(podIPs(p)) == 0 }
	prev, now := reconcile.Versions[*corev1.Pod](c)
	return c.Resource == reconcile.Pods && (prev != nil || now != nil) && lacks(prev) && lacks(now)
}
