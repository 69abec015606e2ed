package integration

import (
	"database/sql"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	clocktesting "k8s.io/utils/clock/testing"

	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/fixture"
	nodes "kuberow/controllers/internal/node"
	"kuberow/controllers/internal/reconcile"
	"kuberow/sqlstore"
)

func TestAWriteLockStopsTheGracePeriodOfNodes(t *testing.T) {
	t.Parallel()
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	e := controllertest.New(t)
	e.Create(reconcile.Nodes, node("silent"))
	clock := clocktesting.NewFakeClock(time.Now())
	r, err := reconcile.NewRunner(reconcile.Config{
		Store: e.Store, Client: e.REST.Client(), Registry: e.Registry, Cluster: e.Cluster, Clock: clock,
		Controllers: []reconcile.Controller{nodes.NodeLifecycle(nodes.Fleet{})}, Logger: controllertest.Quiet(),
	})
	must(r, err)
	fixture.Run(t, r)
	expect := func(when string, seconds int, want corev1.ConditionStatus) {
		t.Helper()
		for range seconds / 10 {
			clock.Step(10 * time.Second)
			fixture.Run(t, r)
		}
		got := controllertest.List[*corev1.Node](e, reconcile.Nodes, "")[0].Status.Conditions[0].Status
		if got != want {
			t.Fatalf("%s: Ready=%s, want %s", when, got, want)
		}
	}
	expect("before the lock", 30, corev1.ConditionTrue)

	other, err := sql.Open("sqlite", "file:"+e.Store.Path()+"?_pragma=busy_timeout(300000)")
	must(other, err)
	defer func() { _ = other.Close() }()
	other.SetMaxOpenConns(1)
	must(other.ExecContext(t.Context(), `BEGIN IMMEDIATE`))
	if _, err := e.Store.Begin(t.Context()); sqlstore.CodeOf(err) != sqlstore.CodeBusy { // as for a heartbeat
		t.Fatalf("a write during the lock: %v", err)
	}
	expect("during the lock", 300, corev1.ConditionTrue)
	must(other.ExecContext(t.Context(), `ROLLBACK`))
	for last := int64(-1); last != e.Store.BlockedWrites(); { // housekeeping may still be waiting for the lock
		last = e.Store.BlockedWrites()
	}

	expect("after 50 seconds without a lock", 20, corev1.ConditionTrue)
	expect("after 70 seconds without a lock", 20, corev1.ConditionUnknown)
}
