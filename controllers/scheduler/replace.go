package scheduler

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/controllers/internal/reconcile"
)

// InPlaceOf returns the first of the rivals whose node rejects a pod, but would accept it without that rival. It
// returns nil if there is none. The cluster consists of the given objects, which it does not change.
func InPlaceOf(pod *corev1.Pod, rivals []*corev1.Pod, objects map[schema.GroupResource][]runtime.Object) *corev1.Pod {
	v := fixedView{objects: objects}
	c := newCluster(v, capacities.Read(v)[""], loads.Read(v))
	q, refused := c.ask(pod)
	for _, rival := range rivals {
		n := c.named(rival.Spec.NodeName)
		if refused != "" || n == nil || c.fits(q, n) == nil {
			continue
		}
		i := slices.IndexFunc(n.pods, func(r *resident) bool { return r.pod.UID == rival.UID })
		if i < 0 {
			continue
		}
		removed := n.pods[i]
		c.remove(n, removed)
		if c.fits(q, n) == nil {
			return rival
		}
		c.add(n, removed)
	}
	return nil
}

// A fixedView has the methods of a View that the filters use.
type fixedView struct {
	reconcile.View
	objects map[schema.GroupResource][]runtime.Object
}

func (fixedView) Context() context.Context { return context.Background() }

func (v fixedView) List(gr schema.GroupResource, namespace string, selector labels.Selector) []runtime.Object {
	return slices.DeleteFunc(slices.Clone(v.objects[gr]), func(obj runtime.Object) bool {
		m := reconcile.Meta(obj)
		return namespace != "" && m.GetNamespace() != namespace ||
			selector != nil && !selector.Matches(labels.Set(m.GetLabels()))
	})
}

func (v fixedView) Get(gr schema.GroupResource, namespace, name string) runtime.Object {
	for _, obj := range v.List(gr, namespace, nil) {
		if reconcile.Meta(obj).GetName() == name {
			return obj
		}
	}
	return nil
}
