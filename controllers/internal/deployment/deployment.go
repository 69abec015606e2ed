// Package deployment implements the Deployment controller.
package deployment

import (
	"fmt"
	"sort"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/workload"
)

// The Deployment controller moves pods from old ReplicaSets to the one that has
// the Deployment's template. Key: a Deployment. Woken by it, by its ReplicaSets and, for
// strategy Recreate, by the end of its pods.
//
// A step works on copies (rollout): it changes them as if its writes had been
// made, so that one step can scale up, scale down and report at once. The
// status is written once, at the end. What a rollout has not reached yet the next
// step does: every write here wakes the key again.

// New is deployment-controller.
func New() reconcile.Controller {
	return reconcile.Controller{
		Name: "deployment-controller",
		For:  reconcile.Deployments,
		Keys: reconcile.Watches{
			reconcile.Deployments: reconcile.Itself,
			reconcile.ReplicaSets: replicaSetOwnerKeys,
			reconcile.Pods:        endedPodKeys,
		},
		Triggers:    triggers,
		Significant: significant,
		Step:        reconcile.Each(reconcile.Deployments, syncDeployment),
	}
}

// syncDeployment claims the Deployment's ReplicaSets, then scales them or advances the rollout.
func syncDeployment(s *reconcile.Step, d *appsv1.Deployment) {
	if d.Spec.Replicas == nil {
		return
	}
	r := &rollout{Step: s, stored: d, d: d.DeepCopy(), now: metav1.NewTime(s.Now())}
	r.EventSource("deployment-controller", workload.DeploymentKind)
	if equality.Semantic.DeepEqual(r.d.Spec.Selector, &metav1.LabelSelector{}) {
		r.Record(corev1.EventTypeWarning, "SelectingAll", "This deployment is selecting all pods. A non-empty selector is required.")
		r.d.Status.ObservedGeneration = r.d.Generation
		r.storeStatus()
		return
	}
	r.claim()
	if r.d.DeletionTimestamp != nil {
		r.syncRevision(mayNotCreate)
		r.d.Status = r.count()
		r.storeStatus()
		return
	}
	r.notePause()
	switch {
	case r.d.Spec.Paused:
		r.rescale()
	case rollbackTarget(r.d) != nil:
		r.rollback()
	case r.scaled():
		r.rescale()
	case r.d.Spec.Strategy.Type == appsv1.RecreateDeploymentStrategyType:
		r.recreate()
	default:
		r.roll()
	}
}

// replicaSetOwnerKeys finds a ReplicaSet's Deployment, or those that may adopt it.
func replicaSetOwnerKeys(v reconcile.View, c reconcile.Object) []reconcile.Key {
	keys := reconcile.OwnerKeys(c, "Deployment")
	if !reconcile.Strayed(c) || len(reconcile.Meta(c.Now).GetLabels()) == 0 {
		return keys
	}
	set := labels.Set(reconcile.Meta(c.Now).GetLabels())
	for _, d := range reconcile.Typed[*appsv1.Deployment](v.List(reconcile.Deployments,
		reconcile.Meta(c.Now).GetNamespace(), nil)) {
		s := reconcile.SelectorOf(d.Spec.Selector)
		if !s.Empty() && s.Matches(set) {
			keys = append(keys, reconcile.NameKey(d))
		}
	}
	return keys
}

// endedPodKeys finds the Deployment that waits for old pods to be gone.
func endedPodKeys(v reconcile.View, c reconcile.Object) []reconcile.Key {
	if c.Now != nil {
		return nil
	}
	var keys []reconcile.Key
	for _, k := range reconcile.OwnerKeys(c, "ReplicaSet") {
		rs := reconcile.Get[*appsv1.ReplicaSet](v, reconcile.ReplicaSets, k.Namespace, k.Name)
		if rs == nil {
			continue
		}
		if ref := reconcile.ControllerOf(rs); ref != nil && ref.Kind == "Deployment" {
			d := reconcile.Get[*appsv1.Deployment](v, reconcile.Deployments, k.Namespace, ref.Name)
			if d != nil && d.Spec.Strategy.Type == appsv1.RecreateDeploymentStrategyType {
				keys = append(keys, reconcile.NameKey(d))
			}
		}
	}
	return keys
}

