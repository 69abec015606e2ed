package metrics

import (
	"slices"
	"strings"

	apidiscoveryv2 "k8s.io/api/apidiscovery/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	metricsv1 "k8s.io/metrics/pkg/apis/metrics/v1"

	"kuberow/api/discovery"
	"kuberow/api/kinds"
)

const (
	group  = metricsv1.GroupName
	prefix = "/apis/" + group + "/"
)

// versions have the same fields, in JSON and in protobuf, so the v1 types serve both.
var versions = []string{"v1", "v1beta1"}

var resources = []metav1.APIResource{
	{Name: "nodes", Kind: "NodeMetrics", Verbs: []string{"get", "list"}},
	{Name: "pods", Kind: "PodMetrics", Verbs: []string{"get", "list"}, Namespaced: true},
}

// Active reports whether s serves the group. It gives up all versions at once: clients prefer v1, and would otherwise
// bypass a metrics server that registers only v1beta1.
func (s *Server) Active() bool {
	aggregated := func(v discovery.Version) bool { return v.Group == group && v.Elsewhere != nil }
	custom := func(r *kinds.Resource) bool { return r.Group == group }
	return s.Enabled && !slices.ContainsFunc(s.Aggregated.Versions(), aggregated) &&
		!slices.ContainsFunc(s.Registry.All(), custom)
}

// Serves reports whether a request for path belongs to s.
func (s *Server) Serves(path string) bool {
	return strings.HasPrefix(path, prefix) && slices.Contains(versions, versionIn(path)) && s.Active()
}

func versionIn(path string) string {
	version, _, _ := strings.Cut(strings.TrimPrefix(path, prefix), "/")
	return version
}

// Epoch implements discovery.Others.
func (s *Server) Epoch() int64 { return s.Aggregated.Epoch() }

// Versions implements discovery.Others. It adds this API to the aggregated ones.
func (s *Server) Versions() []discovery.Version {
	all := s.Aggregated.Versions()
	if !s.Active() {
		return all
	}
	for _, version := range versions {
		doc := &apidiscoveryv2.APIVersionDiscovery{Version: version}
		doc.Freshness = apidiscoveryv2.DiscoveryFreshnessCurrent
		for _, r := range resources {
			scope := apidiscoveryv2.ScopeCluster
			if r.Namespaced {
				scope = apidiscoveryv2.ScopeNamespace
			}
			doc.Resources = append(doc.Resources, apidiscoveryv2.APIResourceDiscovery{
				Resource: r.Name, Scope: scope, Verbs: r.Verbs, ResponseKind: &metav1.GroupVersionKind{Kind: r.Kind},
			})
		}
		all = append(all, discovery.Version{Group: group, Version: version, Elsewhere: doc})
	}
	return all
}
