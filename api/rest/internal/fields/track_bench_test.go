package rest

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api/kinds"
	"kuberow/api/kinds/core"
)

// BenchmarkFieldTracking compares the fast paths with the plain one, for a new pod and for a change of its labels.
func BenchmarkFieldTracking(b *testing.B) {
	registry, err := kinds.NewRegistry(core.Resources()...)
	if err != nil {
		b.Fatal(err)
	}
	res := registry.Get(corev1.Resource("pods"))
	t := fieldTracker{&op{
		rest: New(Config{Registry: registry}), strategy: res.Strategy, manager: "bench",
		Context: kinds.Context{Resource: res, Version: res.Hub, Now: time.Now()},
	}}
	m, err := t.fieldManager(false)
	if err != nil {
		b.Fatal(err)
	}
	pod := &corev1.Pod{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"},
		ObjectMeta: metav1.ObjectMeta{Name: "web", UID: "1", Labels: map[string]string{"app": "web"}},
		Spec: corev1.PodSpec{Containers: []corev1.Container{{
			Name: "web", Image: "nginx", Ports: []corev1.ContainerPort{{ContainerPort: 80}},
			Env: []corev1.EnvVar{{Name: "A", Value: "1"}},
		}}},
	}
	t.defaults(pod)
	live, relabeled := pod.DeepCopy(), pod.DeepCopy()
	t.Update(nil, live)
	relabeled.Labels["tier"] = "front"
	run := func(name string, update func(live, obj runtime.Object)) {
		b.Run("create/"+name, func(b *testing.B) {
			for b.Loop() {
				update(nil, shallow(pod))
			}
		})
		b.Run("update/"+name, func(b *testing.B) {
			for b.Loop() {
				update(shallow(live), shallow(relabeled))
			}
		})
	}
	run("fast", t.Update)
	run("plain", func(live, obj runtime.Object) { t.compare(m, t.orEmpty(live), obj) })
}
