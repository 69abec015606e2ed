package integration

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/controllers/controllertest"
	nodes "kuberow/controllers/internal/node"
	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/podsupport"
)

// What others put into a node's status stays there through heartbeats: extended resources, conditions, attached volumes.
func TestANodesStatusIsNotItsKubeletsAlone(t *testing.T) {
	c := nodes.NodeFleet(nodes.Fleet{Names: []string{"node-1"}})
	v := controllertest.NewView(t)
	step := func() int {
		out := c.Step(v, []reconcile.Key{{Name: "node-1"}})
		v.Apply(out, len(out.Writes))
		return len(out.Writes)
	}
	for step() > 0 {
	}
	n := v.Get(reconcile.Nodes, "", "node-1").(*corev1.Node)
	const gpu, npd = corev1.ResourceName("example.com/gpu"), corev1.NodeConditionType("KernelDeadlock")
	n.Status.Capacity[gpu] = resource.MustParse("4")
	n.Status.Conditions = append(n.Status.Conditions, corev1.NodeCondition{Type: npd, Status: corev1.ConditionFalse})
	n.Status.VolumesAttached = []corev1.AttachedVolume{{Name: "disk"}}
	n.Status.Conditions[0].Status = corev1.ConditionUnknown
	look := func(when string) {
		t.Helper()
		s := v.Get(reconcile.Nodes, "", "node-1").(*corev1.Node).Status
		if got := s.Allocatable[gpu]; got.Value() != 4 || s.Conditions[len(s.Conditions)-1].Type != npd || len(s.VolumesAttached) != 1 {
			t.Errorf("%s: %+v", when, s)
		}
		if s.Conditions[0].Status != corev1.ConditionFalse {
			t.Errorf("%s: the kubelet's own condition is %+v", when, s.Conditions[0])
		}
	}
	if step() == 0 {
		t.Error("nothing is written though the status is not what the kubelet says")
	}
	look("at once")
	if n := step(); n != 0 {
		t.Errorf("%d writes though nothing changed", n)
	}
	v.Time = v.Time.Add(5 * time.Minute)
	if step() == 0 {
		t.Error("no heartbeat after five minutes")
	}
	look("after a heartbeat")
}

// Nodes are in zones in turn, and each has its own size; the last size is that of all others.
func TestNodesDiffer(t *testing.T) {
	size := func(cpu string) corev1.ResourceList {
		return corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(cpu)}
	}
	fleet := nodes.Fleet{Names: nodes.FleetNames(4), Zones: []string{"a", "b", "c"}, Capacity: []corev1.ResourceList{size("8"), size("2")}}
	c, v := nodes.NodeFleet(fleet), controllertest.NewView(t)
	out := c.Step(v, []reconcile.Key{{}})
	v.Apply(out, len(out.Writes))
	for name, want := range map[string]string{"node-1": "a 8", "node-2": "b 2", "node-3": "c 2", "node-4": "a 2"} {
		n := v.Get(reconcile.Nodes, "", name).(*corev1.Node)
		if got := n.Labels[corev1.LabelTopologyZone] + " " + n.Status.Capacity.Cpu().String(); got != want {
			t.Errorf("%s: zone and cpu %s, want %s", name, got, want)
		}
	}
}

// A kubelet that starts beside running containers does not say that its nodes are not ready before it has heard of its engine.
func TestANodeStaysReadyWhileItsKubeletStarts(t *testing.T) {
	starting, status := false, corev1.ConditionTrue
	c, v := nodes.NodeFleet(nodes.Fleet{Names: []string{"node-1"}, Starting: func() bool { return starting },
		Conditions: func(now metav1.Time) []corev1.NodeCondition {
			return []corev1.NodeCondition{{Type: corev1.NodeReady, Status: status, LastHeartbeatTime: now}}
		}}), controllertest.NewView(t)
	look := func() corev1.ConditionStatus {
		out := c.Step(v, []reconcile.Key{{Name: "node-1"}})
		v.Apply(out, len(out.Writes))
		return v.Get(reconcile.Nodes, "", "node-1").(*corev1.Node).Status.Conditions[0].Status
	}
	look()
	starting, status = true, corev1.ConditionFalse
	if got := look(); got != corev1.ConditionTrue {
		t.Errorf("while the kubelet starts Ready is %s", got)
	}
	starting = false
	if got := look(); got != corev1.ConditionFalse {
		t.Errorf("the engine does not answer, and Ready is %s", got)
	}
}

func TestAbilityConditionsFollowTheEngine(t *testing.T) {
	var gaps podsupport.Gaps
	conditions := func(metav1.Time) []corev1.NodeCondition {
		return append(gaps.Conditions(), corev1.NodeCondition{Type: corev1.NodeReady})
	}
	c := nodes.NodeFleet(nodes.Fleet{Names: []string{"node-1"}, Conditions: conditions})
	v := controllertest.NewView(t)
	for _, gaps = range []podsupport.Gaps{nil, {{Ability: podsupport.AppArmor}}, nil} {
		out := c.Step(v, []reconcile.Key{{Name: "node-1"}})
		v.Apply(out, len(out.Writes))
		got := v.Get(reconcile.Nodes, "", "node-1").(*corev1.Node).Status.Conditions
		if len(got) != len(gaps)+1 || got[len(gaps)].Type != corev1.NodeReady {
			t.Errorf("with the gaps %v, the conditions are %+v", gaps, got)
		}
	}
}

func TestCordonRecordsTheKubeletsEvents(t *testing.T) {
	fleet := nodes.Fleet{Names: []string{"node-1"}}
	c := nodes.NodeFleet(fleet)
	v := controllertest.NewView(t)
	step := func() (events string) {
		out := c.Step(v, []reconcile.Key{{Name: "node-1"}})
		v.Apply(out, len(out.Writes))
		for _, w := range out.Writes {
			if w.Event != nil {
				events += w.Event.Message
			}
		}
		return events
	}
	step()
	for _, change := range []struct {
		cordoned, restart bool
		want              string
	}{
		{cordoned: true, want: "Node node-1 status is now: NodeNotSchedulable"},
		{cordoned: true},
		{cordoned: true, restart: true},
		{cordoned: false, want: "Node node-1 status is now: NodeSchedulable"},
	} {
		if change.restart {
			c = nodes.NodeFleet(fleet)
		}
		v.Get(reconcile.Nodes, "", "node-1").(*corev1.Node).Spec.Unschedulable = change.cordoned
		if got := step(); got != change.want {
			t.Errorf("%+v: got %q", change, got)
		}
	}
}
