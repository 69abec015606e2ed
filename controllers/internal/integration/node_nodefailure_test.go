package integration

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clocktesting "k8s.io/utils/clock/testing"

	"kuberow/api/simulate"
	"kuberow/controllers"
	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/fixture"
)

func TestANodeFailsAsItsAnnotationSays(t *testing.T) {
	e := controllertest.New(t)
	clock := clocktesting.NewFakeClock(time.Now())
	r, err := controllers.NewRunner(controllers.Config{Store: e.Store, Client: e.REST.Client(), Registry: e.Registry, Cluster: e.Cluster,
		Objects: e.REST.Objects(), Controllers: fixture.Controllers(2), Logger: controllertest.Quiet(), Parallel: 1, Clock: clock})
	if err != nil {
		t.Fatal(err)
	}
	fixture.Run(t, r)
	fail := func(how string) {
		e.Mutate(controllers.Nodes, "", "node-1", "", func(obj runtime.Object) {
			obj.(*corev1.Node).Annotations = map[string]string{simulate.NodeFailure: how}
		})
		for range 9 { // a minute and a half, as nodes live through it
			fixture.Run(t, r)
			clock.Step(10 * time.Second)
		}
		fixture.Run(t, r)
	}
	status := func(c corev1.NodeConditionType) corev1.ConditionStatus {
		for _, have := range controllertest.Get[*corev1.Node](e, controllers.Nodes, "", "node-1").Status.Conditions {
			if have.Type == c {
				return have.Status
			}
		}
		return "missing"
	}
	for _, c := range []struct {
		how  string
		on   corev1.NodeConditionType
		want corev1.ConditionStatus
	}{
		{"memory-pressure", corev1.NodeMemoryPressure, corev1.ConditionTrue},
		{"not-ready", corev1.NodeReady, corev1.ConditionFalse},
		{"", corev1.NodeReady, corev1.ConditionTrue},
		{"silent", corev1.NodeReady, corev1.ConditionUnknown},
		{"", corev1.NodeReady, corev1.ConditionTrue},
	} {
		if fail(c.how); status(c.on) != c.want {
			t.Errorf("%q: condition %s is %s, want %s", c.how, c.on, status(c.on), c.want)
		}
	}
}
