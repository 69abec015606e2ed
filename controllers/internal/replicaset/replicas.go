package replicaset

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/kubectl/pkg/util/podutils"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/workload"
)

// Keeping a number of pods, which ReplicaSets and ReplicationControllers do alike.
// A step of one of them (replicaCount.step) claims its pods, creates or deletes some,
// and says what its status should be. The two differ in replicaCount.write only.

// replicaCount is a ReplicaSet, or a ReplicationController seen as one.
type replicaCount struct {
	set       *appsv1.ReplicaSet // shared: not to be changed
	gvk       schema.GroupVersionKind
	countGone bool // report terminating pods
	selector  labels.Selector
	// write makes the write that stores a status.
	write func(status appsv1.ReplicaSetStatus) reconcile.Write
	// related gives the pods that stand beside these (those of the other ReplicaSets of a Deployment).
	related func() []*corev1.Pod
}

// claim gives the owner's active pods, and those on their way out. Pods that are not active are left as they are.
func (rc *replicaCount) claim(s *reconcile.Step) (active, terminating []*corev1.Pod) {
	for _, p := range workload.Claim(s,
		workload.Claims[*corev1.Pod]{Resource: reconcile.Pods, Owner: rc.set, Kind: rc.gvk, Selector: rc.selector,
			Spared: func(p *corev1.Pod) bool { return !workload.PodActive(p) }}) {
		switch {
		case workload.PodActive(p):
			active = append(active, p)
		case workload.PodTerminating(p):
			terminating = append(terminating, p)
		}
	}
	return active, terminating
}

// adjust creates or deletes pods.
func (rc *replicaCount) adjust(s *reconcile.Step, pods, terminating []*corev1.Pod) {
	diff := len(pods) - int(*rc.set.Spec.Replicas)
	w := workload.PodWriter{Step: s, Refused: func(reason string, err error) []reconcile.Write {
		return []reconcile.Write{rc.write(rc.status(pods, terminating, &appsv1.ReplicaSetCondition{
			Type: appsv1.ReplicaSetReplicaFailure, Status: corev1.ConditionTrue, Reason: reason, Message: err.Error(),
			LastTransitionTime: metav1.NewTime(s.Now()),
		}, s.Now()))}
	}}
	if diff < 0 {
		ref := reconcile.ControllerRef(rc.set, rc.gvk)
		newPod := func(int) *corev1.Pod { return workload.PodFromTemplate(&rc.set.Spec.Template, rc.set, ref) }
		s.Because(tooFewPods, func() { s.Add(w.Create(min(-diff, workload.Burst), newPod)...) })
	}
	if diff > 0 {
		s.Because(tooManyPods, func() { s.Add(w.Delete(rc.choose(pods, min(diff, workload.Burst), s.Now()))...) })
	}
}

// choose picks the n pods that are missed least.
func (rc *replicaCount) choose(pods []*corev1.Pod, n int, now time.Time) []*corev1.Pod {
	if n >= len(pods) {
		return pods
	}
	crowd := map[string]int{}
	for _, p := range rc.related() {
		if workload.PodActive(p) {
			crowd[p.Spec.NodeName]++
		}
	}
	ranked := append([]*corev1.Pod(nil), pods...)
	workload.RankForDeletion(ranked, crowd, now)
	return ranked[:n]
}

// status counts. failure is the condition to set; nil removes it.
func (rc *replicaCount) status(pods, terminating []*corev1.Pod, failure *appsv1.ReplicaSetCondition, now time.Time) appsv1.ReplicaSetStatus {
	s := appsv1.ReplicaSetStatus{Replicas: int32(len(pods)), ObservedGeneration: rc.set.Generation}
	if gone := int32(len(terminating)); rc.countGone {
		s.TerminatingReplicas = &gone
	}
	full := labels.SelectorFromSet(rc.set.Spec.Template.Labels)
	for _, p := range pods {
		if full.Matches(labels.Set(p.Labels)) {
			s.FullyLabeledReplicas++
		}
		if podutils.IsPodReady(p) {
			s.ReadyReplicas++
		}
		if workload.PodAvailable(p, rc.set.Spec.MinReadySeconds, now) {
			s.AvailableReplicas++
		}
	}
	for _, c := range rc.set.Status.Conditions {
		if c.Type != appsv1.ReplicaSetReplicaFailure {
			s.Conditions = append(s.Conditions, c)
		} else if failure != nil {
			failure = &c // the first failure stays until it is over
		}
	}
	if failure != nil {
		s.Conditions = append(s.Conditions, *failure)
	}
	return s
}

// wakeForAvailability asks to be called when the next ready pod becomes available.
func (rc *replicaCount) wakeForAvailability(s *reconcile.Step, pods []*corev1.Pod, now time.Time) {
	if rc.set.Spec.MinReadySeconds == 0 {
		return
	}
	for _, p := range pods {
		if !podutils.IsPodReady(p) {
			continue
		}
		at := workload.AvailableAt(p, rc.set.Spec.MinReadySeconds)
		if at.After(now) {
			s.RequeueAt(at)
		}
	}
}

// sameReplicaStatus says that there is nothing to store.
func sameReplicaStatus(set *appsv1.ReplicaSet, s appsv1.ReplicaSetStatus) bool {
	old := set.Status
	if old.Replicas != s.Replicas || old.FullyLabeledReplicas != s.FullyLabeledReplicas || old.ReadyReplicas != s.ReadyReplicas ||
		old.AvailableReplicas != s.AvailableReplicas || old.ObservedGeneration != s.ObservedGeneration || len(old.Conditions) != len(s.Conditions) {
		return false
	}
	if (old.TerminatingReplicas == nil) != (s.TerminatingReplicas == nil) ||
		(s.TerminatingReplicas != nil && *old.TerminatingReplicas != *s.TerminatingReplicas) {
		return false
	}
	for i := range s.Conditions {
		a, b := old.Conditions[i], s.Conditions[i]
		if a.Type != b.Type || a.Status != b.Status || a.Reason != b.Reason || a.Message != b.Message {
			return false
		}
	}
	return true
}
