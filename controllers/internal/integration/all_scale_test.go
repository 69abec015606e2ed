package integration

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api/kinds"
	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/replicaset"
	"kuberow/controllers/internal/statefulset"
)

// BenchmarkSets looks once at sets of ten pods each in one namespace, whose pods share a label. A set must not cost more where
// there are more of them: compare the sizes of one run.
func BenchmarkSets(b *testing.B) {
	for _, kind := range []string{"ReplicaSet", "StatefulSet"} {
		for _, sets := range []int{50, 500} {
			b.Run(fmt.Sprintf("%s/%d", kind, sets), func(b *testing.B) {
				e := controllertest.New(b)
				e.Create(reconcile.ServiceAccounts, &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "default"}})
				var all sync.WaitGroup
				for i := range sets {
					all.Go(func() { createSet(e, kind, fmt.Sprintf("s%d", i)) })
				}
				all.Wait()
				b.ResetTimer()
				for range b.N { // a new runner looks at everything
					if err := e.Runner(1, replicaset.New(), statefulset.New()).RunUntilQuiet(b.Context()); err != nil {
						b.Fatal(err)
					}
				}
				b.ReportMetric(float64(b.Elapsed()/time.Microsecond)/float64(b.N*sets), "µs/set")
			})
		}
	}
}

// createSet makes a set and its pods.
func createSet(e *controllertest.Env, kind, name string) {
	create := func(gr reconcile.Resource, name string, obj runtime.Object) runtime.Object {
		out, err := e.REST.Client().Create(context.Background(), kinds.Write{
			User: e.Admin, Agent: "test", Resource: gr, Namespace: "default", Name: name, Object: obj})
		if err != nil {
			e.T.Error(err)
		}
		return out
	}
	replicas, own := int32(10), map[string]string{"app": "all", "set": name}
	template := corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: own}, Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "c", Image: "x"}}}}
	selector, m := &metav1.LabelSelector{MatchLabels: own}, metav1.ObjectMeta{Namespace: "default", Name: name}
	gr := reconcile.ReplicaSets
	var set runtime.Object = &appsv1.ReplicaSet{ObjectMeta: m, Spec: appsv1.ReplicaSetSpec{Replicas: &replicas, Selector: selector, Template: *template.DeepCopy()}}
	if kind == "StatefulSet" {
		gr = reconcile.StatefulSets
		set = &appsv1.StatefulSet{ObjectMeta: m, Spec: appsv1.StatefulSetSpec{Replicas: &replicas, Selector: selector, Template: template, ServiceName: "all"}}
	}
	owner := metav1.NewControllerRef(create(gr, name, set).(metav1.Object), appsv1.SchemeGroupVersion.WithKind(kind))
	for i := range replicas {
		pod := fmt.Sprintf("%s-%d", name, i)
		create(reconcile.Pods, pod, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: pod, Labels: own,
			OwnerReferences: []metav1.OwnerReference{*owner}}, Spec: *template.Spec.DeepCopy()})
	}
}
