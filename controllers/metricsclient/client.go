// Package metricsclient reads the resource, custom and external metrics APIs for the autoscaler, and reduces their
// responses to one form. Its errors appear in events, so they match upstream's.
package metricsclient

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	metricsv1 "k8s.io/metrics/pkg/apis/metrics/v1"
)

// API names one of the three metrics APIs.
type API string

// The metrics APIs.
const (
	Resource API = "resource"
	Custom   API = "custom"
	External API = "external"
)

// Query selects samples.
type Query struct {
	API            API
	Namespace      string
	Metric         string // cpu or memory in the resource API
	MetricSelector string
	PodSelector    string
	Container      string // resource API: "" sums all containers
	Object         string // custom API: RESOURCE/NAME, pods/*, or "metrics" for the namespace itself
}

// Sample is one value of a metric.
type Sample struct {
	Name  string    // of the pod or object; empty for an external metric
	Milli int64     // the value times 1000
	Since time.Time // the start of a resource metric's window
}

// Builtin is kuberow's own resource metrics API.
type Builtin interface {
	Active() bool
	Pods(ctx context.Context, namespace string, selector labels.Selector) ([]metricsv1.PodMetrics, error)
}

// Aggregated reaches aggregated API servers.
type Aggregated interface {
	// Handler is nil if no such server handles the path.
	Handler(path string) http.Handler
	GetAs(ctx context.Context, serviceAccount string, u *url.URL, into any) error
}

// Client reads metrics. The zero Client is that of a cluster without metrics APIs.
type Client struct {
	Builtin    Builtin
	Aggregated Aggregated
}

// Fetch returns at least one sample, or an error. Only a container that no pod reports gives neither.
func (c Client) Fetch(ctx context.Context, q Query) ([]Sample, error) {
	fetch := c.values
	if q.API == Resource {
		fetch = c.usage
	}
	samples, err := fetch(ctx, q)
	switch {
	case errors.Is(err, errEmpty):
		return nil, fmt.Errorf("%w from %s metrics API", err, q.API)
	case err != nil:
		return nil, fmt.Errorf("unable to fetch metrics from %s metrics API: %w", q.API, err)
	}
	return samples, nil
}

var errEmpty = errors.New("no metrics returned")

// usage reads the resource metrics API.
func (c Client) usage(ctx context.Context, q Query) (samples []Sample, err error) {
	selector, err := labels.Parse(q.PodSelector)
	if err != nil {
		return nil, err
	}
	var list metricsv1.PodMetricsList
	if c.Builtin != nil && c.Builtin.Active() {
		list.Items, err = c.Builtin.Pods(ctx, q.Namespace, selector)
	} else {
		err = c.get(ctx, q, &list)
	}
	if err == nil && len(list.Items) == 0 {
		err = errEmpty
	}
	for _, pod := range list.Items {
		if milli, ok := sumContainers(pod.Containers, q); ok {
			samples = append(samples, Sample{pod.Name, milli, pod.Timestamp.Add(-pod.Window.Duration)})
		}
	}
	return samples, err
}

func sumContainers(containers []metricsv1.ContainerMetrics, q Query) (milli int64, ok bool) {
	for _, c := range containers {
		if q.Container != "" && q.Container != c.Name {
			continue
		}
		value, reported := c.Usage[corev1.ResourceName(q.Metric)]
		if !reported {
			return 0, false
		}
		milli = milli + value.MilliValue()
		ok = true
	}
	return milli, ok
}

// values reads the custom or the external metrics API. These fields are the same in all their versions.
func (c Client) values(ctx context.Context, q Query) (samples []Sample, err error) {
	var list struct {
		Items []struct {
			DescribedObject corev1.ObjectReference
			Value           resource.Quantity
		}
	}
	if err = c.get(ctx, q, &list); err == nil && len(list.Items) == 0 {
		err = errEmpty
	}
	for _, item := range list.Items {
		samples = append(samples, Sample{Name: item.DescribedObject.Name, Milli: item.Value.MilliValue()})
	}
	return samples, err
}

// get sends q to the newest version of its API that is registered.
func (c Client) get(ctx context.Context, q Query, into any) error {
	target, params := q.request()
	for _, version := range []string{"v1", "v1beta2", "v1beta1"} {
		at := path.Join("/apis", target.Group, version, "namespaces", q.Namespace, target.Resource)
		if c.Aggregated != nil && c.Aggregated.Handler(at) != nil {
			at := &url.URL{Path: at, RawQuery: params.Encode()}
			return c.Aggregated.GetAs(ctx, "horizontal-pod-autoscaler", at, into)
		}
	}
	if q.API == Custom {
		return fmt.Errorf("no custom metrics API (%s) registered", target.Group)
	}
	return apierrors.NewGenericServerResponse(http.StatusNotFound, http.MethodGet, target, "", "", 0, false)
}

// request returns the API group, the path below the namespace, and the query parameters.
func (q Query) request() (schema.GroupResource, url.Values) {
	params := url.Values{}
	set := func(name, value string) {
		if value != "" {
			params.Set(name, value)
		}
	}
	set("labelSelector", q.PodSelector)
	switch q.API {
	case Custom:
		set("metricLabelSelector", q.MetricSelector)
		return schema.GroupResource{Group: "custom.metrics.k8s.io", Resource: q.Object + "/" + q.Metric}, params
	case External:
		set("labelSelector", q.MetricSelector)
		// client-go lowercases resource names, and adapters rely on it.
		return schema.GroupResource{Group: "external.metrics.k8s.io", Resource: strings.ToLower(q.Metric)}, params
	default:
		return metricsv1.Resource("pods"), params
	}
}
