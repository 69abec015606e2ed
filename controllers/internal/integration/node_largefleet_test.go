package integration

import (
	"slices"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/controllers/controllertest"
	nodes "kuberow/controllers/internal/node"
	"kuberow/controllers/internal/reconcile"
)

func TestNodesOfALargeFleetTakeTurnsToRenew(t *testing.T) {
	checkRenewals(t, false, []int{1002, 501, 501})
}

func TestDeterministicFleetRenewsAllLeases(t *testing.T) {
	checkRenewals(t, true, []int{1002, 1002})
}

func TestLargeFleetReportsUnchangedStatusLessOften(t *testing.T) {
	fleet := nodes.NodeFleet(nodes.Fleet{Names: nodes.FleetNames(1002)})
	v := controllertest.NewView(t)
	writesNodeAfter := func(d time.Duration) bool {
		v.Time = v.Time.Add(d)
		out := fleet.Step(v, []reconcile.Key{{Name: "node-1"}})
		v.Apply(out, len(out.Writes))
		return slices.ContainsFunc(out.Writes, func(w reconcile.Write) bool { return w.Resource == reconcile.Nodes })
	}
	if !writesNodeAfter(0) {
		t.Fatal("the node did not register")
	}
	if writesNodeAfter(9 * time.Minute) {
		t.Error("the node reported its status after 9 minutes")
	}
	if !writesNodeAfter(time.Minute) {
		t.Error("the node did not report its status after 10 minutes")
	}
}

func checkRenewals(t *testing.T, deterministic bool, perTick []int) {
	t.Helper()
	names := nodes.FleetNames(1002)
	var objects []runtime.Object
	for _, name := range names {
		objects = append(objects, node(name), &coordinationv1.Lease{
			ObjectMeta: metav1.ObjectMeta{Namespace: "kube-node-lease", Name: name},
		})
	}
	v := controllertest.NewView(t, objects...)
	fleet := nodes.NodeFleet(nodes.Fleet{Names: names, Deterministic: deterministic})
	renewals := map[string]int{}
	for tick, want := range perTick {
		got := 0
		for _, w := range fleet.Step(v, []reconcile.Key{{}}).Writes {
			if w.Resource == reconcile.Leases {
				got++
				renewals[w.Name]++
			}
		}
		if got != want {
			t.Errorf("tick %d renewed %d Leases, want %d", tick, got, want)
		}
	}
	for _, name := range names {
		if renewals[name] != 2 {
			t.Fatalf("%s renewed %d times, want 2", name, renewals[name])
		}
	}
}
