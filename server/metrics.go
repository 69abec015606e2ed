package server

import (
	"context"
	"fmt"
	"net/http"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/warning"

	"kuberow/api/discovery"
	"kuberow/api/kubeletclient"
	"kuberow/controllers/kubelet"
	"kuberow/server/datadir"
	"kuberow/server/internal/hints"
	"kuberow/server/metrics"
)

// newMetrics returns the resource metrics API. The caller sets its Reader once the API server exists.
func (a *apiServer) newMetrics() *metrics.Server {
	s := &metrics.Server{
		Enabled:  a.config.Enables(metrics.Name) && a.config.Mode.Writable(),
		Registry: a.registry, Aggregated: a.aggregator,
		Nodes: a.pods.Names, Usage: a.usage, Now: a.sources.clock.Now,
	}
	if a.pods.Kubelets != nil {
		s.Summary = a.summary
	}
	return s
}

func (a *apiServer) checkMetricsSwitch(ctx context.Context) error {
	switches, err := datadir.SwitchesIn(ctx, a.store.Reader())
	if running, listed := switches[metrics.Name]; listed && !running {
		return fmt.Errorf("%s is stopped; see kuberow controllers", metrics.Name)
	}
	return err
}

func (a *apiServer) summary(ctx context.Context, node string) (*kubeletclient.Summary, error) {
	if err := a.checkMetricsSwitch(ctx); err != nil {
		return nil, err
	}
	return a.pods.Kubelets.Summary(ctx, node)
}

func (a *apiServer) usage(ctx context.Context, pods []types.UID) ([]kubelet.ContainerUsage, error) {
	if err := a.checkMetricsSwitch(ctx); err != nil {
		return nil, err
	}
	return a.pods.Usage(ctx, pods)
}

// mentionMetrics warns a user who looks for the built-in API among the APIServices, and then calls next, if not nil.
func (a *apiServer) mentionMetrics(next func(*http.Request) error) func(*http.Request) error {
	return func(r *http.Request) error {
		if a.config.Hints && a.metrics.Unlisted(r) {
			warning.AddWarning(r.Context(), "", hints.Prefix+
				"metrics.k8s.io/v1beta1 is built in and needs no APIService; kubectl top and autoscaling work")
		}
		if next == nil {
			return nil
		}
		return next(r)
	}
}

// unstoredAPIs routes the APIs whose objects are not in the store. They need the leader, whose kubelet runs the pods.
func (a *apiServer) unstoredAPIs(leader *forwarder) func(path string) http.Handler {
	return func(path string) http.Handler {
		if aggregated := a.aggregator.Handler(path); aggregated != nil {
			return leader.atLeader(aggregated)
		}
		if a.metrics.Serves(path) {
			return leader.whoeverKnows(a.metrics)
		}
		return nil
	}
}

// discovery lists all APIs. Only the leader checks aggregated servers, so only it knows their resources.
func (a *apiServer) discovery(leader *forwarder) http.Handler {
	local := discovery.Handler(a.registry, a.cluster, a.metrics)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if len(a.aggregator.Silent()) > 0 {
			leader.whoeverKnows(local).ServeHTTP(w, r)
			return
		}
		local.ServeHTTP(w, r)
	})
}
