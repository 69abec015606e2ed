// Package disruption implements the PodDisruptionBudget controller.
package disruption

import (
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/kubectl/pkg/util/podutils"
	"k8s.io/utils/ptr"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/workload"
)

// The disruption controller counts for each PodDisruptionBudget how many of its pods may be
// evicted. Keys: a budget, woken by it and by the pods that it selects; and a pod whose condition DisruptionTarget was
// set for a deletion that never came.
//
// The eviction subresource takes from status.disruptionsAllowed and leaves the pod's name in
// status.disruptedPods: until the pod goes, or two minutes have passed, it counts as gone.

const (
	disruptionTimeout   = 2 * time.Minute
	disruptionComponent = "controllermanager"
)

var budgetKind = policyv1.SchemeGroupVersion.WithKind("PodDisruptionBudget")

// New is disruption-controller.
func New() reconcile.Controller {
	return reconcile.Controller{
		Name: "disruption-controller",
		For:  reconcile.PodDisruptionBudgets,
		Keys: reconcile.Watches{reconcile.PodDisruptionBudgets: reconcile.Itself, reconcile.Pods: budgetsForPod},
		Step: reconcile.EachKey(func(s *reconcile.Step) {
			if s.Key.Resource == reconcile.Pods {
				reconcile.With(s, reconcile.Pods, forgetDisruption)
			} else {
				reconcile.With(s, reconcile.PodDisruptionBudgets, stepBudget)
			}
		}),
	}
}

// stepBudget brings one budget's status up to date. When it cannot be known, nothing may be evicted.
func stepBudget(s *reconcile.Step, b *policyv1.PodDisruptionBudget) {
	s.EventSource(disruptionComponent, budgetKind)
	status := *b.Status.DeepCopy()
	condition := metav1.Condition{Type: policyv1.DisruptionAllowedCondition, Status: metav1.ConditionFalse}
	fail := func(err error) {
		status.DisruptionsAllowed = 0
		condition.Reason, condition.Message, condition.ObservedGeneration = policyv1.SyncFailedReason, err.Error(), status.ObservedGeneration
		storeBudget(s, b, status, condition)
	}
	selector, err := metav1.LabelSelectorAsSelector(b.Spec.Selector)
	if err != nil {
		s.Record(corev1.EventTypeWarning, "NoPods", fmt.Sprintf("Failed to get pods: %v", err))
		fail(err)
		return
	}
	pods := reconcile.Typed[*corev1.Pod](s.List(reconcile.Pods, b.Namespace, selector))
	if len(pods) == 0 {
		s.Record(corev1.EventTypeNormal, "NoPods", "No matching pods found")
	}
	expected, desired, unmanaged, err := expectedPods(s, b, pods)
	if err != nil {
		s.Record(corev1.EventTypeWarning, "CalculateExpectedPodCountFailed", fmt.Sprintf("Failed to calculate the number of expected pods: %v", err))
		fail(err)
		return
	}
	if unmanaged {
		s.Record(corev1.EventTypeWarning, "UnmanagedPods", fmt.Sprintf("Pods selected by this PodDisruptionBudget (selector: %v) were found to be unmanaged. "+
			"As a result, the status of the PDB cannot be calculated correctly, which may result in undefined behavior. "+
			"To account for these pods please set \".spec.minAvailable\" field of the PDB to an integer value.", b.Spec.Selector))
	}
	status.DisruptedPods = stillDisrupted(s, b, pods)
	status.CurrentHealthy = healthyPods(pods, status.DisruptedPods)
	status.DesiredHealthy, status.ExpectedPods, status.ObservedGeneration = desired, expected, b.Generation
	status.DisruptionsAllowed = 0
	condition.Reason, condition.ObservedGeneration = policyv1.InsufficientPodsReason, b.Generation
	if n := status.CurrentHealthy - desired; expected > 0 && n > 0 {
		status.DisruptionsAllowed = n
		condition.Status, condition.Reason = metav1.ConditionTrue, policyv1.SufficientPodsReason
	}
	storeBudget(s, b, status, condition)
}

