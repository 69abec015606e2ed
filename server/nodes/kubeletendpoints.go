package nodes

import (
	"context"
	"net/http"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers"
	"kuberow/docker/kubeletapi"
)

// kubeletEndpoints are the read-only endpoints of the nodes on Docker.
type kubeletEndpoints struct {
	*kubeletapi.Server
	nodes []string
}

// serveKubelets serves the kubelet's endpoints to pods and to nodes/proxy, until ctx is done.
func (d *dockerNodes) serveKubelets(ctx context.Context, t *Term) {
	version, _, _ := strings.Cut(t.Version, "+")
	server := &kubeletapi.Server{Runtime: d.runtime, Pods: t.podsOn, Version: version}
	listener := &kubeletapi.Listener{
		Server: server, NodeAt: t.dockerNodes.WithKubeletAt, Logger: t.Log,
		Authenticator: t.Authenticator, Authorizer: t.Cluster.Access, CA: t.CA.Cert, CAKey: t.CA.Key,
	}
	connections := d.runtime.ListenKubelets()
	t.Leader.endpoints.Store(&kubeletEndpoints{Server: server, nodes: Names(t.Config, t.Baseline)})
	t.Go(func() {
		listener.Serve(ctx, connections)
		t.Leader.endpoints.Store(nil)
	})
}

func (t *Term) podsOn(ctx context.Context, node string) (pods []corev1.Pod, err error) {
	all, err := t.API.Reader().List(ctx, controllers.Pods, "", nil)
	for _, obj := range all {
		if pod := obj.(*corev1.Pod); pod.Spec.NodeName == node {
			pods = append(pods, *pod)
		}
	}
	return pods, err
}

func (r kubeletRouter) KubeletEndpoints(node string) http.Handler {
	e := r.leader.endpoints.Load()
	if e == nil {
		return nil
	}
	if !slices.Contains(e.nodes, node) {
		return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, "node "+node+" has no kubelet; the server runs one only for the nodes that --nodes counts",
				http.StatusServiceUnavailable)
		})
	}
	return e.Handler(node)
}
