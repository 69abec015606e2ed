package integration

import (
	"fmt"
	"slices"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/autoscaler"
	"kuberow/controllers/internal/fixture"
	"kuberow/controllers/internal/reconcile"
)

func TestAnAutoscalerWithoutMetricsKeepsTheBounds(t *testing.T) {
	const why = "failed to get cpu utilization: unable to get metrics for resource cpu: unable to fetch metrics from resource metrics API: " +
		"the server could not find the requested resource (get pods.metrics.k8s.io)"
	least, half := int32(3), int32(50)
	h := &autoscalingv2.HorizontalPodAutoscaler{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "h", Generation: 1},
		Spec: autoscalingv2.HorizontalPodAutoscalerSpec{MinReplicas: &least, MaxReplicas: 5,
			ScaleTargetRef: autoscalingv2.CrossVersionObjectReference{APIVersion: "apps/v1", Kind: "Deployment", Name: "web"},
			Metrics: []autoscalingv2.MetricSpec{{Type: autoscalingv2.ResourceMetricSourceType, Resource: &autoscalingv2.ResourceMetricSource{
				Name: corev1.ResourceCPU, Target: autoscalingv2.MetricTarget{Type: autoscalingv2.UtilizationMetricType, AverageUtilization: &half}}}}}}
	for size, test := range map[int32]struct {
		told   []string
		active string
		scaled int32
	}{
		0: {[]string{"mutate horizontalpodautoscalers/status h"}, "ScalingDisabled", 0},
		2: {[]string{"mutate deployments/scale web", "  event Normal SuccessfulRescale: New size: 3; reason: Current number of replicas below Spec.MinReplicas",
			"  mutate horizontalpodautoscalers/status h"}, "", 3},
		4: {[]string{"event Warning FailedGetResourceMetric: " + why,
			"event Warning FailedComputeMetricsReplicas: invalid metrics (1 invalid out of 1), first error is: failed to get cpu resource metric value: " + why,
			"mutate horizontalpodautoscalers/status h"}, "FailedGetResourceMetric", 4},
		9: {[]string{"mutate deployments/scale web", "  event Normal SuccessfulRescale: New size: 5; reason: Current number of replicas above Spec.MaxReplicas",
			"  mutate horizontalpodautoscalers/status h"}, "", 5},
	} {
		t.Run(fmt.Sprint(size), func(t *testing.T) {
			v := controllertest.NewView(t, h.DeepCopy(), fixture.Deployment("web", size))
			out := autoscaler.New(autoscaler.Config{}).Step(v, []reconcile.Key{{Namespace: "default", Name: "h"}})
			if got := v.Told(out); !slices.Equal(got, test.told) {
				t.Errorf("got  %q\nwant %q", got, test.told)
			}
			active := ""
			for _, c := range v.Changed(out, reconcile.HorizontalPodAutoscalers, "default", "h").(*autoscalingv2.HorizontalPodAutoscaler).Status.Conditions {
				if c.Type == autoscalingv2.ScalingActive {
					active = c.Reason
				}
			}
			if active != test.active {
				t.Errorf("ScalingActive: %q, want %q", active, test.active)
			}
			if got := *v.Changed(out, reconcile.Deployments, "default", "web").(*appsv1.Deployment).Spec.Replicas; got != test.scaled {
				t.Errorf("size %d, want %d", got, test.scaled)
			}
		})
	}
}

func TestAnAutoscalerScalesThroughTheScaleSubresource(t *testing.T) {
	e := controllertest.New(t)
	r := e.Runner(1, fixture.Controllers(1)...)
	fixture.Run(t, r)
	least := int32(3)
	e.Create(reconcile.Deployments, fixture.Deployment("web", 2))
	e.Create(reconcile.HorizontalPodAutoscalers, &autoscalingv2.HorizontalPodAutoscaler{
		TypeMeta:   metav1.TypeMeta{APIVersion: "autoscaling/v2", Kind: "HorizontalPodAutoscaler"},
		ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "h"},
		Spec: autoscalingv2.HorizontalPodAutoscalerSpec{MinReplicas: &least, MaxReplicas: 5,
			ScaleTargetRef: autoscalingv2.CrossVersionObjectReference{APIVersion: "apps/v1", Kind: "Deployment", Name: "web"}}})
	fixture.Run(t, r)
	d := controllertest.Get[*appsv1.Deployment](e, reconcile.Deployments, "default", "web")
	h := controllertest.Get[*autoscalingv2.HorizontalPodAutoscaler](e, reconcile.HorizontalPodAutoscalers, "default", "h")
	if d.Status.ReadyReplicas != 3 || h.Status.DesiredReplicas != 3 || h.Status.LastScaleTime == nil {
		t.Errorf("%d pods ready, autoscaler %+v", d.Status.ReadyReplicas, h.Status)
	}
}

