// Package autoscaler implements the HorizontalPodAutoscaler controller.
package autoscaler

import (
	"fmt"
	"slices"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/api/kinds"
	"kuberow/controllers/internal/reconcile"
)

// The HorizontalPodAutoscaler controller, as it is on a cluster without metrics: it keeps the target between minReplicas and
// maxReplicas, and says that it can compute nothing else. Key: an autoscaler, which is looked at when it is new or changed, and
// every 15 seconds: all at the same moment, since they are compared, but each by itself, since one must not wait for another.

const autoscalerPeriod = 15 * time.Second

var autoscalerKind = autoscalingv2.SchemeGroupVersion.WithKind("HorizontalPodAutoscaler")

// New is horizontal-pod-autoscaler-controller.
func New() reconcile.Controller {
	return reconcile.Controller{
		Name: "horizontal-pod-autoscaler-controller", Account: "horizontal-pod-autoscaler",
		For: reconcile.HorizontalPodAutoscalers,
		Keys: reconcile.Watches{reconcile.HorizontalPodAutoscalers: func(_ reconcile.View,
			c reconcile.Object) []reconcile.Key {
			if c.Now == nil ||
				(c.Prev != nil && reconcile.Meta(c.Now).GetGeneration() == reconcile.Meta(c.Prev).GetGeneration()) {
				return nil
			}
			return []reconcile.Key{reconcile.NameKey(c.Now)}
		}},
		Step: func(v reconcile.View, keys []reconcile.Key) reconcile.Outcome {
			all := scaledPods{}
			return reconcile.Each(reconcile.HorizontalPodAutoscalers,
				func(s *reconcile.Step, h *autoscalingv2.HorizontalPodAutoscaler) {
					syncAutoscaler(s, h, all)
				})(v, keys)
		},
	}
}

// syncAutoscaler keeps the target within the autoscaler's bounds and updates the status.
func syncAutoscaler(s *reconcile.Step, h *autoscalingv2.HorizontalPodAutoscaler, all scaledPods) {
	s.EventSource("horizontal-pod-autoscaler", autoscalerKind)
	s.RequeueAt(s.Now().Truncate(autoscalerPeriod).Add(autoscalerPeriod))
	a := &autoscale{Step: s, stored: h, h: h.DeepCopy(), all: all}
	target, err := a.target()
	if err != nil {
		a.Record(corev1.EventTypeWarning, "FailedGetScale", err.Error())
		a.condition(autoscalingv2.AbleToScale, corev1.ConditionFalse, "FailedGetScale", "the HPA controller was unable to get the target's current scale: "+err.Error())
		a.Add(a.store()...)
		return
	}
	a.condition(autoscalingv2.AbleToScale, corev1.ConditionTrue, "SucceededGetScale", "the HPA controller was able to get the target's current scale")
	least := int32(1)
	if a.h.Spec.MinReplicas != nil {
		least = *a.h.Spec.MinReplicas
	}
	switch {
	case target.size == 0 && least != 0:
		a.condition(autoscalingv2.ScalingActive, corev1.ConditionFalse, "ScalingDisabled", "scaling is disabled since the replica count of the target is zero")
		a.status(0, 0, nil)
	case target.size > a.h.Spec.MaxReplicas:
		a.rescale(target, a.h.Spec.MaxReplicas, "Current number of replicas above Spec.MaxReplicas")
		return
	case target.size < least:
		a.rescale(target, least, "Current number of replicas below Spec.MinReplicas")
		return
	default:
		a.compute(target)
	}
	a.Add(a.store()...)
}

// autoscale is one step of one autoscaler.
type autoscale struct {
	*reconcile.Step
	stored, h *autoscalingv2.HorizontalPodAutoscaler
	all       scaledPods
}

// scaleTarget is what is scaled.
type scaleTarget struct {
	obj      runtime.Object
	gr       schema.GroupResource
	scale    *kinds.Scale
	size     int32
	selector string
}