// budgetsForPod gives the budgets that select the pod as it is or was, and the pod itself when it was told to go.
func budgetsForPod(v reconcile.View, c reconcile.Object) []reconcile.Key {
	pod := reconcile.Meta(c.Current())
	var keys []reconcile.Key
	for _, b := range reconcile.Typed[*policyv1.PodDisruptionBudget](v.List(reconcile.PodDisruptionBudgets,
		pod.GetNamespace(), nil)) {
		s := reconcile.SelectorOf(b.Spec.Selector)
		for _, obj := range []runtime.Object{c.Now, c.Prev} {
			if obj != nil && s.Matches(labels.Set(reconcile.Meta(obj).GetLabels())) {
				keys = append(keys, reconcile.NameKey(b))
				break
			}
		}
	}
	if now, ok := c.Now.(*corev1.Pod); ok && disruptionTarget(now) != nil {
		keys = append(keys, reconcile.Key{Namespace: now.Namespace, Name: now.Name, Resource: reconcile.Pods})
	}
	return keys
}

// disruptionTarget is the condition of a pod that was told to go and does not; the kubelet's own is left alone.
func disruptionTarget(p *corev1.Pod) *corev1.PodCondition {
	c := workload.PodCondition(p, corev1.DisruptionTarget)
	if c == nil || c.Status != corev1.ConditionTrue || c.Reason == corev1.PodReasonTerminationByKubelet ||
		!workload.PodActive(p) {
		return nil
	}
	return c
}

// forgetDisruption takes the condition back when it is too old.
func forgetDisruption(s *reconcile.Step, pod *corev1.Pod) {
	c := disruptionTarget(pod)
	if c == nil {
		return
	}
	if due := c.LastTransitionTime.Add(disruptionTimeout); due.After(s.Now()) {
		s.RequeueAt(due)
		return
	}
	now := metav1.NewTime(s.Now())
	w := reconcile.Mutation(s.Key, reconcile.Pods, "status", pod, func(p *corev1.Pod) error {
		if c := workload.PodCondition(p, corev1.DisruptionTarget); c != nil {
			*c = corev1.PodCondition{Type: c.Type, Status: corev1.ConditionFalse, LastTransitionTime: now, ObservedGeneration: p.Generation}
		}
		return nil
	})
	w.Ignore = reconcile.Gone
	s.Add(w)
}

// storeBudget writes a status that changed. It refuses to overwrite what an eviction took meanwhile.
func storeBudget(s *reconcile.Step, b *policyv1.PodDisruptionBudget,
	status policyv1.PodDisruptionBudgetStatus, c metav1.Condition) {
	c.LastTransitionTime = metav1.NewTime(s.Now())
	meta.SetStatusCondition(&status.Conditions, c)
	if equality.Semantic.DeepEqual(status, b.Status) {
		return
	}
	s.Add(s.ConditionalStatusWrite(status))
}

// stillDisrupted keeps the evicted pods whose deletion is still to come, and tells of those where it never came.
func stillDisrupted(s *reconcile.Step, b *policyv1.PodDisruptionBudget, pods []*corev1.Pod) map[string]metav1.Time {
	kept := map[string]metav1.Time{}
	for _, p := range pods {
		at, found := b.Status.DisruptedPods[p.Name]
		if !found || p.DeletionTimestamp != nil {
			continue
		}
		due := at.Add(disruptionTimeout)
		if due.After(s.Now()) {
			kept[p.Name] = at
			s.RequeueAt(due)
			continue
		}
		s.Add(reconcile.NewEvent(s.Key, disruptionComponent, reconcile.Reference(p, workload.PodKind),
			corev1.EventTypeWarning,
			"NotDeleted", fmt.Sprintf("Pod was expected by PDB %s/%s to be deleted but it wasn't", b.Namespace, b.Namespace))) // as upstream has it
	}
	return kept
}

