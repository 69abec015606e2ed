package server

import (
	"context"
	"io"
	"net"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"kuberow/api/stream"
	"kuberow/controllers/kubelet"
)

// lateNodes are the nodes as soon as there are any: the API is built before
// the kubelet is, and answers that it is early until then.
type lateNodes struct{ *member }

func (l lateNodes) nodes() (*kubelet.Kubelet, error) {
	if l.mode == historical {
		return nil, apierrors.NewServiceUnavailable(
			"no containers run in a historical view; query the running cluster")
	}
	if l.mode == inert {
		return nil, apierrors.NewServiceUnavailable("an imported cluster has no containers or logs; query its source")
	}
	k := l.kubelet.Load()
	if k == nil {
		return nil, apierrors.NewServiceUnavailable("the nodes are starting; try again in a moment")
	}
	return k, nil
}

func (l lateNodes) Logs(ctx context.Context, pod *corev1.Pod, o *corev1.PodLogOptions, w io.Writer) error {
	n, err := l.nodes()
	if err != nil {
		return err
	}
	return n.Logs(ctx, pod, o, w)
}

func (l lateNodes) Exec(ctx context.Context, pod *corev1.Pod, container string, command []string, s stream.Streams) error {
	n, err := l.nodes()
	if err != nil {
		return err
	}
	return n.Exec(ctx, pod, container, command, s)
}

func (l lateNodes) Attach(ctx context.Context, pod *corev1.Pod, container string, s stream.Streams) error {
	n, err := l.nodes()
	if err != nil {
		return err
	}
	return n.Attach(ctx, pod, container, s)
}

func (l lateNodes) Dial(ctx context.Context, pod *corev1.Pod, network string, port int32) (net.Conn, error) {
	n, err := l.nodes()
	if err != nil {
		return nil, err
	}
	return n.Dial(ctx, pod, network, port)
}

var _ stream.PodNetwork = lateNodes{}

func (l lateNodes) DialLoopback(ctx context.Context, pod *corev1.Pod, port int32) (net.Conn, error) {
	n, err := l.nodes()
	if err != nil {
		return nil, err
	}
	return n.DialLoopback(ctx, pod, port)
}

func (l lateNodes) DialEndpoint(ctx context.Context, network, address string) (net.Conn, error) {
	if l.stored.importedFrom != "" {
		return nil, errImportedEndpoint
	}
	if k := l.kubelet.Load(); k != nil {
		return k.DialEndpoint(ctx, network, address)
	}
	return (&net.Dialer{}).DialContext(ctx, network, address)
}
