package scheduler

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/workload"
)

// load is the pods of one node, and what they take of it. Its upstream counterpart is NodeInfo.
type load struct {
	pods      []*resident
	requested amounts
	counted   amounts                   // of the pods' needs.Counted
	ports     map[workload.HostPort]int // how many pods have it
	siblings  map[types.UID]int         // pods by their controlling owner

	// constraining are the pods that matter on other nodes too, as of the start of the step.
	constraining []*resident
}

// loads has the load of each node, and the unscheduled pods under the name "". A step thus takes time for each node and
// each changed pod, and not for every pod.
var loads = &reconcile.Index[*resident, *load]{
	Resource: reconcile.Pods,
	Extract: func(obj runtime.Object) (string, *resident) {
		p := obj.(*corev1.Pod)
		return p.Spec.NodeName, newResident(p, needsOf(p))
	},
	Summarize: loadOf,
}

// unscheduled returns the pods that have no node.
func unscheduled(byNode map[string]*load) []*resident {
	if l := byNode[""]; l != nil {
		return l.pods
	}
	return nil
}

func loadOf(pods []*resident) *load {
	l := &load{
		pods:     slices.DeleteFunc(pods, func(r *resident) bool { return ended(r.pod) }),
		ports:    map[workload.HostPort]int{},
		siblings: map[types.UID]int{},
	}
	for _, r := range l.pods {
		l.count(r, 1)
		if constrainsOthers(r) {
			l.constraining = append(l.constraining, r)
		}
	}
	return l
}

// constrainsOthers reports whether cluster.countConstraints has anything to count for a pod.
func constrainsOthers(r *resident) bool {
	isClaim := func(v corev1.Volume) bool { return v.PersistentVolumeClaim != nil }
	return r.affinityKey != "" || slices.ContainsFunc(r.pod.Spec.Volumes, isClaim)
}

// count adds a pod to the totals if by is 1, and subtracts it if by is -1.
func (l *load) count(r *resident, by int) {
	l.requested.add(&r.Requests, int64(by))
	l.counted.add(&r.Counted, int64(by))
	for _, port := range r.Ports {
		bump(l.ports, port, by)
	}
	if owner := metav1.GetControllerOfNoCopy(r.pod); owner != nil {
		bump(l.siblings, owner.UID, by)
	}
}

// clone returns a load that a step may change.
func (l *load) clone() *load {
	if len(l.pods) == 0 {
		return loadOf(nil)
	}
	c := *l
	c.pods = slices.Clone(l.pods)
	c.requested.More = maps.Clone(l.requested.More)
	c.counted.More = maps.Clone(l.counted.More)
	c.ports = maps.Clone(l.ports)
	c.siblings = maps.Clone(l.siblings)
	return &c
}
