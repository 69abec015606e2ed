// Package garbagecollector implements the controller that deletes objects whose owners are gone.
package garbagecollector

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/api/kinds"
	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/workload"
)

// The garbage collector deletes what has lost its owners, and carries out
// deletions in the foreground and with orphans. It watches every resource. Real
// Kubernetes builds a graph of all objects in memory for this; here the table owner is
// the graph. Keys:
//
//	resource, namespace, name   an object with owners, or one that waits for its dependents
//	resource, uid               an object that is gone: its dependents are looked at

// discoveryPeriod is how often an object is checked again while its owner's kind is not served.
const discoveryPeriod = 30 * time.Second

// New is garbage-collector-controller.
func New() reconcile.Controller {
	return reconcile.Controller{
		Name:     "garbage-collector-controller",
		Account:  "generic-garbage-collector",
		Any:      garbageKeys,
		Triggers: []*reconcile.Trigger{beganWaiting, unblocked},
		Step: func(v reconcile.View, keys []reconcile.Key) reconcile.Outcome {
			g := &garbage{v: v, seen: map[reconcile.Key]bool{}, waiting: map[types.UID]bool{}}
			g.deleted = map[types.UID]reconcile.Key{}
			for _, k := range keys {
				if k.UID != "" {
					g.deleted[k.UID] = k
				}
			}
			for _, k := range keys {
				if k.UID != "" {
					g.ownerGone(k)
				} else {
					g.look(k)
				}
			}
			return g.out
		},
	}
}

// garbageKeys says what a change may have turned into garbage.
func garbageKeys(v reconcile.View, c reconcile.Object) []reconcile.Key {
	var keys []reconcile.Key
	if c.Now == nil {
		m := reconcile.Meta(c.Prev)
		return append(ownersToRecheck(v, m, nil), reconcile.Key{Resource: c.Resource, UID: m.GetUID()})
	}
	now := reconcile.Meta(c.Now)
	var before []metav1.OwnerReference
	if c.Prev != nil {
		before = reconcile.Meta(c.Prev).GetOwnerReferences()
	}
	changed := c.Prev == nil || !equality.Semantic.DeepEqual(before, now.GetOwnerReferences())
	if (len(now.GetOwnerReferences()) > 0 && changed) || waitsForDependents(now) || orphansDependents(now) {
		keys = append(keys, reconcile.Key{Resource: c.Resource, Namespace: now.GetNamespace(), Name: now.GetName()})
	}
	if c.Prev != nil && changed {
		keys = append(keys, ownersToRecheck(v, reconcile.Meta(c.Prev), now.GetOwnerReferences())...)
	}
	return keys
}

// ownersToRecheck gives the owners that an object no longer blocks: they may have waited for it.
func ownersToRecheck(v reconcile.View, was metav1.Object, now []metav1.OwnerReference) []reconcile.Key {
	var keys []reconcile.Key
	for _, ref := range was.GetOwnerReferences() {
		if slices.ContainsFunc(now, func(r metav1.OwnerReference) bool { return r.UID == ref.UID && blocks(r) }) {
			continue
		}
		if res, _ := resourceOf(v, ref); res != nil {
			k := reconcile.Key{Resource: res.GroupResource(), Name: ref.Name}
			if res.Namespaced {
				k.Namespace = was.GetNamespace()
			}
			keys = append(keys, k)
		}
	}
	return keys
}

// resourceOf returns the resource of an owner's kind, if any, and whether it is served in the reference's version.
func resourceOf(v reconcile.View, ref metav1.OwnerReference) (res *kinds.Resource, served bool) {
	gv, err := schema.ParseGroupVersion(ref.APIVersion)
	if err != nil {
		return nil, false
	}
	res = v.Registry().ForKind(gv.WithKind(ref.Kind).GroupKind())
	if res == nil { // client-go's mapper also knows each kind in lowercase
		for _, other := range v.Registry().All() {
			if other.Group == gv.Group && strings.ToLower(other.Kind) == ref.Kind {
				res = other
			}
		}
	}
	return res, res != nil && res.Version(gv.Version) != nil
}

// waitsForDependents says that an object is deleted in the foreground.
func waitsForDependents(m metav1.Object) bool {
	return m.GetDeletionTimestamp() != nil && slices.Contains(m.GetFinalizers(), metav1.FinalizerDeleteDependents)
}

// orphansDependents says that an object is deleted and leaves its dependents behind.
func orphansDependents(m metav1.Object) bool {
	return m.GetDeletionTimestamp() != nil && slices.Contains(m.GetFinalizers(), metav1.FinalizerOrphanDependents)
}

// blocks says that an owner waits for this dependent.
func blocks(ref metav1.OwnerReference) bool {
	return ref.BlockOwnerDeletion != nil && *ref.BlockOwnerDeletion
}

