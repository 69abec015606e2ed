package server

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/api/stream"
	"kuberow/controllers/kubelet"
	"kuberow/internal/kubelets"
)

// nodeRouter decides how the API server reaches a pod or node: for logs, exec, attach, port forwarding, proxies,
// webhooks, aggregated APIs and metrics. For virtual nodes, a follower forwards such a request to the leader first
// (atleader.go). For real ones, package stream proxies exec, attach and port forwarding to what LocateKubelet returns.
type nodeRouter struct {
	mode     mode
	imported bool
	nodes    *virtualNodes
	kubelet  func() *kubelet.Kubelet // returns nil until the leader's kubelet has started
	remote   *kubelets.Client        // nil unless the nodes are real
}

// LocateKubelet returns a nil URL for a virtual node.
func (r nodeRouter) LocateKubelet(ctx context.Context, node string) (*url.URL, *http.Transport, error) {
	if r.remote == nil {
		return nil, nil, nil
	}
	return r.remote.Locate(ctx, node)
}

// kubeletOf returns the kubelet that serves a virtual node. One kubelet serves them all, so the name is unused.
func (r nodeRouter) kubeletOf(string) (*kubelet.Kubelet, error) {
	if r.mode == historical {
		return nil, apierrors.NewServiceUnavailable(
			"no containers run in a historical view; query the running cluster")
	}
	if r.mode == inert {
		return nil, apierrors.NewServiceUnavailable("an imported cluster has no containers; query its source")
	}
	k := r.kubelet()
	if k == nil {
		return nil, apierrors.NewServiceUnavailable("the nodes are starting; try again in a moment")
	}
	return k, nil
}

func (r nodeRouter) Logs(ctx context.Context, pod *corev1.Pod, o *corev1.PodLogOptions, w io.Writer) error {
	if handled, err := r.nodes.importedLog(ctx, pod, o, w); handled {
		return err
	}
	if r.remote != nil {
		return r.remote.Logs(ctx, pod, o, w)
	}
	n, err := r.kubeletOf(pod.Spec.NodeName)
	if err != nil {
		return err
	}
	return n.Logs(ctx, pod, o, w)
}

func (r nodeRouter) Exec(
	ctx context.Context, pod *corev1.Pod, container string, command []string, s stream.Streams,
) error {
	n, err := r.kubeletOf(pod.Spec.NodeName)
	if err != nil {
		return err
	}
	return n.Exec(ctx, pod, container, command, s)
}

func (r nodeRouter) Attach(ctx context.Context, pod *corev1.Pod, container string, s stream.Streams) error {
	n, err := r.kubeletOf(pod.Spec.NodeName)
	if err != nil {
		return err
	}
	return n.Attach(ctx, pod, container, s)
}

func (r nodeRouter) Dial(ctx context.Context, pod *corev1.Pod, network string, port int32) (net.Conn, error) {
	if r.remote != nil {
		return r.remote.DialPod(ctx, pod, port)
	}
	n, err := r.kubeletOf(pod.Spec.NodeName)
	if err != nil {
		return nil, err
	}
	return n.Dial(ctx, pod, network, port)
}

var _ stream.PodNetwork = nodeRouter{}

func (r nodeRouter) DialLoopback(ctx context.Context, pod *corev1.Pod, port int32) (net.Conn, error) {
	n, err := r.kubeletOf(pod.Spec.NodeName)
	if err != nil {
		return nil, err
	}
	return n.DialLoopback(ctx, pod, port)
}

func (r nodeRouter) DialEndpoint(ctx context.Context, network, address string) (net.Conn, error) {
	if r.imported {
		return nil, errImportedEndpoint
	}
	if k := r.kubelet(); k != nil {
		return k.DialEndpoint(ctx, network, address)
	}
	if r.remote != nil {
		return r.remote.Dial(ctx, network, address)
	}
	return (&net.Dialer{}).DialContext(ctx, network, address)
}

func (r nodeRouter) usage(ctx context.Context, pods []types.UID) ([]kubelet.ContainerUsage, error) {
	k, err := r.kubeletOf("")
	if err != nil {
		return nil, err
	}
	reporter, ok := k.Runtime.(kubelet.UsageReporter)
	if !ok {
		return nil, fmt.Errorf("the %s runtime does not report it", k.Runtime.Name())
	}
	return reporter.Usage(ctx, pods)
}
