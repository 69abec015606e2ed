package scheduler_test

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/controllers"
	"kuberow/controllers/controllertest"
	"kuberow/controllers/scheduler"
)

// BenchmarkStep is one step over many pods and a thousand nodes. It must not cost pods times nodes times pods.
func BenchmarkStep(b *testing.B) {
	replica := func(p *corev1.Pod) {
		yes := true
		p.Labels = map[string]string{"app": "web"}
		p.OwnerReferences = []metav1.OwnerReference{{Kind: "ReplicaSet", Name: "web", UID: "web", Controller: &yes}}
	}
	requests := func(p *corev1.Pod) {
		p.Spec.Containers[0].Resources.Requests = corev1.ResourceList{
			corev1.ResourceCPU: resource.MustParse("10m"), corev1.ResourceMemory: resource.MustParse("16Mi")}
	}
	web := &metav1.LabelSelector{MatchLabels: map[string]string{"app": "web"}}
	apart := func(p *corev1.Pod) {
		terms := []corev1.PodAffinityTerm{{TopologyKey: "kubernetes.io/hostname", LabelSelector: web}}
		p.Spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: terms}}
	}
	spread := func(p *corev1.Pod) {
		p.Spec.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{
			{MaxSkew: 1, TopologyKey: "zone", WhenUnsatisfiable: corev1.DoNotSchedule, LabelSelector: web}}
	}
	ratherApart := func(p *corev1.Pod) {
		terms := []corev1.WeightedPodAffinityTerm{{Weight: 1, PodAffinityTerm: term("web")[0]}}
		anti := &corev1.PodAntiAffinity{PreferredDuringSchedulingIgnoredDuringExecution: terms}
		p.Spec.Affinity = &corev1.Affinity{PodAntiAffinity: anti}
	}
	ratherSpread := func(p *corev1.Pod) {
		spread(p)
		p.Spec.TopologySpreadConstraints[0].WhenUnsatisfiable = corev1.ScheduleAnyway
	}
	type changes = []func(*corev1.Pod)
	for _, test := range []struct {
		name    string
		placed  int
		old     changes
		waiting int
		new     changes
	}{
		{"replicas", 0, nil, 10000, changes{replica, requests}},
		{"a few more of ten thousand", 10000, changes{replica, requests}, 10, changes{replica, requests}},
		{"anti-affinity", 0, nil, 1000, changes{replica, apart}},
		{"spread", 0, nil, 1000, changes{replica, spread}},
		{"preferred anti-affinity", 0, nil, 1000, changes{replica, ratherApart}},
		{"soft spread", 0, nil, 1000, changes{replica, ratherSpread}},
		{"no room", 4000, changes{asks("1")}, 10000, changes{asks("1")}},
		{"preempting", 4000, changes{asks("1")}, 1000, changes{asks("2"), weighs(1)}},
	} {
		b.Run(test.name, func(b *testing.B) {
			const nodes = 1000
			var objs []runtime.Object
			for i := range nodes {
				objs = append(objs, node(fmt.Sprintf("n%d", i), func(n *corev1.Node) { n.Labels["zone"] = fmt.Sprint(i % 3) }))
			}
			for i := range test.placed {
				objs = append(objs, pod(fmt.Sprintf("old%d", i), append(test.old, on(fmt.Sprintf("n%d", i%nodes)))...))
			}
			for i := range test.waiting {
				objs = append(objs, pod(fmt.Sprintf("new%d", i), test.new...))
			}
			v := controllertest.NewView(b, objs...)
			for b.Loop() {
				if out := scheduler.New().Step(v, []controllers.Key{{}}); len(out.Writes) < test.waiting {
					b.Fatalf("%d writes for %d pods", len(out.Writes), test.waiting)
				}
			}
			b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*test.waiting), "µs/pod")
		})
	}
}
