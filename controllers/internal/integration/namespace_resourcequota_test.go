package integration

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/fixture"
	"kuberow/controllers/internal/namespace"
	"kuberow/controllers/internal/reconcile"
)

func TestQuotasCountWhatIsThere(t *testing.T) {
	e := controllertest.New(t)
	r := e.Runner(1, fixture.Controllers(1)...)
	fixture.Run(t, r)
	e.Create(reconcile.ResourceQuotas, &corev1.ResourceQuota{
		ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "q"},
		Spec: corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{
			corev1.ResourceConfigMaps: resource.MustParse("5"), corev1.ResourcePods: resource.MustParse("2")}},
	})
	fixture.Run(t, r)
	used := func(name corev1.ResourceName, want int64) {
		t.Helper()
		q := controllertest.Get[*corev1.ResourceQuota](e, reconcile.ResourceQuotas, "default", "q").Status.Used[name]
		if q.Value() != want {
			t.Errorf("used %s: %s, want %d", name, q.String(), want)
		}
	}
	used(corev1.ResourceConfigMaps, 1) // the cluster's CA
	e.Create(reconcile.ConfigMaps, fixture.ConfigMap("a"))
	fixture.Run(t, r)
	used(corev1.ResourceConfigMaps, 2)
	e.Delete(reconcile.ConfigMaps, "default", "a", "")
	fixture.Run(t, r)
	used(corev1.ResourceConfigMaps, 1)
	e.Create(reconcile.Deployments, fixture.Deployment("web", 4))
	fixture.Run(t, r)
	used(corev1.ResourcePods, 2)
}

// A charge whose object is not there yet is counted away; so whatever was changed is counted again.
func TestQuotasAreCountedAgain(t *testing.T) {
	five, one := resource.MustParse("5"), resource.MustParse("1")
	q := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "q"}}
	q.Spec.Hard = corev1.ResourceList{corev1.ResourceConfigMaps: five}
	q.Status.Hard, q.Status.Used = q.Spec.Hard, corev1.ResourceList{corev1.ResourceConfigMaps: one}
	key := reconcile.Key{Namespace: "default", Name: "q"}
	step := func(objs ...runtime.Object) (writes int, again time.Duration) {
		v := controllertest.NewView(t, objs...)
		out := namespace.ResourceQuota().Step(v, []reconcile.Key{key})
		if at, ok := out.Again[key]; ok {
			again = at.Sub(v.Now())
		}
		return len(out.Writes), again
	}
	if writes, again := step(q); writes != 1 || again != time.Second {
		t.Errorf("counted away: %d writes, again in %s", writes, again)
	}
	if writes, again := step(q, fixture.ConfigMap("a")); writes != 0 || again != 0 {
		t.Errorf("counted right: %d writes, again in %s", writes, again)
	}
}
