package autoscaler

import (
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	resourcehelper "k8s.io/component-helpers/resource"

	"kuberow/controllers/internal/workload"
	"kuberow/controllers/metricsclient"
	"kuberow/internal/model/podspec"
)

// The defaults of kube-controller-manager.
const (
	cpuInitializationPeriod = 5 * time.Minute
	initialReadinessDelay   = 30 * time.Second
)

// podGroups divides the target's pods by whether they have a usable sample. Only measured has a value.
type podGroups struct{ measured, unready, missing load }

func (a *autoscale) groupPods(r result, byRequest bool) (g podGroups, err error) {
	samples := map[string]metricsclient.Sample{}
	for _, s := range r.samples {
		samples[s.Name] = s
	}
	cpu := r.query.API == metricsclient.Resource && r.query.Metric == string(corev1.ResourceCPU)
	for _, pod := range a.pods {
		one := load{pods: 1, weight: 100}
		if byRequest {
			if one.weight, err = request(pod, r.query.Container, corev1.ResourceName(r.query.Metric)); err != nil {
				return g, err
			}
		}
		switch s, sampled := samples[pod.Name]; {
		case pod.DeletionTimestamp != nil, pod.Status.Phase == corev1.PodFailed: // upstream needs their requests too
		case pod.Status.Phase == corev1.PodPending, sampled && cpu && startingUp(pod, s.Since, a.Now()):
			g.unready = g.unready.plus(one)
		case !sampled:
			g.missing = g.missing.plus(one)
		default:
			one.value = float64(s.Milli)
			g.measured = g.measured.plus(one)
		}
	}
	switch {
	case len(a.pods) == 0:
		err = errNoPods
	case g.measured.pods == 0:
		err = errors.New("did not receive metrics for targeted pods (pods might be unready)")
	case g.measured.weight == 0:
		err = fmt.Errorf("the pods request zero %s", r.query.Metric)
	}
	return g, err
}

// startingUp reports whether a CPU sample may include the cost of starting, which says nothing about load.
func startingUp(pod *corev1.Pod, sampledSince, now time.Time) bool {
	ready := readiness(pod)
	start := pod.Status.StartTime
	if ready.Status == "" || start == nil {
		return true
	}
	unready := ready.Status == corev1.ConditionFalse
	changed := ready.LastTransitionTime.Time
	if now.Sub(start.Time) < cpuInitializationPeriod {
		return unready || sampledSince.Before(changed)
	}
	return unready && changed.Sub(start.Time) < initialReadinessDelay // it has never been ready
}

// readiness returns the Ready condition, or the zero value.
func readiness(pod *corev1.Pod) corev1.PodCondition {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodReady {
			return c
		}
	}
	return corev1.PodCondition{}
}

// request returns the request of one container, or of the whole pod if container is empty.
func request(pod *corev1.Pod, container string, resource corev1.ResourceName) (milli float64, err error) {
	if container == "" && resourcehelper.IsPodLevelRequestsSet(pod) {
		amount, ok := podspec.Requests(pod, podspec.ResourceOptions{})[resource]
		if !ok {
			return 0, fmt.Errorf("missing pod-level request for %s in Pod %s", resource, pod.Name)
		}
		return float64(amount.MilliValue()), nil
	}
	sidecars := slices.DeleteFunc(slices.Clone(pod.Spec.InitContainers), func(c corev1.Container) bool {
		return !workload.IsSidecar(&c)
	})
	counted := slices.DeleteFunc(slices.Concat(pod.Spec.Containers, sidecars), func(c corev1.Container) bool {
		return container != "" && c.Name != container
	})
	if len(counted) == 0 {
		return 0, fmt.Errorf("container %s not found in Pod %s", container, pod.Name)
	}
	for _, c := range counted {
		amount, ok := c.Resources.Requests[resource]
		if !ok {
			return 0, fmt.Errorf("missing request for %s in container %s of Pod %s", resource, c.Name, pod.Name)
		}
		milli += float64(amount.MilliValue())
	}
	return milli, nil
}
