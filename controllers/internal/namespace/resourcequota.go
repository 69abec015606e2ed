package namespace

import (
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/resource"

	"kuberow/api/admission/quota"
	"kuberow/controllers/internal/reconcile"
)

// The quota controller counts what is there: admission charges a quota when
// something is created, and this corrects it when something goes away, or the quota is new. Key: a
// ResourceQuota. Woken by it, by the end of what it counts, and by the clock.
//
// A creation does not wake it, because admission has charged for it. Admission also rejects a count that misses an
// object which this member has charged for (api/admission/charges.go). It cannot know of another member's, so every
// change is followed by a second count.

// recountPeriod is how often quotas are counted though nothing seems to have changed.
const recountPeriod = 5 * time.Minute

// chargePatience is the delay of that second count.
const chargePatience = time.Second

// discoveryPeriod is how often a quota looks again for a resource that is not served.
const discoveryPeriod = 30 * time.Second

// ResourceQuota is resourcequota-controller.
func ResourceQuota() reconcile.Controller {
	return reconcile.Controller{
		Name:  "resourcequota-controller",
		Every: recountPeriod,
		Keys: reconcile.Watches{
			reconcile.ResourceQuotas:            changedQuota,
			reconcile.CustomResourceDefinitions: incompleteQuotas,
		},
		Any: chargedQuotas,
		Step: reconcile.EachKey(func(s *reconcile.Step) {
			if s.Key != (reconcile.Key{}) {
				reconcile.With(s, reconcile.ResourceQuotas, recount)
				return
			}
			for _, q := range reconcile.Readable[*corev1.ResourceQuota](s, reconcile.ResourceQuotas, "") {
				s.Isolate(reconcile.ObjectKey(reconcile.ResourceQuotas, q), func() {
					reconcile.With(s.For(reconcile.NameKey(q)), reconcile.ResourceQuotas, recount)
				})
			}
		}),
	}
}

// recount makes the write of what a quota's namespace uses, when that is news.
func recount(s *reconcile.Step, q *corev1.ResourceQuota) {
	names := quota.Keys(q.Spec.Hard)
	used := corev1.ResourceList{}
	for _, name := range names {
		if countable(s, name) {
			used[name] = *resource.NewQuantity(0, resource.DecimalSI)
		} else if strings.HasPrefix(string(name), "count/") {
			s.RequeueAt(s.Now().Add(discoveryPeriod))
		}
	}
	seen := map[string]bool{}
	for _, res := range s.Registry().All() {
		gr := res.GroupResource()
		if !res.Namespaced || res.Prefix == "" || seen[res.Prefix] || quota.Ignored(gr) || len(quota.Names(gr, names)) == 0 {
			continue
		}
		seen[res.Prefix] = true
		for _, obj := range s.List(gr, q.Namespace, nil) {
			if quota.Matches(q, gr, obj) {
				used = quota.Add(used, quota.Mask(quota.Usage(gr, obj, s.Now()), names))
			}
		}
	}
	if equality.Semantic.DeepEqual(q.Status.Hard, q.Spec.Hard) && equality.Semantic.DeepEqual(q.Status.Used, used) {
		return
	}
	s.RequeueAt(s.Now().Add(chargePatience))
	w := s.ConditionalStatusWrite(corev1.ResourceQuotaStatus{Hard: q.Spec.Hard, Used: used})
	w.CountedAt = s.Revision()
	s.Add(w)
}

// countable reports whether any served resource is charged under this name.
func countable(v reconcile.View, name corev1.ResourceName) bool {
	for _, res := range v.Registry().All() {
		gr := res.GroupResource()
		if res.Namespaced && !quota.Ignored(gr) && len(quota.Names(gr, []corev1.ResourceName{name})) > 0 {
			return true
		}
	}
	return false
}

// incompleteQuotas returns the quotas that lack a usage, which a new CRD may supply.
func incompleteQuotas(v reconcile.View, _ reconcile.Object) (keys []reconcile.Key) {
	for _, q := range reconcile.Typed[*corev1.ResourceQuota](v.List(reconcile.ResourceQuotas, "", nil)) {
		if len(q.Status.Used) < len(q.Spec.Hard) {
			keys = append(keys, reconcile.NameKey(q))
		}
	}
	return keys
}

// changedQuota wakes a quota whose limits are new.
func changedQuota(v reconcile.View, c reconcile.Object) []reconcile.Key {
	q, _ := c.Now.(*corev1.ResourceQuota)
	if q == nil || equality.Semantic.DeepEqual(q.Status.Hard, q.Spec.Hard) {
		return nil
	}
	return reconcile.Itself(v, c)
}

// chargedQuotas gives the quotas of the namespace that count such an object, when its use has changed.
func chargedQuotas(v reconcile.View, c reconcile.Object) []reconcile.Key {
	namespace := reconcile.Meta(c.Current()).GetNamespace()
	if namespace == "" || c.Prev == nil || quota.Ignored(c.Resource) {
		return nil
	}
	var keys []reconcile.Key
	for _, q := range reconcile.Typed[*corev1.ResourceQuota](v.List(reconcile.ResourceQuotas, namespace, nil)) {
		if len(quota.Names(c.Resource, quota.Keys(q.Spec.Hard))) == 0 {
			continue
		}
		if c.Now != nil && quota.Matches(q, c.Resource, c.Now) == quota.Matches(q, c.Resource, c.Prev) &&
			equality.Semantic.DeepEqual(quota.Usage(c.Resource, c.Now, v.Now()), quota.Usage(c.Resource, c.Prev, v.Now())) {
			continue
		}
		keys = append(keys, reconcile.NameKey(q))
	}
	return keys
}