// healthyPods counts what is ready and stays.
func healthyPods(pods []*corev1.Pod, disrupted map[string]metav1.Time) int32 {
	n := int32(0)
	for _, p := range pods {
		if _, going := disrupted[p.Name]; !going && p.DeletionTimestamp == nil && podutils.IsPodReady(p) {
			n++
		}
	}
	return n
}

// expectedPods says how many pods there should be, and how many of them must be healthy. A plain number
// counts pods that exist; maxUnavailable and percentages are of what the pods' controllers want.
func expectedPods(v reconcile.View, b *policyv1.PodDisruptionBudget, pods []*corev1.Pod) (expected,
	desired int32, unmanaged bool, err error) {
	least, most := b.Spec.MinAvailable, b.Spec.MaxUnavailable
	switch {
	case most != nil:
		if expected, unmanaged, err = wantedPods(v, pods); err != nil {
			return 0, 0, false, err
		}
		n, err := intstr.GetScaledValueFromIntOrPercent(most, int(expected), true)
		return expected, max(0, expected-int32(n)), unmanaged, err
	case least == nil:
		return 0, 0, false, nil
	case least.Type == intstr.Int:
		return int32(len(pods)), least.IntVal, false, nil
	}
	if expected, unmanaged, err = wantedPods(v, pods); err != nil {
		return 0, 0, false, err
	}
	n, err := intstr.GetScaledValueFromIntOrPercent(least, int(expected), true)
	return expected, int32(n), unmanaged, err
}

// wantedPods sums what the controllers of the pods were told to run.
func wantedPods(v reconcile.View, pods []*corev1.Pod) (n int32, unmanaged bool, err error) {
	seen := map[types.UID]bool{}
	for _, p := range pods {
		ref := reconcile.ControllerOf(p)
		if ref == nil {
			unmanaged = true
			continue
		}
		uid, size, err := scaleOf(v, p.Namespace, ref)
		if err != nil {
			return 0, false, err
		}
		if uid == "" {
			return 0, false, fmt.Errorf("found no controllers for pod %q", p.Name)
		}
		if !seen[uid] {
			seen[uid] = true
			n += size
		}
	}
	return n, unmanaged, nil
}

// scaleOf reads the size of a controller; of a ReplicaSet, that of its Deployment. uid is "" when it is not there.
func scaleOf(v reconcile.View, namespace string, ref *metav1.OwnerReference) (uid types.UID, size int32, err error) {
	gv, err := schema.ParseGroupVersion(ref.APIVersion)
	if err != nil {
		return "", 0, err
	}
	kind := gv.WithKind(ref.Kind).GroupKind()
	res := v.Registry().ForKind(kind)
	if res == nil || res.Custom && res.Version(gv.Version) == nil {
		return "", 0, &meta.NoKindMatchError{GroupKind: kind, SearchedVersions: []string{gv.Version}}
	}
	sub := res.Subresource(gv.Version, "scale")
	if sub == nil || sub.Scale == nil {
		return "", 0, fmt.Errorf("%s does not implement the scale subresource", res.GroupResource())
	}
	obj := v.Get(res.GroupResource(), namespace, ref.Name)
	if obj == nil || reconcile.Meta(obj).GetUID() != ref.UID {
		return "", 0, nil
	}
	if rs, ok := obj.(*appsv1.ReplicaSet); ok {
		if owner := reconcile.ControllerOf(rs); owner != nil && owner.Kind == workload.DeploymentKind.Kind {
			d := reconcile.Get[*appsv1.Deployment](v, reconcile.Deployments, namespace, owner.Name)
			if d != nil && d.UID == owner.UID {
				return d.UID, ptr.Deref(d.Spec.Replicas, 1), nil
			}
		}
	}
	size, _, _, err = sub.Scale.Get(obj)
	return ref.UID, size, err
}
