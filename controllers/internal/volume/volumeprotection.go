package volume

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/workload"
)

// Three controllers keep what is in use from going: a claim that a pod on a node mounts, a volume that is bound, a class of
// attributes that a claim or a volume names. Each has a finalizer, which comes off when the object is being deleted and is not
// in use. Keys: a claim; a volume; a class.

const (
	claimFinalizer  = "kubernetes.io/pvc-protection"
	volumeFinalizer = "kubernetes.io/pv-protection"
	classFinalizer  = "kubernetes.io/vac-protection"
)

// ClaimProtection is persistentvolumeclaim-protection-controller.
func ClaimProtection() reconcile.Controller {
	return reconcile.Controller{
		Name: "persistentvolumeclaim-protection-controller", Account: "pvc-protection-controller",
		Keys: reconcile.Watches{
			reconcile.PersistentVolumeClaims: reconcile.Itself,
			reconcile.Pods: func(_ reconcile.View, c reconcile.Object) []reconcile.Key {
				var keys []reconcile.Key
				for _, obj := range []runtime.Object{c.Now, c.Prev} {
					if p, ok := obj.(*corev1.Pod); ok {
						for _, name := range claimNames(p) {
							keys = append(keys, reconcile.Key{Namespace: p.Namespace, Name: name})
						}
					}
				}
				return keys
			},
		},
		Step: func(v reconcile.View, keys []reconcile.Key) reconcile.Outcome {
			users := map[string]map[string][]*corev1.Pod{} // by namespace and claim
			return reconcile.Each(reconcile.PersistentVolumeClaims,
				func(s *reconcile.Step, c *corev1.PersistentVolumeClaim) {
					if users[c.Namespace] == nil {
						users[c.Namespace] = claimUsers(s, c.Namespace)
					}
					protectClaim(s, c, useOf(c, users[c.Namespace][c.Name]))
				})(v, keys)
		},
	}
}

// protectClaim keeps the finalizer and, while the claim is bound, the condition Unused.
func protectClaim(s *reconcile.Step, c *corev1.PersistentVolumeClaim, use claimUse) {
	if c.DeletionTimestamp == nil && c.Status.Phase == corev1.ClaimBound {
		noteUse(s, c, use.referenced)
	}
	protect(s, reconcile.PersistentVolumeClaims, c, claimFinalizer, use.mounted)
}

// claimUse is what pods do with a claim.
type claimUse struct {
	mounted    bool // one that has a node uses it
	referenced bool // one that may run does
}

// claimUsers returns the pods of a namespace by the claims that they name.
func claimUsers(v reconcile.View, namespace string) map[string][]*corev1.Pod {
	users := map[string][]*corev1.Pod{}
	for _, p := range reconcile.Typed[*corev1.Pod](v.List(reconcile.Pods, namespace, nil)) {
		for _, name := range claimNames(p) {
			users[name] = append(users[name], p)
		}
	}
	return users
}

// useOf summarizes the pods that name a claim. A pod that has shut down releases its ephemeral claim, because a
// foreground deletion of the pod waits for that claim.
func useOf(c *corev1.PersistentVolumeClaim, pods []*corev1.Pod) (use claimUse) {
	for _, p := range pods {
		ephemeral := !slices.ContainsFunc(p.Spec.Volumes, func(v corev1.Volume) bool {
			return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == c.Name
		})
		if ephemeral && !metav1.IsControlledBy(c, p) {
			continue // the names only collide
		}
		released := ephemeral && p.DeletionTimestamp != nil && ptr.Deref(p.DeletionGracePeriodSeconds, -1) == 0
		use.mounted = use.mounted || p.Spec.NodeName != "" && !released
		use.referenced = use.referenced || mayRun(p)
	}
	return use
}

// mayRun reports whether a pod has a running container or may still start one.
func mayRun(p *corev1.Pod) bool {
	running := func(c corev1.ContainerStatus) bool { return c.State.Waiting == nil && c.State.Terminated == nil }
	s := &p.Status
	all := slices.Concat(s.InitContainerStatuses, s.ContainerStatuses, s.EphemeralContainerStatuses)
	return !workload.PodEnded(p) && (p.DeletionTimestamp == nil || slices.ContainsFunc(all, running))
}