// A change to the target queues no step. The autoscaler looks it up in the history, so that cause is a guess.
func TestCauseOfAutoscaling(t *testing.T) {
	for name, c := range map[string]struct {
		size, resized int32
		cause         string
		inferred      bool
	}{
		"a new autoscaler": {size: 9, cause: "/registry/horizontalpodautoscalers/default/h"},
		"a resized target": {size: 2, resized: 9, cause: "/registry/deployments/default/web", inferred: true},
	} {
		t.Run(name, func(t *testing.T) {
			e := controllertest.New(t)
			r := e.Runner(1, autoscaler.New(autoscaler.Config{}))
			e.Create(reconcile.Deployments, fixture.Deployment("web", c.size))
			fixture.Run(t, r)
			target := autoscalingv2.CrossVersionObjectReference{APIVersion: "apps/v1", Kind: "Deployment", Name: "web"}
			e.Create(reconcile.HorizontalPodAutoscalers, &autoscalingv2.HorizontalPodAutoscaler{
				TypeMeta:   metav1.TypeMeta{APIVersion: "autoscaling/v2", Kind: "HorizontalPodAutoscaler"},
				ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "h"},
				Spec:       autoscalingv2.HorizontalPodAutoscalerSpec{MaxReplicas: 5, ScaleTargetRef: target},
			})
			if c.resized > 0 {
				e.Mutate(reconcile.Deployments, "default", "web", "", func(o runtime.Object) {
					o.(*appsv1.Deployment).Spec.Replicas = &c.resized
				})
			}
			fixture.Run(t, r)

			var cause string
			var inferred bool
			err := e.Store.Reader().QueryRowContext(t.Context(), `SELECT cause.key, scaling.cause_inferred
				FROM request AS scaling JOIN request AS cause ON cause.revision = scaling.cause_revision
				WHERE scaling.key = '/registry/deployments/default/web'`).Scan(&cause, &inferred)
			if err != nil || cause != c.cause || inferred != c.inferred {
				t.Errorf("got the cause %q, inferred: %t (%v); want %q, %t", cause, inferred, err, c.cause, c.inferred)
			}
		})
	}
}

func TestTwoAutoscalersOfTheSamePodsComputeNothing(t *testing.T) {
	of := func(name string) *autoscalingv2.HorizontalPodAutoscaler {
		return &autoscalingv2.HorizontalPodAutoscaler{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: name},
			Spec: autoscalingv2.HorizontalPodAutoscalerSpec{MaxReplicas: 5, Metrics: make([]autoscalingv2.MetricSpec, 1),
				ScaleTargetRef: autoscalingv2.CrossVersionObjectReference{APIVersion: "apps/v1", Kind: "Deployment", Name: "web"}}}
	}
	web := fixture.Deployment("web", 3)
	p := fixture.Pod("web-1", nil, controllertest.Now)
	p.Labels = web.Spec.Selector.MatchLabels
	v := controllertest.NewView(t, of("a"), of("b"), web, p)
	why := "pods by selector " + metav1.FormatLabelSelector(web.Spec.Selector) + " are controlled by more than one HPA (e.g. [default/a default/b])"
	want := []string{"event Warning AmbiguousSelector: " + why, "event Warning FailedComputeMetricsReplicas: " + why, "mutate horizontalpodautoscalers/status a"}
	if got := v.Told(autoscaler.New(autoscaler.Config{}).Step(v, []reconcile.Key{{Namespace: "default", Name: "a"}})); !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

// Each has its own key, so that one whose target is slow or refuses does not hold up the others; and all are due at once.
func TestAutoscalersDoNotWaitForEachOther(t *testing.T) {
	var objs []runtime.Object
	var keys []reconcile.Key
	for _, name := range []string{"a", "b"} {
		objs = append(objs, fixture.Deployment(name, 9), &autoscalingv2.HorizontalPodAutoscaler{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: name},
			Spec: autoscalingv2.HorizontalPodAutoscalerSpec{MaxReplicas: 5,
				ScaleTargetRef: autoscalingv2.CrossVersionObjectReference{APIVersion: "apps/v1", Kind: "Deployment", Name: name}}})
		keys = append(keys, reconcile.Key{Namespace: "default", Name: name})
	}
	v := controllertest.NewView(t, objs...)
	out := autoscaler.New(autoscaler.Config{}).Step(v, keys)
	if len(out.Writes) != 2 || out.Writes[0].Key != keys[0] || out.Writes[1].Key != keys[1] {
		t.Errorf("writes %q", v.Told(out))
	}
	v.Time = v.Time.Add(3 * time.Second)
	later := autoscaler.New(autoscaler.Config{}).Step(v, keys[1:])
	if at := out.Again[keys[0]]; !at.Equal(later.Again[keys[1]]) || at.Sub(controllertest.Now) > 15*time.Second {
		t.Errorf("called again at %v and %v", out.Again, later.Again)
	}
}
