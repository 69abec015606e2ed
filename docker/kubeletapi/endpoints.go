// Package kubeletapi serves the read-only endpoints of the kubelet for virtual nodes on Docker, so that Prometheus and
// metrics-server can scrape them.
//
// Clients reach [Server.Handler] through nodes/proxy, which the API server has authorized. Pods connect to a node's
// address, where [Listener] adds a kubelet's TLS, authentication and authorization.
package kubeletapi

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Server has the data of all nodes.
type Server struct {
	Runtime Runtime
	Pods    func(ctx context.Context, node string) ([]corev1.Pod, error)
	Version string // of Kubernetes, such as v1.38.0
}

// An endpoint writes nothing if it returns an error.
type endpoint func(s *Server, w http.ResponseWriter, r *http.Request, node string) error

var endpoints = map[string]endpoint{
	"/healthz":          (*Server).health,
	"/metrics":          (*Server).ownMetrics,
	"/metrics/cadvisor": (*Server).cadvisorMetrics,
	"/metrics/probes":   (*Server).probeMetrics,
	"/metrics/resource": (*Server).resourceMetrics,
	"/pods":             (*Server).pods,
	"/stats/summary":    (*Server).summary,
}

// Handler returns the endpoints of one node. It does not check who is asking.
func (s *Server) Handler(node string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		serve := endpoints[strings.TrimSuffix(r.URL.Path, "/")]
		switch {
		case serve == nil:
			known := strings.Join(slices.Sorted(maps.Keys(endpoints)), ", ")
			http.Error(w, "404 page not found: the kubelet of a virtual node serves only "+known, http.StatusNotFound)
		case r.Method != http.MethodGet && r.Method != http.MethodHead:
			w.Header().Set("Allow", "GET, HEAD")
			http.Error(w, "405: Method Not Allowed", http.StatusMethodNotAllowed)
		default:
			if err := serve(s, w, r, node); err != nil {
				http.Error(w, fmt.Sprintf("node %s: %v", node, err), http.StatusServiceUnavailable)
			}
		}
	})
}

func (s *Server) health(w http.ResponseWriter, r *http.Request, _ string) error {
	if _, err := s.Runtime.Version(r.Context()); err != nil {
		return err
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	_, _ = io.WriteString(w, "ok") // fails only if the client has gone
	return nil
}

func (s *Server) pods(w http.ResponseWriter, r *http.Request, node string) error {
	pods, err := s.Pods(r.Context(), node)
	if err != nil {
		return err
	}
	list := corev1.PodList{TypeMeta: metav1.TypeMeta{Kind: "PodList", APIVersion: "v1"}, Items: []corev1.Pod{}}
	list.Items = append(list.Items, pods...)
	return writeJSON(w, list)
}

func writeJSON(w http.ResponseWriter, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/json")
	_, _ = w.Write(text) // fails only if the client has gone
	return nil
}

// stats returns the containers in a stable order.
func (s *Server) stats(ctx context.Context, node string, rates bool) (NodeStats, error) {
	stats, err := s.Runtime.NodeStats(ctx, node, rates)
	if err != nil {
		return stats, fmt.Errorf("cannot read container usage: %w", err)
	}
	slices.SortFunc(stats.Containers, func(a, b ContainerStats) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Pod, b.Pod), b.Created.Compare(a.Created))
	})
	return stats, nil
}
