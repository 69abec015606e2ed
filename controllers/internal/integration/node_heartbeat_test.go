package integration

import (
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clocktesting "k8s.io/utils/clock/testing"

	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/fixture"
	nodes "kuberow/controllers/internal/node"
	"kuberow/controllers/internal/reconcile"
)

func TestNodeHealthIgnoresTheNodesClock(t *testing.T) {
	e := controllertest.New(t)
	clock := clocktesting.NewFakeClock(time.Now())
	start := func() *reconcile.Runner {
		r, err := reconcile.NewRunner(reconcile.Config{
			Store: e.Store, Client: e.REST.Client(), Registry: e.Registry, Cluster: e.Cluster, Clock: clock,
			Controllers: []reconcile.Controller{nodes.NodeLifecycle(nodes.Fleet{})}, Logger: controllertest.Quiet(),
		})
		if err != nil {
			t.Fatal(err)
		}
		fixture.Run(t, r)
		return r
	}
	// Each node reports through its Lease or its status, with a clock that is behind or ahead.
	workers := []struct {
		name  string
		lease bool
		skew  time.Duration
	}{{"a", true, -time.Hour}, {"b", true, time.Hour}, {"c", false, -time.Hour}, {"d", false, time.Hour}}
	for _, w := range workers {
		e.Create(reconcile.Nodes, node(w.name))
		e.Create(reconcile.Leases,
			&coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: "kube-node-lease", Name: w.name}})
	}
	heartbeat := func() {
		for _, w := range workers {
			now := clock.Now().Add(w.skew)
			if w.lease {
				e.Mutate(reconcile.Leases, "kube-node-lease", w.name, "", func(obj runtime.Object) {
					obj.(*coordinationv1.Lease).Spec.RenewTime = &metav1.MicroTime{Time: now}
				})
				continue
			}
			e.Mutate(reconcile.Nodes, "", w.name, "status", func(obj runtime.Object) {
				obj.(*corev1.Node).Status.Conditions[0].LastHeartbeatTime = metav1.NewTime(now)
			})
		}
	}
	annotate := func() {
		for _, w := range workers {
			change := func(obj runtime.Object) {
				obj.(metav1.Object).SetAnnotations(map[string]string{"at": clock.Now().String()})
			}
			e.Mutate(reconcile.Nodes, "", w.name, "", change)
			e.Mutate(reconcile.Leases, "kube-node-lease", w.name, "", change)
		}
	}
	r := start()
	expect := func(when string, seconds int, write func(), want corev1.ConditionStatus) {
		t.Helper()
		for range seconds / 10 {
			clock.Step(10 * time.Second)
			write()
			fixture.Run(t, r)
		}
		for _, n := range controllertest.List[*corev1.Node](e, reconcile.Nodes, "") {
			if got := n.Status.Conditions[0].Status; got != want {
				t.Fatalf("%s: node %s has Ready=%s, want %s", when, n.Name, got, want)
			}
		}
	}
	expect("with heartbeats", 70, heartbeat, corev1.ConditionTrue)
	expect("during the grace period", 50, func() {}, corev1.ConditionTrue)
	clock.Step(time.Hour)
	r = start()
	expect("during a new leader's grace period", 50, func() {}, corev1.ConditionTrue)
	expect("with a last heartbeat", 10, heartbeat, corev1.ConditionTrue)
	expect("with writes that are not heartbeats", 60, annotate, corev1.ConditionUnknown)
}
