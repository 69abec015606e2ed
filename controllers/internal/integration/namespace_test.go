package integration

import (
	"context"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"

	"kuberow/controllers"
	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/fixture"
	"kuberow/controllers/internal/reconcile"
)

func TestDeletedNamespaceIsEmptiedAfterTheDelay(t *testing.T) {
	const delay = 5 * time.Second
	e := controllertest.New(t)
	team := func() *corev1.Namespace {
		return controllertest.Get[*corev1.Namespace](e, reconcile.Namespaces, "", "team")
	}
	e.Create(reconcile.Namespaces, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "team"}})
	for _, name := range []string{"in-manifest", "other"} {
		e.Create(reconcile.ConfigMaps, &corev1.ConfigMap{
			ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: name},
		})
	}
	e.Delete(reconcile.Namespaces, "", "team", "")
	revision := e.Store.Revision()
	deleted := team().DeletionTimestamp.Time

	clock := clocktesting.NewFakeClock(deleted.Add(delay - time.Millisecond))
	list, err := reconcile.Select(controllers.All(controllers.Options{NamespaceDelay: delay}), []string{"namespace"})
	if err != nil {
		t.Fatal(err)
	}
	r, err := reconcile.NewRunner(reconcile.Config{
		Store: e.Store, Client: e.REST.Client(), Registry: e.Registry, Cluster: e.Cluster,
		Controllers: list, Clock: clock, Logger: controllertest.Quiet(), Parallel: 1,
	})
	if err != nil {
		t.Fatal(err)
	}
	fixture.Run(t, r)
	e.Delete(reconcile.ConfigMaps, "team", "in-manifest", "") // fails the test if the object is already gone

	// The clock is stopped, so Settled can only time out, however slow the machine is.
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	if r.Settled(ctx, revision) == nil {
		t.Error("the deletion settled before the namespace was emptied")
	}

	clock.Step(time.Millisecond)
	fixture.Run(t, r)
	if ns := team(); ns != nil {
		t.Fatalf("the namespace still exists after the delay: %+v", ns.Status)
	}
	if err := r.Settled(t.Context(), revision); err != nil {
		t.Error(err)
	}
}

func TestNamespaceGoesWithAllInIt(t *testing.T) {
	e := controllertest.New(t)
	r := e.Runner(1, fixture.Controllers(1)...)
	e.Create(reconcile.Namespaces, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "team"}})
	d := fixture.Deployment("web", 2)
	d.Namespace = "team"
	e.Create(reconcile.Deployments, d)
	fixture.Run(t, r)
	if controllertest.Get[*corev1.ServiceAccount](e, reconcile.ServiceAccounts, "team", "default") == nil ||
		controllertest.Get[*corev1.ConfigMap](e, reconcile.ConfigMaps, "team", "kube-root-ca.crt") == nil {
		t.Error("the namespace has no default service account or no CA")
	}
	e.Delete(reconcile.Namespaces, "", "team", "")
	ctx, cancel := context.WithTimeout(t.Context(), fixture.Timeout)
	defer cancel()
	for controllertest.Get[*corev1.Namespace](e, reconcile.Namespaces, "", "team") != nil {
		before := e.Store.Revision()
		fixture.Run(t, r)
		if e.Store.Revision() == before {
			t.Fatalf("the namespace stays: %+v",
				controllertest.Get[*corev1.Namespace](e, reconcile.Namespaces, "", "team"))
		}
		if ctx.Err() != nil {
			t.Fatal(ctx.Err())
		}
	}
	if n := len(controllertest.List[*corev1.ConfigMap](e, reconcile.ConfigMaps, "team")); n != 0 {
		t.Errorf("%d config maps are left", n)
	}
}