// rollout is one step of one Deployment.
type rollout struct {
	*reconcile.Step
	now    metav1.Time
	stored *appsv1.Deployment   // as it is
	d      *appsv1.Deployment   // as it will be
	sets   []*appsv1.ReplicaSet // its ReplicaSets as they will be, oldest first
	latest *appsv1.ReplicaSet   // the one with the Deployment's template, nil when there is none
}

// claim reads the Deployment's ReplicaSets.
func (r *rollout) claim() {
	mine := workload.Claims[*appsv1.ReplicaSet]{Resource: reconcile.ReplicaSets, Owner: r.d,
		Kind: workload.DeploymentKind, Selector: reconcile.SelectorOf(r.d.Spec.Selector)}
	for _, rs := range workload.Claim(r.Step, mine) {
		r.sets = append(r.sets, rs.DeepCopy())
	}
	sort.SliceStable(r.sets, func(i, j int) bool { return olderSet(r.sets[i], r.sets[j]) })
}

// olderSet orders ReplicaSets by age, then by name.
func olderSet(a, b *appsv1.ReplicaSet) bool {
	if a.CreationTimestamp.Equal(&b.CreationTimestamp) {
		return a.Name < b.Name
	}
	return a.CreationTimestamp.Before(&b.CreationTimestamp)
}

// old gives the ReplicaSets with another template, oldest first.
func (r *rollout) old() []*appsv1.ReplicaSet {
	var old []*appsv1.ReplicaSet
	for _, rs := range r.sets {
		if rs != r.latest {
			old = append(old, rs)
		}
	}
	return old
}

// active keeps the ReplicaSets that want pods.
func active(sets []*appsv1.ReplicaSet) []*appsv1.ReplicaSet {
	var out []*appsv1.ReplicaSet
	for _, rs := range sets {
		if rs != nil && *rs.Spec.Replicas > 0 {
			out = append(out, rs)
		}
	}
	return out
}

// scaleSet makes the write that gives a ReplicaSet another size, and says
// whether the size changed. With force it also keeps the annotations right that tell a later scaling
// what the Deployment's size was.
func (r *rollout) scaleSet(rs *appsv1.ReplicaSet, size int32, force bool) bool {
	from := *rs.Spec.Replicas
	desired, most := *r.d.Spec.Replicas, *r.d.Spec.Replicas+maxSurge(r.d)
	if from == size && (!force || !setReplicasAnnotations(rs.DeepCopy(), desired, most)) {
		return false
	}
	w := reconcile.Mutation(r.Key, reconcile.ReplicaSets, "", rs.DeepCopy(), func(now *appsv1.ReplicaSet) error {
		if now.Spec.Replicas != nil && *now.Spec.Replicas != from {
			return reconcile.Conflict(reconcile.ReplicaSets, now.Name, "another client scaled the ReplicaSet")
		}
		now.Spec.Replicas = &size
		setReplicasAnnotations(now, desired, most)
		return nil
	})
	*rs.Spec.Replicas = size
	setReplicasAnnotations(rs, desired, most)
	trigger := r.scalingTrigger(from, size)
	r.Add(reconcile.Because(trigger, r.Key, w))
	if from == size {
		return false
	}
	direction := "up"
	if size < from {
		direction = "down"
	}
	message := fmt.Sprintf("Scaled %s replica set %s from %d to %d", direction, rs.Name, from, size)
	r.Add(reconcile.Because(trigger, r.Key, r.Event(corev1.EventTypeNormal, "ScalingReplicaSet", message)))
	return true
}