// target finds the object by its kind, and the way to its size.
func (a *autoscale) target() (*scaleTarget, error) {
	ref := a.h.Spec.ScaleTargetRef
	gv, err := schema.ParseGroupVersion(ref.APIVersion)
	if err != nil {
		return nil, err
	}
	for _, res := range a.Registry().All() {
		if res.Group != gv.Group || res.Kind != ref.Kind {
			continue
		}
		for _, sub := range res.Subresources {
			if sub.Scale == nil {
				continue
			}
			t := &scaleTarget{gr: res.GroupResource(), scale: sub.Scale, obj: a.Get(res.GroupResource(), a.h.Namespace, ref.Name)}
			if t.obj == nil {
				return nil, fmt.Errorf("%s %q not found", t.gr, ref.Name)
			}
			t.size, _, t.selector, err = sub.Scale.Get(t.obj)
			return t, err
		}
		return nil, fmt.Errorf("the server could not find the requested resource")
	}
	return nil, fmt.Errorf("no matches for kind %q in group %q", ref.Kind, gv.Group)
}

// rescale sets the target's size. What is said of it is stored when it is done.
func (a *autoscale) rescale(t *scaleTarget, size int32, why string) {
	w := reconcile.Mutation(a.Key, t.gr, "scale", t.obj, func(obj runtime.Object) error { return t.scale.Set(obj, size) })
	before := a.h.DeepCopy()
	w.Failed = func(err error) []reconcile.Write {
		f := &autoscale{Step: a.Step, stored: a.stored, h: before.DeepCopy()}
		f.condition(autoscalingv2.AbleToScale, corev1.ConditionFalse, "FailedUpdateScale", fmt.Sprintf("the HPA controller was unable to update the target scale: %v", err))
		f.status(t.size, f.h.Status.DesiredReplicas, nil)
		message := fmt.Sprintf("New size: %d; reason: %s; error: %v", size, why, err)
		return append([]reconcile.Write{f.Event(corev1.EventTypeWarning, "FailedRescale", message)}, f.store()...)
	}
	a.condition(autoscalingv2.AbleToScale, corev1.ConditionTrue, "SucceededRescale", fmt.Sprintf("the HPA controller was able to update the target scale to %d", size))
	a.condition(autoscalingv2.ScaledToZero, corev1.ConditionFalse, "NotScaledToZero", "the HPA controller did not scale the workload to zero")
	a.status(t.size, size, nil)
	a.h.Status.LastScaleTime = new(metav1.NewTime(a.Now()))
	event := a.Event(corev1.EventTypeNormal, "SuccessfulRescale", fmt.Sprintf("New size: %d; reason: %s", size, why))
	w.OnSuccess(append([]reconcile.Write{event}, a.store()...)...)
	a.Add(w)
}

// compute fails for every metric: nothing serves them. The first failure is told.
func (a *autoscale) compute(t *scaleTarget) {
	size := t.size
	if rivals := a.rivals(t); len(rivals) > 1 {
		why := fmt.Sprintf("pods by selector %s are controlled by more than one HPA (e.g. %v)", t.selector, rivals[:2])
		a.status(size, a.h.Status.DesiredReplicas, nil)
		a.Record(corev1.EventTypeWarning, "AmbiguousSelector", why)
		a.condition(autoscalingv2.ScalingActive, corev1.ConditionFalse, "AmbiguousSelector", why)
		a.Record(corev1.EventTypeWarning, "FailedComputeMetricsReplicas", why)
		return
	}
	a.status(size, a.h.Status.DesiredReplicas, make([]autoscalingv2.MetricStatus, len(a.h.Spec.Metrics)))
	if len(a.h.Spec.Metrics) == 0 {
		return
	}
	for i := range a.h.Spec.Metrics {
		reason, why, _ := noMetric(a.h.Namespace, &a.h.Spec.Metrics[i])
		a.Record(corev1.EventTypeWarning, reason, why)
	}
	reason, why, what := noMetric(a.h.Namespace, &a.h.Spec.Metrics[0])
	a.condition(autoscalingv2.ScalingActive, corev1.ConditionFalse, reason, "the HPA was unable to compute the replica count: "+why)
	n := len(a.h.Spec.Metrics)
	a.Record(corev1.EventTypeWarning, "FailedComputeMetricsReplicas",
		fmt.Sprintf("invalid metrics (%d invalid out of %d), first error is: failed to get %s: %s", n, n, what, why))
}

// rivals names the autoscalers of the namespace, this one too, whose targets select any of this one's pods.
func (a *autoscale) rivals(t *scaleTarget) []string {
	mine, err := labels.Parse(t.selector)
	if err != nil {
		return nil
	}
	names := map[string]bool{}
	scalers := a.all.of(a.Step, a.h.Namespace)
	for _, p := range a.List(reconcile.Pods, a.h.Namespace, mine) {
		for _, name := range scalers[reconcile.Meta(p).GetUID()] {
			names[name] = true
		}
	}
	return reconcile.SortedKeys(names)
}

