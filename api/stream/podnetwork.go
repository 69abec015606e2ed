package stream

import (
	"context"
	"net"

	corev1 "k8s.io/api/core/v1"
)

// PodNetwork is an optional extension of Nodes, for pods whose network is separate from the server's.
type PodNetwork interface {
	// DialLoopback connects to a TCP port from inside a pod, for port forwarding.
	DialLoopback(ctx context.Context, pod *corev1.Pod, port int32) (net.Conn, error)
	// DialEndpoint connects to an endpoint that names no pod, but may still be on the pod network.
	DialEndpoint(ctx context.Context, network, address string) (net.Conn, error)
}

func dialLoopback(ctx context.Context, nodes Nodes, pod *corev1.Pod, port int32) (net.Conn, error) {
	if n, ok := nodes.(PodNetwork); ok {
		return n.DialLoopback(ctx, pod, port)
	}
	return nodes.Dial(ctx, pod, "tcp", port)
}

func dialEndpoint(ctx context.Context, nodes Nodes, network, address string) (net.Conn, error) {
	if n, ok := nodes.(PodNetwork); ok {
		return n.DialEndpoint(ctx, network, address)
	}
	return (&net.Dialer{}).DialContext(ctx, network, address)
}
