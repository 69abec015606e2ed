// Package namespace implements the Namespace and ResourceQuota controllers.
package namespace

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"

	"kuberow/api/kinds"
	"kuberow/controllers/internal/reconcile"
)

// The namespace controller empties a namespace that is being deleted. Key: a
// Namespace. Woken by it, and by the end of pods in it. Steps, each on what the one before left:
//
//	pods       they end first, as they need their ConfigMaps and Secrets until then
//	the rest   every kind that the registry knows, custom ones included
//	elsewhere  what other API servers have in it. One that does not answer keeps the namespace
//	finalize   when nothing is left, the finalizer "kubernetes" goes, and with it the namespace

// OtherServers are API servers beside this one, with objects in the namespaces of this one.
type OtherServers interface {
	// Silent lists the group versions whose server does not answer: nobody knows what is there.
	Silent() []schema.GroupVersion
	// Empty deletes what a namespace holds there, and says how many objects were still there, by resource.
	Empty(ctx context.Context, namespace string) (left map[string]int, err error)
}

// New returns namespace-controller. others may be nil. The controller leaves a namespace alone for delay after
// its deletion, because kubectl delete -f fails if an object in the manifest is already gone.
func New(others OtherServers, delay time.Duration) reconcile.Controller {
	return reconcile.Controller{
		Name: "namespace-controller",
		Keys: reconcile.Watches{
			reconcile.Namespaces: reconcile.Itself,
			reconcile.Pods: func(v reconcile.View, c reconcile.Object) []reconcile.Key {
				if c.Now != nil && !reconcile.AwaitsDependents(reconcile.Meta(c.Now)) {
					return nil
				}
				name := reconcile.Meta(c.Current()).GetNamespace()
				ns := reconcile.Get[*corev1.Namespace](v, reconcile.Namespaces, "", name)
				if ns == nil || ns.DeletionTimestamp == nil || delayed(ns, delay, v.Now()) {
					return nil // an unrelated pod must not become the cause of the postponed work
				}
				return []reconcile.Key{reconcile.NameKey(ns)}
			},
		},
		Step: reconcile.Each(reconcile.Namespaces, func(s *reconcile.Step, ns *corev1.Namespace) {
			switch {
			case ns.DeletionTimestamp == nil || len(ns.Spec.Finalizers) == 0:
			case delayed(ns, delay, s.Now()):
				s.Postpone(ns.DeletionTimestamp.Add(delay))
			default:
				emptyNamespace(s, ns, others)
			}
		}),
	}
}

// emptyNamespace does one of the steps.
func emptyNamespace(s *reconcile.Step, ns *corev1.Namespace, others OtherServers) {
	var silent []schema.GroupVersion
	if others != nil {
		silent = others.Silent()
	}
	pods, unreadable := reconcile.ListReadable(s, reconcile.Pods, ns.Name)
	if len(pods)+len(unreadable) > 0 {
		s.Add(reconcile.DeleteAll(s.Key, s.Registry().Get(reconcile.Pods), pods, metav1.DeletePropagationBackground)...)
		namespaceConditions(s, ns, nil, unreadable, silent)
		return
	}
	unreadable = reconcile.Unserved(s, ns.Name)
	left := map[*kinds.Resource][]runtime.Object{}
	seen := map[string]bool{} // core events and those of events.k8s.io are the same rows
	for _, res := range s.Registry().All() {
		if !res.Namespaced || res.Prefix == "" || seen[res.Prefix] || !slices.Contains(res.Verbs, "delete") {
			continue
		}
		seen[res.Prefix] = true
		objs, rows := reconcile.ListReadable(s, res.GroupResource(), ns.Name)
		unreadable = append(unreadable, rows...)
		if len(objs) > 0 {
			left[res] = objs
			if deletes := reconcile.DeleteAll(s.Key, res, objs, metav1.DeletePropagationBackground); len(deletes) > 0 {
				s.Add(deletes...)
				s.RequeueAt(s.Now())
			}
		}
	}
	if len(left)+len(unreadable) == 0 {
		release := releaseOf(s.View, ns)
		s.CausedBy(release, func() { namespaceConditions(s, ns, nil, nil, silent) })
		if len(silent) > 0 {
			s.RequeueAt(s.Now().Add(finalizerPatience))
			return
		}
		s.CausedBy(release, func() { s.Add(finalize(s.Context(), s.Key, ns, others)) })
		return
	}
	stuck := stuckOnFinalizers(left)
	if len(stuck)+len(unreadable) > 0 {
		namespaceConditions(s, ns, stuck, unreadable, silent)
		s.RequeueAt(s.Now().Add(finalizerPatience))
	}
}

// finalizerPatience is how often a namespace is looked at in which something waits for finalizers.
const finalizerPatience = time.Second

// delayed reports whether ns was deleted less than delay ago. A deletion time far in the future, which means that the
// clock was set back, causes no delay.
func delayed(ns *corev1.Namespace, delay time.Duration, now time.Time) bool {
	return now.Sub(ns.DeletionTimestamp.Time).Abs() < delay
}

// stuckOnFinalizers keeps what a delete alone does not remove.
func stuckOnFinalizers(left map[*kinds.Resource][]runtime.Object) map[*kinds.Resource][]runtime.Object {
	stuck := map[*kinds.Resource][]runtime.Object{}
	for res, objs := range left {
		for _, obj := range objs {
			if len(reconcile.Meta(obj).GetFinalizers()) > 0 {
				stuck[res] = append(stuck[res], obj)
			}
		}
	}
	return stuck
}

