package integration

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/fixture"
	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/replicaset"
)

var rsKey = reconcile.Key{Namespace: "default", Name: "rs"}

func stepReplicaSet(t *testing.T, objs ...runtime.Object) (*controllertest.View, reconcile.Outcome) {
	t.Helper()
	v := controllertest.NewView(t, objs...)
	return v, replicaset.New().Step(v, []reconcile.Key{rsKey})
}

func TestReplicaSetCreatesInDoublingBatches(t *testing.T) {
	_, out := stepReplicaSet(t, fixture.ReplicaSet(10))
	var sizes []int
	for _, w := range out.Writes {
		if w.Verb != reconcile.Create {
			continue
		}
		if w.Beside {
			sizes[len(sizes)-1]++
		} else {
			sizes = append(sizes, 1)
		}
	}
	if want := []int{1, 2, 4, 3}; !slices.Equal(sizes, want) {
		t.Errorf("batches: got %v, want %v", sizes, want)
	}
}

func TestReplicaSetTellsWhyItCannotCreate(t *testing.T) {
	v, out := stepReplicaSet(t, fixture.ReplicaSet(1))
	followed := out.Writes[0].Failed(errors.New("no room"))
	told := v.Told(reconcile.Outcome{Writes: followed})
	if want := []string{"event Warning FailedCreate: Error creating: no room", "mutate replicasets/status rs"}; !slices.Equal(told, want) {
		t.Errorf("after a failure: got %q, want %q", told, want)
	}
	rs := v.Changed(reconcile.Outcome{Writes: followed}, reconcile.ReplicaSets, "default", "rs").(*appsv1.ReplicaSet)
	if c := rs.Status.Conditions; len(c) != 1 || c[0].Type != appsv1.ReplicaSetReplicaFailure || c[0].Reason != "FailedCreate" || c[0].Message != "no room" {
		t.Errorf("conditions: %+v", c)
	}
}

func TestReplicaSetDeletesWhatIsMissedLeast(t *testing.T) {
	long, short := controllertest.Now.Add(-time.Hour), controllertest.Now.Add(-time.Second)
	rs := fixture.ReplicaSet(1)
	for name, test := range map[string]struct {
		pods []*corev1.Pod
		want string
	}{
		"unassigned": {[]*corev1.Pod{fixture.Pod("a", rs, long), fixture.Pod("b", rs, time.Time{}, func(p *corev1.Pod) { p.Spec.NodeName = "" })}, "b"},
		"pending":    {[]*corev1.Pod{fixture.Pod("a", rs, long), fixture.Pod("b", rs, time.Time{}, func(p *corev1.Pod) { p.Status.Phase = corev1.PodPending })}, "b"},
		"unready":    {[]*corev1.Pod{fixture.Pod("a", rs, long), fixture.Pod("b", rs, time.Time{})}, "b"},
		"cheap": {[]*corev1.Pod{fixture.Pod("a", rs, long), fixture.Pod("b", rs, long, func(p *corev1.Pod) {
			p.Annotations = map[string]string{corev1.PodDeletionCost: "-5"}
		})}, "b"},
		"young": {[]*corev1.Pod{fixture.Pod("a", rs, long), fixture.Pod("b", rs, short)}, "b"},
		"restarted": {[]*corev1.Pod{fixture.Pod("a", rs, long), fixture.Pod("b", rs, long, func(p *corev1.Pod) {
			p.Status.ContainerStatuses = []corev1.ContainerStatus{{RestartCount: 3}}
		})}, "b"},
	} {
		t.Run(name, func(t *testing.T) {
			objs := []runtime.Object{rs}
			for _, p := range test.pods {
				objs = append(objs, p)
			}
			v, out := stepReplicaSet(t, objs...)
			if told := v.Told(out); told[0] != "delete pods "+test.want {
				t.Errorf("got %q, want delete of %s", told, test.want)
			}
		})
	}
}

func TestReplicaSetAdoptsAndLetsGo(t *testing.T) {
	rs := fixture.ReplicaSet(2)
	other := fixture.Pod("lost", rs, controllertest.Now, func(p *corev1.Pod) { p.Labels = map[string]string{"app": "other"} })
	v, out := stepReplicaSet(t, rs, fixture.Pod("stray", nil, controllertest.Now), fixture.Pod("mine", rs, controllertest.Now), other)
	for name, want := range map[string]int{"stray": 1, "mine": 1, "lost": 0} {
		p := v.Changed(out, reconcile.Pods, "default", name).(*corev1.Pod)
		if len(p.OwnerReferences) != want {
			t.Errorf("%s: %d owners, want %d", name, len(p.OwnerReferences), want)
		}
	}
	for _, line := range v.Told(out) {
		if strings.HasPrefix(line, "create") || strings.HasPrefix(line, "delete") {
			t.Errorf("it has two pods, but wants to %s", line)
		}
	}
}

func TestReplicaSetCountsAvailability(t *testing.T) {
	rs := fixture.ReplicaSet(2, func(rs *appsv1.ReplicaSet) { rs.Spec.MinReadySeconds = 10 })
	v, out := stepReplicaSet(t, rs, fixture.Pod("a", rs, controllertest.Now.Add(-time.Minute)), fixture.Pod("b", rs, controllertest.Now.Add(-4*time.Second)))
	s := v.Changed(out, reconcile.ReplicaSets, "default", "rs").(*appsv1.ReplicaSet).Status
	if got := fmt.Sprint(s.Replicas, s.ReadyReplicas, s.AvailableReplicas); got != "2 2 1" {
		t.Errorf("replicas, ready, available: got %s, want 2 2 1", got)
	}
	if at := out.Again[rsKey]; !at.Equal(controllertest.Now.Add(6 * time.Second)) {
		t.Errorf("called again at %v, want when b is available", at)
	}
}