// noteUse sets the condition.
func noteUse(s *reconcile.Step, c *corev1.PersistentVolumeClaim, used bool) {
	want := corev1.PersistentVolumeClaimCondition{Type: corev1.PersistentVolumeClaimUnused, Status: corev1.ConditionTrue,
		Reason: "NoPodsUsingPVC", Message: "No pods are currently referencing this PVC", LastTransitionTime: metav1.NewTime(s.Now())}
	if used {
		want.Status, want.Reason, want.Message = corev1.ConditionFalse, "PodUsingPVC", "A pod is currently referencing this PVC"
	}
	same := func(o corev1.PersistentVolumeClaimCondition) bool { return o.Type == want.Type }
	if i := slices.IndexFunc(c.Status.Conditions, same); i >= 0 && c.Status.Conditions[i].Status == want.Status {
		return
	}
	s.Add(reconcile.Mutation(s.Key, reconcile.PersistentVolumeClaims, "status", c,
		func(now *corev1.PersistentVolumeClaim) error {
			now.Status.Conditions = append(slices.DeleteFunc(slices.Clone(now.Status.Conditions), same), want)
			return nil
		}))
}

// VolumeProtection is persistentvolume-protection-controller.
func VolumeProtection() reconcile.Controller {
	return reconcile.Controller{
		Name: "persistentvolume-protection-controller", Account: "pv-protection-controller",
		Keys: reconcile.Watches{reconcile.PersistentVolumes: reconcile.Itself},
		Step: reconcile.Each(reconcile.PersistentVolumes, func(s *reconcile.Step, pv *corev1.PersistentVolume) {
			protect(s, reconcile.PersistentVolumes, pv, volumeFinalizer, pv.Status.Phase == corev1.VolumeBound)
		}),
	}
}

// AttributesClassProtection is volumeattributesclass-protection-controller.
func AttributesClassProtection() reconcile.Controller {
	named := func(_ reconcile.View, c reconcile.Object) []reconcile.Key {
		var keys []reconcile.Key
		for _, obj := range []runtime.Object{c.Now, c.Prev} {
			for _, name := range classesOf(obj) {
				keys = append(keys, reconcile.Key{Name: name})
			}
		}
		return keys
	}
	return reconcile.Controller{
		Name: "volumeattributesclass-protection-controller", Account: "volumeattributesclass-protection-controller",
		Keys: reconcile.Watches{reconcile.AttributesClasses: reconcile.Itself,
			reconcile.PersistentVolumes: named, reconcile.PersistentVolumeClaims: named},
		Step: reconcile.Each(reconcile.AttributesClasses, func(s *reconcile.Step, class *storagev1.VolumeAttributesClass) {
			used := class.DeletionTimestamp != nil && classUsed(s, class.Name)
			protect(s, reconcile.AttributesClasses, class, classFinalizer, used)
		}),
	}
}

func classUsed(v reconcile.View, name string) bool {
	users := slices.Concat(v.List(reconcile.PersistentVolumes, "", nil), v.List(reconcile.PersistentVolumeClaims, "", nil))
	return slices.ContainsFunc(users, func(obj runtime.Object) bool { return slices.Contains(classesOf(obj), name) })
}

// classesOf names the classes of attributes that a claim or a volume has, wants or is on the way to.
func classesOf(obj runtime.Object) []string {
	var names []string
	switch o := obj.(type) {
	case *corev1.PersistentVolume:
		names = []string{ptr.Deref(o.Spec.VolumeAttributesClassName, "")}
	case *corev1.PersistentVolumeClaim:
		names = []string{ptr.Deref(o.Spec.VolumeAttributesClassName, ""), ptr.Deref(o.Status.CurrentVolumeAttributesClassName, "")}
		if m := o.Status.ModifyVolumeStatus; m != nil {
			names = append(names, m.TargetVolumeAttributesClassName)
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}

// protect puts the finalizer on, or takes it off what is being deleted and not in use.
func protect[T runtime.Object](s *reconcile.Step, gr reconcile.Resource, obj T, finalizer string, used bool) {
	m := reconcile.Meta(obj)
	has, going := slices.Contains(m.GetFinalizers(), finalizer), m.GetDeletionTimestamp() != nil
	if has == !going || (going && (used || !has)) {
		return
	}
	w := reconcile.Mutation(s.Key, gr, "", obj, func(now T) error {
		m := reconcile.Meta(now)
		rest := reconcile.Without(m.GetFinalizers(), finalizer)
		if !going {
			rest = append(rest, finalizer)
		}
		m.SetFinalizers(rest)
		return nil
	})
	w.Ignore = reconcile.Gone
	s.Add(w)
}