// finalize takes the finalizer away, once other servers have nothing left in the namespace. It is tried again until then.
func finalize(ctx context.Context, k reconcile.Key, ns *corev1.Namespace, others OtherServers) reconcile.Write {
	w := reconcile.Mutation(k, reconcile.Namespaces, "finalize", ns, func(now *corev1.Namespace) error {
		if others != nil {
			left, err := others.Empty(ctx, ns.Name)
			if err != nil {
				return err
			}
			if len(left) > 0 {
				return reconcile.Conflict(reconcile.Namespaces, ns.Name,
					fmt.Sprintf("objects remain on aggregated API servers: %v", left))
			}
		}
		now.Spec.Finalizers = slices.DeleteFunc(slices.Clone(now.Spec.Finalizers), func(f corev1.FinalizerName) bool {
			return f == corev1.FinalizerKubernetes
		})
		return nil
	})
	w.Ignore = reconcile.Gone
	return w
}

// namespaceConditions makes the write that tells how the deletion is going, when that is news.
func namespaceConditions(s *reconcile.Step, ns *corev1.Namespace, left map[*kinds.Resource][]runtime.Object,
	unreadable []*reconcile.Unreadable, silent []schema.GroupVersion) {
	want := []corev1.NamespaceCondition{
		{Type: corev1.NamespaceDeletionDiscoveryFailure, Reason: "ResourcesDiscovered", Message: "All resources successfully discovered"},
		{Type: corev1.NamespaceDeletionGVParsingFailure, Reason: "ParsedGroupVersions", Message: "All legacy kube types successfully parsed"},
		{Type: corev1.NamespaceDeletionContentFailure, Reason: "ContentDeleted", Message: "All content successfully deleted, may be waiting on finalization"},
		{Type: corev1.NamespaceContentRemaining, Reason: "ContentRemoved", Message: "All content successfully removed"},
		{Type: corev1.NamespaceFinalizersRemaining, Reason: "ContentHasNoFinalizers", Message: "All content-preserving finalizers finished"},
	}
	for i := range want {
		want[i].Status = corev1.ConditionFalse
	}
	if len(silent) > 0 {
		failed := &discovery.ErrGroupDiscoveryFailed{Groups: map[schema.GroupVersion]error{}}
		for _, gv := range silent {
			failed.Groups[gv] = fmt.Errorf("stale GroupVersion discovery: %s", gv)
		}
		want[0].Status, want[0].Reason = corev1.ConditionTrue, "DiscoveryFailed"
		want[0].Message = fmt.Sprintf("Discovery failed for some groups, %d failing: %v", len(silent), failed)
	}
	if len(left)+len(unreadable) > 0 {
		kinds, finalizers := tellRemaining(left, unreadable)
		want[3].Status, want[3].Reason = corev1.ConditionTrue, "SomeResourcesRemain"
		want[3].Message = "Some resources are remaining: " + kinds
		if finalizers != "" {
			want[4].Status, want[4].Reason = corev1.ConditionTrue, "SomeFinalizersRemain"
			want[4].Message = "Some content in the namespace has finalizers remaining: " + finalizers
		}
	}
	if len(unreadable) > 0 {
		reconcile.Warn(s, reconcile.ObjectKey(reconcile.Namespaces, ns), unreadable...)
		want[2].Status, want[2].Reason = corev1.ConditionTrue, "ContentDeletionFailed"
		want[2].Message = fmt.Sprintf("Failed to delete all resource types, %d remaining: %v",
			len(unreadable), unreadable[0].Err)
	}
	have := map[corev1.NamespaceConditionType]corev1.NamespaceCondition{}
	for _, c := range ns.Status.Conditions {
		have[c.Type] = c
	}
	news := ns.Status.Phase != corev1.NamespaceTerminating
	for i := range want {
		old, ok := have[want[i].Type]
		want[i].LastTransitionTime = metav1.NewTime(s.Now())
		if ok && old.Status == want[i].Status {
			want[i].LastTransitionTime = old.LastTransitionTime
		}
		news = news || !ok || old.Status != want[i].Status || old.Reason != want[i].Reason || old.Message != want[i].Message
	}
	if !news {
		return
	}
	w := s.StatusWrite(corev1.NamespaceStatus{Phase: corev1.NamespaceTerminating, Conditions: want})
	w.Ignore = reconcile.Gone
	s.Add(w)
}

// tellRemaining counts what is left by kind, and by finalizer.
func tellRemaining(left map[*kinds.Resource][]runtime.Object,
	unreadable []*reconcile.Unreadable) (byKind, byFinalizer string) {
	var kindParts, finalizerParts []string
	counts := map[string]int{}
	instances := map[reconcile.Resource]int{}
	for _, row := range unreadable {
		instances[row.Resource]++
	}
	for res, objs := range left {
		instances[res.GroupResource()] += len(objs)
		for _, obj := range objs {
			for _, f := range reconcile.Meta(obj).GetFinalizers() {
				counts[f]++
			}
		}
	}
	for _, f := range slices.Sorted(maps.Keys(counts)) {
		finalizerParts = append(finalizerParts, fmt.Sprintf("%s in %d resource instances", f, counts[f]))
	}
	for gr, n := range instances {
		kindParts = append(kindParts, fmt.Sprintf("%s.%s has %d resource instances", gr.Resource, gr.Group, n))
	}
	sort.Strings(kindParts)
	return strings.Join(kindParts, ", "), strings.Join(finalizerParts, ", ")
}
