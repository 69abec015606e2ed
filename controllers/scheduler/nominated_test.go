package scheduler_test

import (
	"context"
	"fmt"
	"maps"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api/kinds"
	"kuberow/controllers"
	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/scheduler"
)

func nominatedFor(node string) func(*corev1.Pod) {
	return func(p *corev1.Pod) { p.Status.NominatedNodeName = node }
}

// leaves says that a pod goes because it was preempted.
func leaves(p *corev1.Pod) {
	now := metav1.NewTime(controllertest.Now)
	p.DeletionTimestamp = &now
	p.Status.Conditions = []corev1.PodCondition{
		{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue, Reason: corev1.PodReasonPreemptionByScheduler}}
}

// The room that a preempting pod waits for is held against all that are not more important.
func TestNominatedPodsKeepTheirNode(t *testing.T) {
	vip := pod("vip", asks("4"), weighs(5), nominatedFor("a"))
	old := pod("old", asks("1"), on("a"), leaves)
	for name, test := range map[string]struct {
		objs objects
		want places
	}{
		"against a lesser one":  {objects{node("a"), old, vip, pod("p", asks("1"), weighs(4))}, places{"vip": "a", "p": ""}},
		"against an equal one":  {objects{node("a"), old, vip, pod("p", asks("1"), weighs(5))}, places{"vip": "a", "p": ""}},
		"not against a greater": {objects{node("a"), old, vip, pod("p", asks("1"), weighs(6))}, places{"vip": "a", "p": "a"}},
		"others go elsewhere": {objects{node("a"), node("b"), old, pod("big", on("b"), asks("3"), weighs(9)), vip, pod("p", asks("1"))},
			places{"vip": "a", "p": "b"}},
		"when it is free it goes there, though b is emptier": {objects{node("a"), node("b"),
			pod("x", on("a"), asks("1")), pod("p", asks("1"), nominatedFor("a"))},
			places{"p": "a"}},
		"it is no company yet":             {objects{node("a"), old, vip, pod("p", nearTo("vip"))}, places{"vip": "a", "p": ""}},
		"nobody can be preempted any more": {objects{node("a"), pod("x", on("a"), asks("1"), weighs(9)), vip}, places{"vip": ""}},
		"a greater one that evicts nobody leaves the nomination": {objects{node("a"), old, vip, pod("p", asks("4"), weighs(6))},
			places{"vip": "a", "p": "a"}},
		"a greater one takes the node": {objects{node("a"), pod("x", on("a"), asks("2")), vip, pod("p", asks("3"), weighs(6))},
			places{"vip": "", "p": "a"}},
	} {
		t.Run(name, func(t *testing.T) {
			v, out, _ := schedule(t, test.objs...)
			if got := placed(v, out); !maps.Equal(got, test.want) {
				t.Errorf("got %v, want %v", got, test.want)
			}
		})
	}
}

// A pod whose node is taken from it looks again, also when nothing else wakes it.
func TestDisplacedPodsLookAgain(t *testing.T) {
	v := controllertest.NewView(t, node("a"), pod("x", on("a"), asks("2")),
		pod("less", asks("4"), weighs(5), nominatedFor("a")), pod("p", asks("3"), weighs(6)))
	out := scheduler.New().Step(v, []reconcile.Key{{Namespace: "default", Name: "p"}})
	if got, want := placed(v, out), (map[string]string{"less": "", "p": "a"}); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if at := out.Again[reconcile.Key{Namespace: "default", Name: "less"}]; !at.Equal(v.Now()) {
		t.Errorf("again: %v", out.Again)
	}
}

// Each of many preempting pods finds a node of its own, also beyond those that are compared; nobody is sent off twice.
func TestManyPreemptInOneStep(t *testing.T) {
	const nodes = 250
	var objs []runtime.Object
	for i := range nodes {
		name := fmt.Sprintf("n%03d", i)
		objs = append(objs, node(name), pod("old-"+name, asks("3"), on(name)), pod("vip-"+name, asks("4"), weighs(1)))
	}
	objs = append(objs, pod("one-too-many", asks("4"), weighs(1)))
	v, out, _ := schedule(t, objs...)
	taken, gone := map[string]int{}, map[string]int{}
	for _, node := range placed(v, out) {
		taken[node]++
	}
	for _, w := range out.Writes {
		if w.Verb == reconcile.Delete {
			gone[w.Name]++
		}
	}
	if len(taken) != nodes+1 || taken[""] != 1 || len(gone) != nodes || gone["old-n249"] != 1 {
		t.Errorf("%d nodes are taken, %d pods have none, %d pods go", len(taken)-1, taken[""], len(gone))
	}
}

// Two pods make room for a third one, one after the other, and whoever replaces them stays out: two preemptions and no more.
func TestPreemptionComesToAnEnd(t *testing.T) {
	e := controllertest.New(t)
	all := controllers.All(controllers.Options{Fleet: controllers.Fleet{Names: controllers.FleetNames(1)}})
	r := e.Runner(1, append(all, scheduler.New())...)
	settle := func() {
		t.Helper()
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
		defer cancel()
		if err := r.RunUntilQuiet(ctx); err != nil {
			t.Fatal(err)
		}
	}
	e.Create(reconcile.PriorityClasses, &schedulingv1.PriorityClass{
		TypeMeta:   metav1.TypeMeta{APIVersion: "scheduling.k8s.io/v1", Kind: "PriorityClass"},
		ObjectMeta: metav1.ObjectMeta{Name: "high"}, Value: 1000})
	make := func(name, cpu, class string) {
		p := pod(name, asks(cpu), func(p *corev1.Pod) {
			p.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"}
			p.Spec.PriorityClassName, p.Spec.Containers[0].Image = class, "x"
		})
		e.Create(reconcile.Pods, p)
	}
	node := func(name string) string {
		return controllertest.Get[*corev1.Pod](e, reconcile.Pods, "default", name).Spec.NodeName
	}
	leave := func(name string) { // what a kubelet does when the containers have stopped
		now := int64(0)
		w := kinds.Write{User: e.Admin, Resource: reconcile.Pods, Namespace: "default", Name: name, GracePeriodSeconds: &now}
		if _, err := e.REST.Client().Delete(t.Context(), w); err != nil {
			t.Fatal(err)
		}
	}
	settle() // the default service account
	make("a", "16", "")
	make("b", "16", "")
	settle()
	make("vip", "32", "high")
	settle()
	for _, name := range []string{"a", "b"} {
		if node(name) != "node-1" || controllertest.Get[*corev1.Pod](e, reconcile.Pods, "default", name).DeletionTimestamp == nil {
			t.Fatalf("%s is not on its way out", name)
		}
		make("after-"+name, "16", "") // as a ReplicaSet replaces it at once
	}
	for _, name := range []string{"a", "b"} {
		leave(name)
		settle()
	}
	if node("vip") != "node-1" || node("after-a") != "" || node("after-b") != "" {
		t.Errorf("vip on %q, after-a on %q, after-b on %q", node("vip"), node("after-a"), node("after-b"))
	}
	preempted := 0
	for _, event := range controllertest.List[*corev1.Event](e, reconcile.Resource{Resource: "events"}, "default") {
		if event.Reason == "Preempted" {
			preempted++
		}
	}
	if preempted != 2 {
		t.Errorf("%d preemptions, want 2", preempted)
	}
}