// scaledPods holds the autoscalers of each pod by namespace, for the length of a step.
type scaledPods map[string]map[types.UID][]string

// of reads those of a namespace, once.
func (s scaledPods) of(step *reconcile.Step, namespace string) map[types.UID][]string {
	if s[namespace] != nil {
		return s[namespace]
	}
	scalers := map[types.UID][]string{}
	for _, h := range reconcile.Typed[*autoscalingv2.HorizontalPodAutoscaler](step.List(reconcile.HorizontalPodAutoscalers, namespace, nil)) {
		t, err := (&autoscale{Step: step, h: h}).target()
		if err != nil {
			continue
		}
		if selector, err := labels.Parse(t.selector); err == nil {
			for _, p := range step.List(reconcile.Pods, namespace, selector) {
				uid := reconcile.Meta(p).GetUID()
				scalers[uid] = append(scalers[uid], namespace+"/"+h.Name)
			}
		}
	}
	s[namespace] = scalers
	return scalers
}

// noMetric says in upstream's words that a metric is not served.
func noMetric(namespace string, m *autoscalingv2.MetricSpec) (reason, why, what string) {
	const absent = "the server could not find the requested resource"
	const custom = "unable to fetch metrics from custom metrics API: no custom metrics API (custom.metrics.k8s.io) registered"
	usage := func(name corev1.ResourceName, t autoscalingv2.MetricTarget) string {
		of := "utilization"
		if t.AverageValue != nil {
			of = "usage"
		}
		return fmt.Sprintf("failed to get %s %s: unable to get metrics for resource %s: unable to fetch metrics from resource metrics API: %s (get pods.metrics.k8s.io)", name, of, name, absent)
	}
	switch {
	case m.Resource != nil:
		return "FailedGetResourceMetric", usage(m.Resource.Name, m.Resource.Target), fmt.Sprintf("%s resource metric value", m.Resource.Name)
	case m.ContainerResource != nil:
		return "FailedGetContainerResourceMetric", usage(m.ContainerResource.Name, m.ContainerResource.Target), m.ContainerResource.Container + " container metric value"
	case m.Pods != nil:
		return "FailedGetPodsMetric", fmt.Sprintf("unable to get metric %s: %s", m.Pods.Metric.Name, custom), "pods metric value"
	case m.Object != nil:
		o := m.Object.DescribedObject
		return "FailedGetObjectMetric", fmt.Sprintf("unable to get metric %s: %s on %s %s/%s", m.Object.Metric.Name, o.Kind, namespace, o.Name, custom), "object metric value"
	case m.External != nil:
		return "FailedGetExternalMetric", fmt.Sprintf("unable to get external metric %s/%s/%+v: unable to fetch metrics from external metrics API: %s (get %s.external.metrics.k8s.io)",
			namespace, m.External.Metric.Name, m.External.Metric.Selector, absent, m.External.Metric.Name), m.External.Metric.Name + " external metric value"
	}
	return "InvalidMetricSourceType", fmt.Sprintf("unknown metric source type %q", m.Type), "metric"
}

func (a *autoscale) status(current, desired int32, metrics []autoscalingv2.MetricStatus) {
	s := &a.h.Status
	s.CurrentReplicas, s.DesiredReplicas, s.CurrentMetrics, s.ObservedGeneration = current, desired, metrics, &a.h.Generation
}

// condition sets one; its time is that of the last change of its status.
func (a *autoscale) condition(t autoscalingv2.HorizontalPodAutoscalerConditionType, status corev1.ConditionStatus, reason, message string) {
	list := a.h.Status.Conditions
	i := slices.IndexFunc(list, func(c autoscalingv2.HorizontalPodAutoscalerCondition) bool { return c.Type == t })
	if i < 0 {
		list, i = append(list, autoscalingv2.HorizontalPodAutoscalerCondition{Type: t}), len(list)
	}
	if list[i].Status != status {
		list[i].LastTransitionTime = metav1.NewTime(a.Now())
	}
	list[i].Status, list[i].Reason, list[i].Message = status, reason, message
	a.h.Status.Conditions = list
}

// store writes the status when it changed.
func (a *autoscale) store() []reconcile.Write {
	if equality.Semantic.DeepEqual(a.h.Status, a.stored.Status) {
		return nil
	}
	w := a.StatusWrite(a.h.Status)
	w.Ignore = reconcile.Gone
	return []reconcile.Write{w}
}