// garbage is one step.
type garbage struct {
	v       reconcile.View
	out     reconcile.Outcome
	deleted map[types.UID]reconcile.Key // the keys of objects that are gone
	seen    map[reconcile.Key]bool      // looked at in this step already
	// waiting are the objects whose dependents are being looked at because they wait for them.
	waiting map[types.UID]bool
}

// ownerGone looks at everything that the object owned.
func (g *garbage) ownerGone(k reconcile.Key) {
	for _, d := range reconcile.ReadableDependents(g.v, k.UID) { // the others are judged when they recover
		dependent := keyOfDependent(d)
		reconcile.Isolate(g.v, &g.out, dependent, func() { g.lookAt(dependent, d.Object, k) })
	}
}

func keyOfDependent(d reconcile.Dependent) reconcile.Key {
	m := reconcile.Meta(d.Object)
	return reconcile.Key{Resource: d.Resource, Namespace: m.GetNamespace(), Name: m.GetName()}
}

// look looks at the object that a key names.
func (g *garbage) look(k reconcile.Key) {
	if obj := g.v.Get(k.Resource, k.Namespace, k.Name); obj != nil {
		g.lookAt(k, obj, k)
	}
}

// lookAt decides what is to be done about an object, because of the key why.
func (g *garbage) lookAt(k reconcile.Key, obj runtime.Object, why reconcile.Key) {
	if g.seen[k] {
		return
	}
	g.seen[k] = true
	m := reconcile.Meta(obj)
	switch {
	case orphansDependents(m):
		g.orphan(k, obj)
	case waitsForDependents(m):
		g.foreground(k, obj)
	case m.GetDeletionTimestamp() == nil && len(m.GetOwnerReferences()) > 0:
		g.judge(k, obj, why)
	}
}

// orphan takes the owner out of its dependents, then lets it go.
func (g *garbage) orphan(k reconcile.Key, obj runtime.Object) {
	uid := reconcile.Meta(obj).GetUID()
	for _, d := range g.v.Dependents(uid) {
		w := workload.Release(k, d.Resource, d.Object, uid, "")
		w.Beside = true
		g.out.Writes = append(g.out.Writes, reconcile.Because(beganWaiting, k, w))
	}
	release := reconcile.WithoutFinalizer(k, k.Resource, obj, metav1.FinalizerOrphanDependents)
	g.out.Writes = append(g.out.Writes, reconcile.Because(beganWaiting, k, release))
}

// foreground deletes the dependents, and lets the owner go when none blocks it any more. A dependent that waits for the
// owner in turn does not block it: a circle ends where this walk closes it.
func (g *garbage) foreground(k reconcile.Key, obj runtime.Object) {
	uid := reconcile.Meta(obj).GetUID()
	g.waiting[uid] = true
	defer delete(g.waiting, uid)
	var blocking, others []reconcile.Dependent
	blocked := false
	for _, d := range g.v.Dependents(uid) {
		m := reconcile.Meta(d.Object)
		if slices.ContainsFunc(m.GetOwnerReferences(), func(r metav1.OwnerReference) bool { return r.UID == uid && blocks(r) }) {
			blocking = append(blocking, d)
			blocked = blocked || !g.waiting[m.GetUID()]
		} else {
			others = append(others, d)
		}
	}
	if !blocked {
		release := reconcile.WithoutFinalizer(k, k.Resource, obj, metav1.FinalizerDeleteDependents)
		g.out.Writes = append(g.out.Writes, reconcile.Because(unblocked, k, release))
	}
	for _, d := range blocking {
		g.lookAt(keyOfDependent(d), d.Object, k)
	}
	waiting := g.waiting
	g.waiting = map[types.UID]bool{} // nobody waits for the others
	for _, d := range others {
		g.lookAt(keyOfDependent(d), d.Object, k)
	}
	g.waiting = waiting
}

// owners sorts an object's owners into those that keep it, those that are gone, and those that wait for it to go.
func (g *garbage) owners(k reconcile.Key, m metav1.Object) (solid, dangling, waiting []metav1.OwnerReference) {
	for _, ref := range m.GetOwnerReferences() {
		res, served := resourceOf(g.v, ref)
		if deleted, ok := g.deleted[ref.UID]; ok && res == nil && g.v.Registry().Get(deleted.Resource) == nil {
			// The CRD is gone too. Only this key proves the owner's deletion, so keep it in case the write fails.
			g.out.RequeueAt(deleted, g.v.Now().Add(discoveryPeriod))
			dangling = append(dangling, ref)
			continue
		}
		if !served {
			g.out.RequeueAt(k, g.v.Now().Add(discoveryPeriod))
		}
		if !served || (res.Namespaced && m.GetNamespace() == "") {
			solid = append(solid, ref) // nobody can say that it is gone
			continue
		}
		namespace := ""
		if res.Namespaced {
			namespace = m.GetNamespace()
		}
		owner := g.v.Get(res.GroupResource(), namespace, ref.Name)
		switch {
		case owner == nil || reconcile.Meta(owner).GetUID() != ref.UID:
			dangling = append(dangling, ref)
		case waitsForDependents(reconcile.Meta(owner)):
			waiting = append(waiting, ref)
		default:
			solid = append(solid, ref)
		}
	}
	return solid, dangling, waiting
}

