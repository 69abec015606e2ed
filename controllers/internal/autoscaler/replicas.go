package autoscaler

import (
	"errors"
	"math"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"kuberow/controllers/metricsclient"
)

// Every metric follows one rule: replicas = ceil(pods * current / target). Values are in thousandths, and sums are
// floats so that no value from an adapter can overflow them.

var (
	errNoPods   = errors.New("no pods returned by selector while calculating replica count")
	errNoTarget = errors.New("invalid metric source: the target has no value for its type")
)

// load is the sum of a metric over some pods.
type load struct {
	pods, value float64
	weight      float64 // the pods' requests for a utilization target; otherwise 100 per pod
}

func (l load) plus(m load) load { return load{l.pods + m.pods, l.value + m.value, l.weight + m.weight} }

// level is the figure that is compared with the target: the utilization in percent, or the average value.
func (l load) level() float64 { return math.Trunc(100 * l.value / l.weight) }

// fromPods evaluates a metric that has a sample for each pod.
func (a *autoscale) fromPods(target autoscalingv2.MetricTarget, r result) (p proposal, err error) {
	var goal, assumed float64 // levels; assumed is that of a pod without a sample when scaling down
	switch {
	case r.err != nil:
		return p, r.err
	case target.AverageValue != nil:
		goal = float64(target.AverageValue.MilliValue())
		assumed = goal
	case target.AverageUtilization != nil:
		goal = float64(*target.AverageUtilization)
		assumed = max(goal, 100)
	default:
		return p, errNoTarget
	}
	groups, err := a.groupPods(r, target.AverageValue == nil)
	if err != nil {
		return p, err
	}
	p.replicas = a.replicasFor(groups, goal, assumed)
	p.current.AverageValue = quantity(groups.measured.value / groups.measured.pods)
	if r.query.API == metricsclient.Resource && r.query.Metric == string(corev1.ResourceMemory) {
		p.current.AverageValue.Format = resource.BinarySI
	}
	if target.AverageValue == nil {
		p.current.AverageUtilization = new(ceil(groups.measured.level()))
	}
	return p, nil
}

// replicasFor lets the measured pods choose the direction. The other pods are assumed to argue against it, which can
// shrink the change or cancel it, but never reverse it.
func (a *autoscale) replicasFor(g podGroups, goal, assumed float64) int32 {
	all := g.measured
	up := g.measured.level() > goal
	if up {
		all = all.plus(g.missing).plus(g.unready) // as if idle
	} else if all.level() < goal {
		g.missing.value = g.missing.weight * assumed / 100
		all = all.plus(g.missing)
	}
	ratio := all.level() / goal
	replicas := ceil(ratio * all.pods)
	reversed := up != (ratio > 1) || up != (replicas > a.target.size)
	if a.tolerates(ratio) || all != g.measured && reversed {
		return a.target.size
	}
	return replicas
}

// fromTotal evaluates a metric that describes the workload as a whole, such as the length of a queue.
func (a *autoscale) fromTotal(target autoscalingv2.MetricTarget, r result) (p proposal, err error) {
	var total float64
	for _, s := range r.samples {
		total += float64(s.Milli)
	}
	switch {
	case r.err != nil:
		err = r.err
	case target.AverageValue != nil:
		needed := total / float64(target.AverageValue.MilliValue())
		pods := float64(a.target.observed)
		p.replicas = ceil(needed)
		p.current.AverageValue = quantity(math.Ceil(total / max(pods, 1)))
		if pods > 0 && a.tolerates(needed/pods) {
			p.replicas = a.target.observed
		}
	case target.Value != nil:
		p.current.Value = quantity(total)
		p.replicas, err = a.scaleReadyPods(total / float64(target.Value.MilliValue()))
	default:
		err = errNoTarget
	}
	return p, err
}

func (a *autoscale) scaleReadyPods(ratio float64) (int32, error) {
	switch {
	case a.target.size == 0:
		return ceil(ratio), nil
	case a.tolerates(ratio):
		return a.target.size, nil
	case len(a.pods) == 0:
		return 0, wrap(errNoPods, "unable to calculate ready pods")
	}
	var ready float64
	for _, pod := range a.pods {
		if pod.Status.Phase == corev1.PodRunning && readiness(pod).Status == corev1.ConditionTrue {
			ready++
		}
	}
	return ceil(ratio * ready), nil
}

// ceil rounds up to a count.
func ceil(x float64) int32 { return int32(min(max(math.Ceil(x), 0), math.MaxInt32)) }

func quantity(milli float64) *resource.Quantity {
	const limit = 1 << 62
	return resource.NewMilliQuantity(int64(min(max(milli, -limit), limit)), resource.DecimalSI)
}
