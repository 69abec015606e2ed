package integration

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	nodev1 "k8s.io/api/node/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/fixture"
	"kuberow/controllers/internal/reconcile"
)

// A quantity such as 0.5Gi holds a pointer, so adding to a shallow copy changes the original.
func TestOverheadDoesNotChangeAPod(t *testing.T) {
	memory := func(text string) corev1.ResourceList { return corev1.ResourceList{"memory": resource.MustParse(text)} }
	e := controllertest.New(t)
	r := e.Runner(1, fixture.Controllers(1)...)
	meta := metav1.ObjectMeta{Namespace: "default", Name: "web"}
	e.Create(nodev1.Resource("runtimeclasses"), &nodev1.RuntimeClass{
		ObjectMeta: metav1.ObjectMeta{Name: "sandbox"}, Handler: "runc", Overhead: &nodev1.Overhead{PodFixed: memory("10Mi")},
	})
	e.Create(reconcile.ResourceQuotas,
		&corev1.ResourceQuota{ObjectMeta: meta, Spec: corev1.ResourceQuotaSpec{Hard: memory("9Gi")}})
	fixture.Run(t, r)
	e.Create(reconcile.Pods, &corev1.Pod{ObjectMeta: meta, Spec: corev1.PodSpec{
		RuntimeClassName: new("sandbox"),
		Resources:        &corev1.ResourceRequirements{Limits: memory("1.5Gi")},
		Containers: []corev1.Container{
			{Name: "c", Image: "nginx", Resources: corev1.ResourceRequirements{Requests: memory("0.5Gi")}},
		},
	}})
	fixture.Run(t, r)
	spec := controllertest.Get[*corev1.Pod](e, reconcile.Pods, "default", "web").Spec
	got := spec.Resources.Requests.Memory().String() + " " + spec.Resources.Limits.Memory().String()
	if spec.NodeName == "" || got != "512Mi 1536Mi" {
		t.Errorf("the pod has node %q, and the request and limit %s", spec.NodeName, got)
	}
}

func TestMutationOfACachedObjectIsDetected(t *testing.T) {
	e := controllertest.New(t)
	check := e.REST.Objects().DetectMutations()
	e.Create(reconcile.ConfigMaps, fixture.ConfigMap("a"))
	before := check()
	controllertest.Get[*corev1.ConfigMap](e, reconcile.ConfigMaps, "default", "a").Immutable = new(true)
	if after := check(); before != nil || after == nil {
		t.Errorf("got %v before the mutation, and %v after it", before, after)
	}
}
