package reconcile

// A change of labels or annotations queues a key like any other, but starts no timer and no container. So it causes
// only the controller's direct reaction. What was already under way keeps the cause that it had.

import (
	"maps"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api/simulate"
	"kuberow/sqlstore"
)

// displacedCause is the cause that a key had before a relabeling.
type displacedCause struct {
	sqlstore.Cause
	applies bool // the key is due for more than the relabeling
}

// isRelabeling reports whether a change touched only labels or annotations. Those that control a simulation are in
// effect a part of the spec.
func isRelabeling(c Object) bool {
	if c.Prev == nil || c.Now == nil {
		return false
	}
	prev := Meta(c.Prev)
	now := Meta(c.Now)
	if maps.Equal(prev.GetLabels(), now.GetLabels()) && maps.Equal(prev.GetAnnotations(), now.GetAnnotations()) {
		return false
	}
	if was, is := Versions[*corev1.Pod](c); was != nil && is != nil && was.Spec.NodeName != is.Spec.NodeName {
		return false // every binding adds labels, so this saves a copy of each pod
	}
	if !maps.Equal(simulationOf(prev), simulationOf(now)) {
		return false
	}
	undone := c.Now.DeepCopyObject()
	m := Meta(undone)
	m.SetLabels(prev.GetLabels())
	m.SetAnnotations(prev.GetAnnotations())
	m.SetGeneration(prev.GetGeneration())
	m.SetResourceVersion(prev.GetResourceVersion())
	m.SetManagedFields(prev.GetManagedFields())
	return equality.Semantic.DeepEqual(c.Prev, undone)
}

func simulationOf(m metav1.Object) map[string]string {
	annotations := maps.Clone(m.GetAnnotations())
	maps.DeleteFunc(annotations, func(name, _ string) bool { return !strings.HasPrefix(name, simulate.Prefix) })
	return annotations
}

// displace saves a key's cause before a relabeling replaces it.
func (l *loop) displace(k Key) {
	d, ok := l.displaced[k]
	if !ok {
		d.Cause = l.causes[k]
	}
	d.applies = l.c.IgnoresLabels || l.changed[k] || l.keepsFailing(k)
	l.displaced[k] = d
}

// reinstate ends the effect of a relabeling, because a timer or the runtime has made the key due.
func (l *loop) reinstate(k Key) {
	d, ok := l.displaced[k]
	if !ok {
		return
	}
	l.displaced[k] = displacedCause{d.Cause, true}
	if l.significant[k] == l.causes[k] {
		delete(l.significant, k)
	}
}

// causeOf returns the default cause of a key's writes.
func (l *loop) causeOf(k Key) sqlstore.Cause {
	if d := l.displaced[k]; d.applies {
		return d.Cause
	}
	return l.causes[k]
}

// keepsFailing reports whether a key is retried for more than a passing conflict.
func (l *loop) keepsFailing(k Key) bool { return l.failures[k].count > 2 }

// keepsSelection reports whether the selector of a key's object treats a relabeled dependent as it did before.
func (l *loop) keepsSelection(v View, k Key, c Object) bool {
	if l.c.For.Empty() || c.Resource == l.c.For || c.Resource != Pods && c.Resource != ReplicaSets {
		return false
	}
	owner, err := Lookup(v, l.c.For, k.Namespace, k.Name)
	if err != nil {
		return false
	}
	selector, err := metav1.LabelSelectorAsSelector(selectorField(owner))
	if err != nil {
		return false
	}
	matches := func(obj runtime.Object) bool { return selector.Matches(labels.Set(Meta(obj).GetLabels())) }
	return matches(c.Prev) == matches(c.Now)
}

func selectorField(obj runtime.Object) *metav1.LabelSelector {
	switch o := obj.(type) {
	case *appsv1.Deployment:
		return o.Spec.Selector
	case *appsv1.ReplicaSet:
		return o.Spec.Selector
	case *appsv1.StatefulSet:
		return o.Spec.Selector
	case *appsv1.DaemonSet:
		return o.Spec.Selector
	case *batchv1.Job:
		return o.Spec.Selector
	case *corev1.ReplicationController:
		return &metav1.LabelSelector{MatchLabels: o.Spec.Selector}
	case *corev1.Service:
		return &metav1.LabelSelector{MatchLabels: o.Spec.Selector}
	}
	return nil
}
