package controllers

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

// claims says what an owner wants to control.
type claims[T runtime.Object] struct {
	gr       schema.GroupResource
	owner    metav1.Object
	gvk      schema.GroupVersionKind // of the owner
	selector labels.Selector
	// member says what must hold beside the selector; nil: nothing.
	member func(T) bool
	// spared are neither let go nor adopted; nil: none are.
	spared func(T) bool
	// finalizer is put on what is adopted, and taken from what is let go.
	finalizer string
}

func (c *claims[T]) fits(obj T) bool {
	return c.selector.Matches(labels.Set(reconcile.Meta(obj).GetLabels())) && (c.member == nil || c.member(obj))
}

func (c *claims[T]) free(obj T) bool { return c.spared == nil || !c.spared(obj) }

// claim gives the owner's children, those included that it adopts now. An owner that is being deleted changes nothing.
func claim[T runtime.Object](v reconcile.View, k reconcile.Key, c claims[T], out *reconcile.Outcome) []T {
	var mine []T
	dying := c.owner.GetDeletionTimestamp() != nil
	for _, obj := range reconcile.Typed[T](v.Owned(c.gr, c.owner.GetUID())) {
		switch {
		case !metav1.IsControlledBy(reconcile.Meta(obj), c.owner):
		case c.fits(obj):
			mine = append(mine, obj)
		case !dying && c.free(obj):
			out.Writes = append(out.Writes, release(k, c.gr, obj, c.owner.GetUID(), c.finalizer))
		}
	}
	if dying || c.selector.Empty() {
		return mine
	}
	for _, obj := range reconcile.Typed[T](v.Strays(c.gr, c.owner.GetNamespace(), c.selector)) {
		if c.fits(obj) && c.free(obj) && reconcile.Meta(obj).GetDeletionTimestamp() == nil {
			out.Writes = append(out.Writes, adoption(k, c.gr, obj, reconcile.ControllerRef(c.owner, c.gvk), c.finalizer))
			mine = append(mine, obj)
		}
	}
	return mine
}

// adoption makes the write that turns a stray object into owner's.
func adoption[T runtime.Object](k reconcile.Key, gr schema.GroupResource, stray T, ref metav1.OwnerReference, finalizer string) reconcile.Write {
	w := reconcile.Mutation(k, gr, "", stray, func(now T) error {
		m := reconcile.Meta(now)
		if other := reconcile.ControllerOf(m); other != nil {
			if other.UID == ref.UID {
				return nil
			}
			return reconcile.Conflict(gr, m.GetName(), "it is controlled by another")
		}
		m.SetOwnerReferences(append(m.GetOwnerReferences(), ref))
		if finalizer != "" {
			m.SetFinalizers(append(reconcile.Without(m.GetFinalizers(), finalizer), finalizer))
		}
		return nil
	})
	w.Ignore, w.Patch = reconcile.Gone, true
	return w
}

// release makes the write that takes an object out of owner's control.
func release[T runtime.Object](k reconcile.Key, gr schema.GroupResource, child T, owner types.UID, finalizer string) reconcile.Write {
	w := reconcile.Mutation(k, gr, "", child, func(now T) error {
		m := reconcile.Meta(now)
		m.SetOwnerReferences(reconcile.WithoutOwner(m.GetOwnerReferences(), owner))
		m.SetFinalizers(reconcile.Without(m.GetFinalizers(), finalizer))
		return nil
	})
	w.Ignore, w.Patch = reconcile.Gone, true
	return w
}

// podOwnerKeys maps changes of pods to the owners of a kind: the one that
// controls it (or did), or those that may adopt it.
func podOwnerKeys(kind string, adopters func(v reconcile.View, pod *corev1.Pod) []reconcile.Key) reconcile.KeysFunc {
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
