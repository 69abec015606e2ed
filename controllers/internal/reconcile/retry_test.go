package reconcile_test

import (
	"context"
	"sync"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"

	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/auth"
	"kuberow/controllers/internal/fixture"
	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/replicaset"
)

// runWithoutBackoff starts the controllers on a clock that stands still, so that no back-off ever ends. The returned
// function waits for every write so far, with Settled or with Quiet.
func runWithoutBackoff(t *testing.T, e *controllertest.Env, method string) (runner *reconcile.Runner, settle func()) {
	t.Helper()
	runner, err := reconcile.NewRunner(reconcile.Config{
		Store: e.Store, Client: e.REST.Client(), Registry: e.Registry, Cluster: e.Cluster,
		Controllers: []reconcile.Controller{replicaset.New(), auth.ServiceAccountDefault()},
		Clock:       clocktesting.NewFakeClock(time.Now()), Logger: controllertest.Quiet(),
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), fixture.Timeout)
	var running sync.WaitGroup
	running.Go(func() { _ = runner.Run(ctx) })
	t.Cleanup(running.Wait)
	t.Cleanup(cancel)
	return runner, func() {
		t.Helper()
		if method == "Quiet" {
			_, err = runner.Quiet(ctx, time.Hour)
		} else {
			err = runner.Settled(ctx, e.Store.Revision())
		}
		if err != nil {
			t.Fatalf("%s: %v", method, err)
		}
	}
}

func withContainer(rs *appsv1.ReplicaSet) {
	rs.Spec.Template.Spec.Containers = []corev1.Container{{Name: "web", Image: "nginx"}}
}

const countPods = `SELECT count(*) FROM live WHERE resource = 'pods'`

func TestARefusalSettlesUntilItsCauseIsGone(t *testing.T) {
	for _, method := range []string{"Settled", "Quiet"} {
		t.Run(method, func(t *testing.T) {
			e := controllertest.New(t)
			_, settle := runWithoutBackoff(t, e, method)
			web := fixture.ReplicaSet(3, withContainer)
			web.Spec.Template.Spec.ServiceAccountName = "robot"
			e.Create(reconcile.ReplicaSets, web)
			settle()
			if n := countOf(t, e, countPods); n != 0 {
				t.Fatalf("%d pods exist without their ServiceAccount", n)
			}
			e.Create(reconcile.ServiceAccounts, &corev1.ServiceAccount{
				ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "robot"},
			})
			settle()
			if n := countOf(t, e, countPods); n != 3 {
				t.Errorf("settled with %d pods, want 3", n)
			}
		})
	}
}

func TestAnEarlyRetryLeavesNoTrace(t *testing.T) {
	e := controllertest.New(t)
	_, settle := runWithoutBackoff(t, e, "Settled")
	settle()
	web := fixture.ReplicaSet(1, withContainer)
	web.Spec.Template.Spec.ServiceAccountName = "robot"
	e.Create(reconcile.ReplicaSets, web)
	settle()
	for _, name := range []string{"a", "b", "c"} {
		created := revisionOf(t, e.Create(reconcile.ConfigMaps, fixture.ConfigMap(name)))
		settle()
		if n := e.Store.Revision() - created; n != 0 {
			t.Errorf("waiting for an unrelated write added %d revisions", n)
		}
	}
}

func TestSettledWaitsForALateDefaultServiceAccount(t *testing.T) {
	e := controllertest.New(t)
	runner, settle := runWithoutBackoff(t, e, "Settled")
	runner.Stop([]string{auth.ServiceAccountDefault().Name})
	e.Create(reconcile.Namespaces, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "new"}})
	web := fixture.ReplicaSet(3, withContainer)
	web.Namespace = "new"
	e.Create(reconcile.ReplicaSets, web)
	settle()
	runner.Stop(nil)
	settle()
	if n := countOf(t, e, countPods); n != 3 {
		t.Errorf("settled with %d pods, want 3", n)
	}
}

func TestBackOffEndsEarlyRetries(t *testing.T) {
	e := controllertest.New(t)
	runner, settle := runWithoutBackoff(t, e, "Settled")
	settle()
	web := fixture.ReplicaSet(1, withContainer)
	web.Spec.Template.Spec.ServiceAccountName = "robot"
	e.Create(reconcile.ReplicaSets, web)
	settle()
	runner.BackOff()
	e.Create(reconcile.ServiceAccounts, &corev1.ServiceAccount{
		ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "robot"},
	})
	settle()
	if n := countOf(t, e, countPods); n != 0 {
		t.Errorf("%d pods were created before the end of the back-off", n)
	}
}
