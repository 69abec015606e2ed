package integration

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/fixture"
	"kuberow/controllers/internal/garbagecollector"
	"kuberow/controllers/internal/reconcile"
)

func TestOwnerWithoutCRD(t *testing.T) {
	child := fixture.ConfigMap("child")
	child.OwnerReferences = []metav1.OwnerReference{{APIVersion: "example.com/v1", Kind: "Ray", Name: "r", UID: "r"}}
	v := controllertest.NewView(t, child)
	c := garbagecollector.New()
	key := reconcile.Key{Resource: reconcile.ConfigMaps, Namespace: child.Namespace, Name: child.Name}

	out := c.Step(v, []reconcile.Key{key})
	if len(out.Writes) > 0 || !out.Again[key].After(v.Now()) {
		t.Errorf("unknown owner: got writes %q and retries %v, want only a retry", v.Told(out), out.Again)
	}
	got := v.Told(c.Step(v, []reconcile.Key{key, {UID: "r"}}))
	if want := []string{"delete configmaps child Background"}; !slices.Equal(got, want) {
		t.Errorf("deleted owner: got %q, want %q", got, want)
	}
}

func TestKindRemovedBeforeDeletionIsRead(t *testing.T) {
	e := controllertest.New(t)
	r := e.Runner(1, garbagecollector.New())
	owner := e.Create(reconcile.Deployments, fixture.Deployment("web", 0)).(metav1.Object)
	child := fixture.ConfigMap("child")
	child.OwnerReferences = []metav1.OwnerReference{
		{APIVersion: "apps/v1", Kind: "Deployment", Name: "web", UID: owner.GetUID()},
	}
	e.Create(reconcile.ConfigMaps, child)
	fixture.Run(t, r)

	e.Delete(reconcile.Deployments, "default", "web", "Background")
	e.Registry.Remove(reconcile.Deployments)
	fixture.Run(t, r)
	if left := controllertest.List[*corev1.ConfigMap](e, reconcile.ConfigMaps, "default"); len(left) > 0 {
		t.Errorf("%s outlived its owner", left[0].Name)
	}
}
