package server

import (
	"context"
	"net"

	corev1 "k8s.io/api/core/v1"

	"kuberow/api/kinds"
	"kuberow/server/nodes"
)

// A PodDialer connects to a process that stands for a pod. For a pod without one, it returns false.
type PodDialer func(pod *corev1.Pod, port int32) (conn net.Conn, standsIn bool, err error)

// Reader reads the cluster's objects without a request.
func (c *Cluster) Reader() kinds.Reader { return c.api.server.Reader() }

// standIns offers each connection of the API server to a PodDialer first: webhooks, proxies and port forwarding.
type standIns struct {
	nodes.Router
	dial PodDialer
}

func withStandIns(router nodes.Router, dial PodDialer) nodes.Router {
	if dial == nil {
		return router
	}
	return standIns{router, dial}
}

func (s standIns) Dial(ctx context.Context, pod *corev1.Pod, network string, port int32) (net.Conn, error) {
	if conn, standsIn, err := s.dial(pod, port); standsIn {
		return conn, err
	}
	return s.Router.Dial(ctx, pod, network, port)
}

func (s standIns) DialLoopback(ctx context.Context, pod *corev1.Pod, port int32) (net.Conn, error) {
	if conn, standsIn, err := s.dial(pod, port); standsIn {
		return conn, err
	}
	return s.Router.DialLoopback(ctx, pod, port)
}
