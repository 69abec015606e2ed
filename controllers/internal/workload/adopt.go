package workload

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/controllers/internal/reconcile"
)

// Whose children are whose: an owner controls what names it as its controller and fits its selector. What does not fit any
// more is let go, and a stray that fits is adopted.

// Claims says what an owner wants to control.
type Claims[T runtime.Object] struct {
	Resource schema.GroupResource
	Owner    metav1.Object
	Kind     schema.GroupVersionKind // of the owner
	Selector labels.Selector
	// Member says what must hold beside the selector; nil: nothing.
	Member func(T) bool
	// Spared are neither let go nor adopted; nil: none are.
	Spared func(T) bool
	// Finalizer is put on what is adopted, and taken from what is let go.
	Finalizer string
}

func (c *Claims[T]) fits(obj T) bool {
	return c.Selector.Matches(labels.Set(reconcile.Meta(obj).GetLabels())) && (c.Member == nil || c.Member(obj))
}

func (c *Claims[T]) free(obj T) bool { return c.Spared == nil || !c.Spared(obj) }

// Claim gives the owner's children, those included that it adopts now. An owner that is being deleted changes nothing.
func Claim[T runtime.Object](s *reconcile.Step, c Claims[T]) []T {
	var mine []T
	dying := c.Owner.GetDeletionTimestamp() != nil
	for _, obj := range reconcile.Typed[T](s.Owned(c.Resource, c.Owner.GetUID())) {
		switch {
		case !metav1.IsControlledBy(reconcile.Meta(obj), c.Owner):
		case c.fits(obj):
			mine = append(mine, obj)
		case !dying && c.free(obj):
			s.Add(Release(s.Key, c.Resource, obj, c.Owner.GetUID(), c.Finalizer))
		}
	}
	if dying || c.Selector.Empty() {
		return mine
	}
	for _, obj := range reconcile.Typed[T](s.Strays(c.Resource, c.Owner.GetNamespace(), c.Selector)) {
		if c.fits(obj) && c.free(obj) && reconcile.Meta(obj).GetDeletionTimestamp() == nil {
			s.Add(adoption(s.Key, c.Resource, obj, reconcile.ControllerRef(c.Owner, c.Kind), c.Finalizer))
			if c.Finalizer != "" { // a Job must count a finished pod now, or it would start another
				obj = obj.DeepCopyObject().(T)
				m := reconcile.Meta(obj)
				m.SetFinalizers(append(m.GetFinalizers(), c.Finalizer))
			}
			mine = append(mine, obj)
		}
	}
	return mine
}

// adoption makes the write that turns a stray object into owner's.
func adoption[T runtime.Object](k reconcile.Key, gr schema.GroupResource, stray T,
	ref metav1.OwnerReference, finalizer string) reconcile.Write {
	w := reconcile.Mutation(k, gr, "", stray, func(now T) error {
		m := reconcile.Meta(now)
		if other := reconcile.ControllerOf(m); other != nil {
			if other.UID == ref.UID {
				return nil
			}
			return reconcile.Conflict(gr, m.GetName(), "the object already has a controller")
		}
		m.SetOwnerReferences(append(m.GetOwnerReferences(), ref))
		if finalizer != "" {
			m.SetFinalizers(append(reconcile.Without(m.GetFinalizers(), finalizer), finalizer))
		}
		return nil
	})
	w.Ignore = reconcile.Gone
	w.Patch = true
	return w
}

// Release makes the write that takes an object out of owner's control.
func Release[T runtime.Object](k reconcile.Key, gr schema.GroupResource, child T,
	owner types.UID, finalizer string) reconcile.Write {
	w := reconcile.Mutation(k, gr, "", child, func(now T) error {
		m := reconcile.Meta(now)
		m.SetOwnerReferences(reconcile.WithoutOwner(m.GetOwnerReferences(), owner))
		m.SetFinalizers(reconcile.Without(m.GetFinalizers(), finalizer))
		return nil
	})
	w.Ignore = reconcile.Gone
	w.Patch = true
	return w
}

// PodOwnerKeys maps changes of pods to the owners of a kind: the one that
// controls it (or did), or those that may adopt it.
func PodOwnerKeys(kind string, adopters func(v reconcile.View, pod *corev1.Pod) []reconcile.Key) reconcile.KeysFunc {
	return func(v reconcile.View, c reconcile.Object) []reconcile.Key {
		keys := reconcile.OwnerKeys(c, kind)
		if len(keys) == 0 && reconcile.Strayed(c) {
			if pod, ok := c.Now.(*corev1.Pod); ok && len(pod.Labels) > 0 {
				return adopters(v, pod)
			}
		}
		if c.Now != nil && len(keys) > 0 && reconcile.Strayed(c) { // let go of: another may want it
			if pod, ok := c.Now.(*corev1.Pod); ok {
				keys = append(keys, adopters(v, pod)...)
			}
		}
		return keys
	}
}