// judge deletes an object without solid owners, or takes the others out of one that has some.
func (g *garbage) judge(k reconcile.Key, obj runtime.Object, why reconcile.Key) {
	m := reconcile.Meta(obj)
	solid, dangling, waiting := g.owners(k, m)
	if m.GetNamespace() == "" {
		g.reportInvalidOwners(k, obj, solid, why)
	} else if why.UID == "" { // an owner's deletion needs no search in other namespaces
		g.reportInvalidOwners(k, obj, dangling, why)
	}
	lost := append(dangling, waiting...)
	if len(lost) == 0 {
		return
	}
	if len(solid) > 0 {
		w := reconcile.Mutation(k, k.Resource, "", obj, func(now runtime.Object) error {
			n := reconcile.Meta(now)
			refs := n.GetOwnerReferences()
			for _, ref := range lost {
				refs = reconcile.WithoutOwner(refs, ref.UID)
			}
			n.SetOwnerReferences(refs)
			return nil
		})
		w.Ignore = reconcile.Gone
		g.write(w, why)
		return
	}
	if slices.ContainsFunc(waiting, blocks) && g.hasWaitingDependent(m) {
		g.write(unblock(k, obj), why) // the next step deletes it
		return
	}
	w := reconcile.Deletion(k, k.Resource, obj)
	w.ResourceVersion = m.GetResourceVersion()
	w.Propagation = string(g.policy(m, len(waiting) > 0))
	g.write(w, why)
}

// hasWaitingDependent reports whether a dependent is being deleted in the foreground. Upstream takes that for a
// cycle, and lets the object's owners finish without it.
func (g *garbage) hasWaitingDependent(m metav1.Object) bool {
	waits := func(d reconcile.Dependent) bool { return waitsForDependents(reconcile.Meta(d.Object)) }
	return slices.ContainsFunc(g.v.Dependents(m.GetUID()), waits)
}

// unblock returns the write after which no owner waits for an object.
func unblock(k reconcile.Key, obj runtime.Object) reconcile.Write {
	w := reconcile.Mutation(k, k.Resource, "", obj, func(now runtime.Object) error {
		refs := reconcile.Meta(now).GetOwnerReferences()
		for i := range refs {
			if blocks(refs[i]) {
				refs[i].BlockOwnerDeletion = new(false)
			}
		}
		reconcile.Meta(now).SetOwnerReferences(refs)
		return nil
	})
	w.Ignore = reconcile.Gone
	return w
}

// reportInvalidOwners records an event for each of refs whose owner exists, but in another namespace.
func (g *garbage) reportInvalidOwners(k reconcile.Key, obj runtime.Object, refs []metav1.OwnerReference,
	why reconcile.Key) {
	for _, ref := range refs {
		elsewhere := func(owner runtime.Object) bool {
			m := reconcile.Meta(owner)
			return m.GetUID() == ref.UID && m.GetNamespace() != k.Namespace
		}
		res, _ := resourceOf(g.v, ref)
		own := g.v.Registry().Get(k.Resource)
		if res == nil || own == nil || !res.Namespaced ||
			!slices.ContainsFunc(reconcile.Readable[runtime.Object](g.v, res.GroupResource(), ""), elsewhere) {
			continue
		}
		message := fmt.Sprintf("ownerRef [%s/%s, namespace: %s, name: %s, uid: %s] does not exist in namespace %q",
			ref.APIVersion, ref.Kind, k.Namespace, ref.Name, ref.UID, k.Namespace)
		g.write(reconcile.NewEvent(k, "garbage-collector-controller", reconcile.Reference(obj, own.Hub.GVK),
			corev1.EventTypeWarning, "OwnerRefInvalidNamespace", message), why)
	}
}

// policy is how a dependent goes: in the foreground when its owner waits and it has dependents itself, else as its finalizers ask.
func (g *garbage) policy(m metav1.Object, waited bool) metav1.DeletionPropagation {
	switch {
	case waited && len(g.v.Dependents(m.GetUID())) > 0:
		return metav1.DeletePropagationForeground
	case slices.Contains(m.GetFinalizers(), metav1.FinalizerOrphanDependents):
		return metav1.DeletePropagationOrphan
	case slices.Contains(m.GetFinalizers(), metav1.FinalizerDeleteDependents):
		return metav1.DeletePropagationForeground
	}
	return metav1.DeletePropagationBackground
}

// write adds a write whose cause is what woke another key: the end of the owner.
func (g *garbage) write(w reconcile.Write, why reconcile.Key) {
	w.Cause = g.v.Cause(why)
	if why != w.Key && why.UID == "" { // the owner still exists, and waits
		w = reconcile.Because(beganWaiting, why, w)
	}
	g.out.Writes = append(g.out.Writes, w)
}
