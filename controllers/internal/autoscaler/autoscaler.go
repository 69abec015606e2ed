// Package autoscaler implements the HorizontalPodAutoscaler controller.
//
// An autoscaler is evaluated when its spec changes and every 15 seconds:
//
//  1. Fetch a sample of each metric (fetch.go).
//  2. Turn each metric into a replica count and take the largest (metrics.go, replicas.go).
//  3. Apply the stabilization windows, the rate limits and the bounds (behavior.go).
//
// Unlike most controllers it has state, because samples are not in the store. As upstream, a restart loses that state
// and starts the stabilization windows again.
package autoscaler

import (
	"fmt"
	"slices"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/metricsclient"
	"kuberow/sqlstore"
)

const (
	name   = "horizontal-pod-autoscaler-controller"
	period = 15 * time.Second

	belowMinimum = "Current number of replicas below Spec.MinReplicas"
)

type hpa = autoscalingv2.HorizontalPodAutoscaler

var autoscalerKind = autoscalingv2.SchemeGroupVersion.WithKind("HorizontalPodAutoscaler")

// Config says how the controller gets metrics. With the zero Config it only enforces minReplicas and maxReplicas.
type Config struct {
	Metrics metricsclient.Client
	// Wake is Runner.Wake. If it is nil, metrics are fetched inside the step, as deterministic mode requires.
	Wake func(controller string, key reconcile.Key)
}

type controller struct {
	Config
	states map[reconcile.Key]*state
}

// state is what the controller remembers about one autoscaler.
type state struct {
	uid     types.UID
	history history
	fetch   *fetch // that the last step is waiting for, or nil

	// What the last step started from, for its trials.
	before  history
	results []result
}

// New returns horizontal-pod-autoscaler-controller.
func New(config Config) reconcile.Controller {
	c := &controller{config, map[reconcile.Key]*state{}}
	return reconcile.Controller{
		Name: name, Account: "horizontal-pod-autoscaler", For: reconcile.HorizontalPodAutoscalers,
		Keys: reconcile.Watches{reconcile.HorizontalPodAutoscalers: unlessStatusOnly},
		Step: c.step, Busy: c.fetching,
	}
}

func unlessStatusOnly(v reconcile.View, c reconcile.Object) []reconcile.Key {
	if c.Now != nil && c.Prev != nil && c.Now.(*hpa).Generation == c.Prev.(*hpa).Generation {
		return nil
	}
	return reconcile.Itself(v, c)
}

func (c *controller) step(v reconcile.View, keys []reconcile.Key) reconcile.Outcome {
	if reconcile.IsTrial(v) {
		return reconcile.Each(reconcile.HorizontalPodAutoscalers, c.try)(v, keys)
	}
	all := scaledPods{}
	return reconcile.EachKey(func(s *reconcile.Step) {
		known := c.states[s.Key]
		delete(c.states, s.Key) // for good, if the autoscaler is gone
		reconcile.With(s, reconcile.HorizontalPodAutoscalers, func(s *reconcile.Step, h *hpa) {
			if known == nil || known.uid != h.UID {
				known = &state{uid: h.UID}
			}
			c.states[s.Key] = known
			a := &autoscale{Step: s, Config: c.Config, state: known, all: all, stored: h, h: h.DeepCopy()}
			a.awaited = known.fetch
			known.fetch = nil
			known.before = known.history
			a.sync()
		})
	})(v, keys)
}

// try repeats the last step with its samples and a copy of its history.
func (c *controller) try(s *reconcile.Step, h *hpa) {
	last := c.states[s.Key]
	past := history{last.before.now, slices.Clone(last.before.recommendations), slices.Clone(last.before.changes)}
	copied := &state{history: past, results: last.results}
	(&autoscale{Step: s, state: copied, all: scaledPods{}, stored: h, h: h.DeepCopy()}).sync()
}

// autoscale is one step of one autoscaler.
type autoscale struct {
	*reconcile.Step
	Config
	state     *state
	awaited   *fetch // started by an earlier step
	all       scaledPods
	stored, h *hpa // h is a copy that collects the new status

	target  *scaleTarget
	pods    []*corev1.Pod
	current []autoscalingv2.MetricStatus
}

func (a *autoscale) sync() {
	a.EventSource("horizontal-pod-autoscaler", autoscalerKind)
	a.RequeueFor(reconcile.Metrics, a.Now().Truncate(period).Add(period)) // all at once, to share scaledPods
	var err error
	if a.target, err = targetOf(a.View, a.h); err != nil {
		a.CausedBy(a.lossCause(), func() {
			a.Record(corev1.EventTypeWarning, "FailedGetScale", err.Error())
			a.condition(autoscalingv2.AbleToScale, false, "FailedGetScale",
				"the HPA controller was unable to get the target's current scale: "+err.Error())
			a.Add(a.store()...)
		})
		return
	}
	a.explain(autoscalingv2.AbleToScale, true, "SucceededGetScale")
	a.state.history.advance(a.Now(), a.target.size)
	switch size := a.target.size; {
	case size == 0 && !a.scaledToZero():
		a.explain(autoscalingv2.ScalingActive, false, "ScalingDisabled")
		a.CausedBy(a.shutdownCause(), func() { a.keep(0) })
	case size > a.h.Spec.MaxReplicas:
		a.enforce(a.h.Spec.MaxReplicas, "Current number of replicas above Spec.MaxReplicas")
	case size > 0 && size < a.minReplicas(): // leaving zero takes a metric, as upstream
		a.enforce(a.minReplicas(), belowMinimum)
	default:
		a.followMetrics()
	}
}

