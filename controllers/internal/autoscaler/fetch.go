package autoscaler

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/metricsclient"
)

// A step holds a read transaction and serves every autoscaler, so it must not wait for Docker or a metrics adapter.
// It starts a fetch and returns; the fetch wakes the key, and the next step uses the results.

const (
	fetchTimeout = 10 * time.Second // per metric, in real time
	maxFetchAge  = 5 * time.Minute  // results get this old if the controller is stopped in between
)

// fetch is one round of queries, one for each metric of an autoscaler.
type fetch struct {
	generation int64
	started    time.Time
	results    []result // belongs to run until done is set
	done       atomic.Bool
}

type result struct {
	query   metricsclient.Query
	samples []metricsclient.Sample
	err     error
}

// results returns one result per metric, or false if they have not arrived yet.
func (a *autoscale) results() ([]result, bool) {
	f := a.awaited
	if f == nil || f.generation != a.h.Generation || a.Now().Sub(f.started) > maxFetchAge {
		f = &fetch{generation: a.h.Generation, started: a.Now(), results: make([]result, len(a.h.Spec.Metrics))}
		for i, m := range a.h.Spec.Metrics {
			f.results[i].query, f.results[i].err = a.query(m)
		}
		if reconcile.IsTrial(a) {
			sameQuery := func(a, b result) bool { return a.query == b.query }
			return a.state.results, slices.EqualFunc(f.results, a.state.results, sameQuery)
		}
		if a.Wake != nil {
			go func(ctx context.Context) {
				f.run(ctx, a.Metrics)
				a.Wake(name, a.Key)
			}(a.Context())
			a.state.fetch = f
			return nil, false
		}
		f.run(a.Context(), a.Metrics)
	}
	if !f.done.Load() {
		a.state.fetch = f
		return nil, false
	}
	a.state.results = f.results
	return f.results, true
}

func (f *fetch) run(ctx context.Context, client metricsclient.Client) {
	for i := range f.results {
		if r := &f.results[i]; r.err == nil {
			ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
			r.samples, r.err = client.Fetch(ctx, r.query)
			cancel()
		}
	}
	f.done.Store(true)
}

// fetching returns the keys that wait for results. A clock jump waits for them too.
func (c *controller) fetching() (keys []reconcile.Key) {
	for key, s := range c.states {
		if s.fetch != nil {
			keys = append(keys, key)
		}
	}
	return keys
}

// query returns the query for a metric's samples.
func (a *autoscale) query(m autoscalingv2.MetricSpec) (q metricsclient.Query, err error) {
	var id autoscalingv2.MetricIdentifier
	switch {
	case m.Resource != nil:
		q.API = metricsclient.Resource
		q.PodSelector = a.target.selector
		id.Name = string(m.Resource.Name)
	case m.ContainerResource != nil:
		q.API = metricsclient.Resource
		q.PodSelector = a.target.selector
		id.Name = string(m.ContainerResource.Name)
		q.Container = m.ContainerResource.Container
	case m.Pods != nil:
		q.API = metricsclient.Custom
		q.PodSelector = a.target.selector
		q.Object = "pods/*"
		id = m.Pods.Metric
	case m.Object != nil:
		q.API = metricsclient.Custom
		id = m.Object.Metric
		q.Object, err = a.objectPath(m.Object.DescribedObject)
	case m.External != nil:
		q.API = metricsclient.External
		id = m.External.Metric
	default:
		err = fmt.Errorf("unknown metric source type %q", m.Type)
	}
	selector, invalid := metav1.LabelSelectorAsSelector(id.Selector)
	if err := errors.Join(err, invalid); err != nil {
		return q, err
	}
	q.Namespace = a.h.Namespace
	q.Metric = id.Name
	q.MetricSelector = selector.String()
	return q, nil
}

func (a *autoscale) objectPath(ref autoscalingv2.CrossVersionObjectReference) (string, error) {
	res, err := resourceOf(a.View, ref)
	if err != nil {
		return "", err
	}
	if res.GroupResource() == reconcile.Namespaces { // always the autoscaler's own, whatever ref names
		return "metrics", nil
	}
	return res.GroupResource().String() + "/" + ref.Name, nil
}
