package reconcile

import (
	"fmt"
	"slices"
	"sort"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/api/kinds"
)

// What most controllers need to say about objects: keys, owners, typed lists, and writes that hold their ground.

// Current gives the object, or what it was when it is gone.
func (o Object) Current() runtime.Object {
	if o.Now != nil {
		return o.Now
	}
	return o.Prev
}

// NameKey is the key of an object by its name.
func NameKey(obj runtime.Object) Key {
	m := Meta(obj)
	return Key{Namespace: m.GetNamespace(), Name: m.GetName()}
}

// Get is View.Get with a type; nil when there is none.
func Get[T runtime.Object](v View, gr schema.GroupResource, namespace, name string) T {
	t, _ := v.Get(gr, namespace, name).(T)
	return t
}

// Typed keeps the objects of type T.
func Typed[T runtime.Object](objs []runtime.Object) []T {
	out := make([]T, 0, len(objs))
	for _, obj := range objs {
		if t, ok := obj.(T); ok {
			out = append(out, t)
		}
	}
	return out
}

// ControllerRef is the owner reference of a controlling owner.
func ControllerRef(owner metav1.Object, gvk schema.GroupVersionKind) metav1.OwnerReference {
	return *metav1.NewControllerRef(owner, gvk)
}

// ControllerOf gives the controlling owner's reference, nil when there is none.
func ControllerOf(obj metav1.Object) *metav1.OwnerReference {
	return metav1.GetControllerOfNoCopy(obj)
}

// SelectorOf reads a label selector; one that cannot be read selects nothing.
func SelectorOf(s *metav1.LabelSelector) labels.Selector {
	selector, err := metav1.LabelSelectorAsSelector(s)
	if err != nil {
		return labels.Nothing()
	}
	return selector
}

// OwnerKeys maps a change of a child to the keys of its controlling owners, now and before, of one kind.
func OwnerKeys(c Object, kind string) []Key {
	var keys []Key
	for _, obj := range []runtime.Object{c.Now, c.Prev} {
		if obj == nil {
			continue
		}
		m := Meta(obj)
		if ref := ControllerOf(m); ref != nil && ref.Kind == kind {
			k := Key{Namespace: m.GetNamespace(), Name: ref.Name}
			if len(keys) == 0 || keys[0] != k {
				keys = append(keys, k)
			}
		}
	}
	return keys
}

// Strayed says whether a change may have made the object something to adopt: it
// has no controlling owner, and is new, or lost its owner, or has other labels.
func Strayed(c Object) bool {
	if c.Now == nil || ControllerOf(Meta(c.Now)) != nil {
		return false
	}
	if c.Prev == nil {
		return true
	}
	now, prev := Meta(c.Now), Meta(c.Prev)
	return ControllerOf(prev) != nil || !labels.Equals(now.GetLabels(), prev.GetLabels())
}

// Mutation makes a Mutate of the object that was seen. It fails with a
// conflict when there is another object of that name by now; change may fail likewise.
func Mutation[T runtime.Object](k Key, gr schema.GroupResource, subresource string, seen T, change func(T) error) Write {
	m := Meta(seen)
	uid := m.GetUID()
	return Write{Verb: Mutate, Key: k, Write: kinds.Write{
		Resource: gr, Subresource: subresource, Namespace: m.GetNamespace(), Name: m.GetName(),
		Mutate: func(obj runtime.Object) error {
			now, ok := obj.(T)
			if !ok {
				return fmt.Errorf("mutate %s %s: unexpected type %T", gr, m.GetName(), obj)
			}
			if uid != "" && Meta(obj).GetUID() != uid {
				return Conflict(gr, m.GetName(), "the object was deleted and recreated")
			}
			return change(now)
		},
	}}
}

// Deletion makes a Delete of the object that was seen, and of no other of the same name.
func Deletion(k Key, gr schema.GroupResource, seen runtime.Object) Write {
	m := Meta(seen)
	return Write{Verb: Delete, Key: k, Ignore: Gone, Write: kinds.Write{
		Resource: gr, Namespace: m.GetNamespace(), Name: m.GetName(), UID: m.GetUID(),
	}}
}

// Creation makes a Create.
func Creation(k Key, gr schema.GroupResource, obj runtime.Object) Write {
	m := Meta(obj)
	return Write{Verb: Create, Key: k, Write: kinds.Write{
		Resource: gr, Namespace: m.GetNamespace(), Name: m.GetName(), Object: obj,
	}}
}

// NewEvent makes a Record.
func NewEvent(k Key, component string, about corev1.ObjectReference, eventType, reason, message string) Write {
	return Write{Verb: Record, Key: k, Event: &Event{
		Regarding: about, Type: eventType, Reason: reason, Message: message, Component: component,
	}}
}

// Conflict is the error of a write that found something else than it was decided on.
func Conflict(gr schema.GroupResource, name, why string) error {
	return apierrors.NewConflict(gr, name, fmt.Errorf("%s", why))
}

// Terminating says that a create failed since the namespace is being deleted: nothing is left to do.
func Terminating(err error) bool {
	return apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause)
}

// WithoutOwner gives the references that do not name uid.
func WithoutOwner(refs []metav1.OwnerReference, uid types.UID) []metav1.OwnerReference {
	var kept []metav1.OwnerReference
	for _, ref := range refs {
		if ref.UID != uid {
			kept = append(kept, ref)
		}
	}
	return kept
}

// Without gives the strings but for one.
func Without(list []string, one string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(s string) bool { return s == one })
}

// WithoutFinalizer makes the write that takes a finalizer away.
func WithoutFinalizer[T runtime.Object](k Key, gr schema.GroupResource, obj T, finalizer string) Write {
	w := Mutation(k, gr, "", obj, func(now T) error {
		m := Meta(now)
		m.SetFinalizers(Without(m.GetFinalizers(), finalizer))
		return nil
	})
	w.Ignore, w.Patch = Gone, true
	return w
}

// SortedKeys gives a map's keys in order.
func SortedKeys[T any](m map[string]T) []string {
	keys := make([]string, 0, len(m))
	for k := range m {
		keys = append(keys, k)
	}
	sort.Strings(keys)
	return keys
}

// UnlessThere makes a create that does not mind finding the object, or its namespace going.
func UnlessThere(w Write) Write {
	w.Ignore = func(err error) bool { return There(err) || Gone(err) || Terminating(err) }
	return w
}

// DeleteAll returns concurrent deletions, except those that would change nothing. With an empty policy, each object's
// finalizers decide about its dependents. The policy Background also ends a foreground deletion that is waiting.
func DeleteAll(k Key, res *kinds.Resource, objs []runtime.Object, policy metav1.DeletionPropagation) []Write {
	var writes []Write
	for _, obj := range objs {
		m := Meta(obj)
		unblocks := policy == metav1.DeletePropagationBackground && AwaitsDependents(m)
		if m.GetDeletionTimestamp() != nil && !unblocks {
			continue
		}
		w := Deletion(k, res.GroupResource(), obj)
		w.Propagation = string(policy)
		w.Beside = true
		writes = append(writes, w)
	}
	return writes
}

// AwaitsDependents reports whether an object is being deleted in the foreground, and its grace period is over.
func AwaitsDependents(m metav1.Object) bool {
	grace := m.GetDeletionGracePeriodSeconds()
	return m.GetDeletionTimestamp() != nil && (grace == nil || *grace == 0) &&
		slices.Contains(m.GetFinalizers(), metav1.FinalizerDeleteDependents)
}