// enforce brings the target back within its bounds, whatever the metrics are.
func (a *autoscale) enforce(bound int32, why string) {
	cause := a.scalingCause()
	cause.Reason = ""
	a.CausedBy(cause, func() { a.rescale(bound, why) })
}

// scalingCause returns the step's cause, unless another client has resized the target, which queues no step.
func (a *autoscale) scalingCause() sqlstore.Cause {
	cause := a.Cause(a.Key)
	if a.target.size == a.stored.Status.DesiredReplicas {
		return cause
	}
	return a.resizeAfter(cause)
}

// shutdownCause returns why the autoscaler is off: a client scaled the target to zero. No metric has a part in that.
func (a *autoscale) shutdownCause() sqlstore.Cause {
	cause := a.Cause(a.Key)
	cause.Reason = ""
	if a.stored.Status.CurrentReplicas == 0 && a.stored.Status.DesiredReplicas == 0 {
		return cause
	}
	return a.resizeAfter(cause)
}

// lossCause returns why the target cannot be read: its deletion, if that is newer than the step's cause.
func (a *autoscale) lossCause() sqlstore.Cause {
	cause := a.Cause(a.Key)
	cause.Reason = ""
	ref := a.h.Spec.ScaleTargetRef
	res, err := resourceOf(a.View, ref)
	if err != nil {
		return cause
	}
	removal := reconcile.LastDeletion(a, res.GroupResource(), reconcile.Key{Namespace: a.h.Namespace, Name: ref.Name})
	if removal.Revision > cause.Revision {
		return removal
	}
	return cause
}

// resizeAfter returns the last change to the target's spec if that is newer than cause, and otherwise cause.
func (a *autoscale) resizeAfter(cause sqlstore.Cause) sqlstore.Cause {
	resized := reconcile.LastSpecChange(a, a.target.gr, reconcile.NameKey(a.target.obj))
	if resized.Revision <= cause.Revision {
		return cause
	}
	resized.Inferred = true // that write may have changed another field
	resized.Reason = cause.Reason
	return resized
}

func (a *autoscale) minReplicas() int32 { return ptr.Deref(a.h.Spec.MinReplicas, 1) }

// scaledToZero distinguishes the controller's own zero from a user's, which pauses autoscaling.
func (a *autoscale) scaledToZero() bool {
	return slices.ContainsFunc(a.h.Status.Conditions, func(c condition) bool {
		return c.Type == autoscalingv2.ScaledToZero && c.Status == corev1.ConditionTrue
	})
}

func (a *autoscale) followMetrics() {
	if err := a.selectPods(); err != nil {
		a.cannotCompute(err)
		return
	}
	results, ready := a.results()
	if !ready {
		return
	}
	best, err := a.recommend(results)
	if err != nil {
		a.cannotCompute(err)
		return
	}
	switch desired := max(a.limit(a.stabilize(best.replicas)), a.minReplicas()); {
	case desired == a.target.size:
		a.keep(desired)
	case best.replicas > a.target.size:
		a.rescale(desired, best.metric+" above target")
	case a.target.size < a.minReplicas():
		a.rescale(desired, belowMinimum)
	default:
		a.rescale(desired, "All metrics below target")
	}
}

func (a *autoscale) cannotCompute(err error) {
	a.Record(corev1.EventTypeWarning, "FailedComputeMetricsReplicas", err.Error())
	a.keep(a.h.Status.DesiredReplicas)
}

// keep updates the status and leaves the target as it is.
func (a *autoscale) keep(desired int32) {
	a.status(desired)
	a.Add(a.store()...)
}

// rescale sets the target's size. The event and the status depend on whether that write succeeds.
func (a *autoscale) rescale(size int32, why string) {
	t := a.target
	message := fmt.Sprintf("New size: %d; reason: %s", size, why)
	w := reconcile.Mutation(a.Key, t.gr, "scale", t.obj, func(o runtime.Object) error { return t.scale.Set(o, size) })
	w.Cause = a.scalingCause()
	failed := *a
	failed.h = a.h.DeepCopy()
	w.Failed = func(err error) []reconcile.Write {
		failed.condition(autoscalingv2.AbleToScale, false, "FailedUpdateScale",
			"the HPA controller was unable to update the target scale: "+err.Error())
		failed.status(failed.h.Status.DesiredReplicas)
		event := a.Event(corev1.EventTypeWarning, "FailedRescale", message+"; error: "+err.Error())
		return append([]reconcile.Write{event}, failed.store()...)
	}
	a.condition(autoscalingv2.AbleToScale, true, "SucceededRescale",
		fmt.Sprintf("the HPA controller was able to update the target scale to %d", size))
	if size == 0 {
		a.explain(autoscalingv2.ScaledToZero, true, "ScaledToZero")
	} else {
		a.explain(autoscalingv2.ScaledToZero, false, "NotScaledToZero")
	}
	a.status(size)
	a.h.Status.LastScaleTime = new(metav1.NewTime(a.Now()))
	w.Done = func(runtime.Object) []reconcile.Write {
		if a.h.Spec.Behavior != nil { // policies that are added later start with their full allowance
			a.state.history.scaledBy(size - t.size) // needs no lock: the next step starts after this write
		}
		return append([]reconcile.Write{a.Event(corev1.EventTypeNormal, "SuccessfulRescale", message)}, a.store()...)
	}
	a.Add(w)
}
