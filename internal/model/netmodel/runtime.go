package netmodel

import (
	"context"
	"net"
	"net/netip"
)

// Runtime is a pod runtime that carries traffic.
type Runtime interface {
	// AttachNetwork is called at the start of each leadership term, before any pod is started.
	AttachNetwork(Host)

	// DialFrom connects to an endpoint, subject to its ingress policies. The source is Addresses.External or
	// Addresses.Ingress. A TCP connection should implement CloseWrite. With UDP, each Read or Write is one datagram.
	// Close must unblock Read; deadlines are not used.
	DialFrom(ctx context.Context, source netip.Addr, protocol Protocol, to netip.AddrPort) (net.Conn, error)
}

// Host is what the server offers a Runtime.
type Host struct {
	// Model returns the model of the current revision, and never nil. It returns the same pointer until a relevant
	// object changes. It may be called from any goroutine, including a controller's step.
	Model func() *Model

	// ServeIngress takes over a pod's connection to a [Model.Entry], and returns immediately. RemoteAddr should be
	// the pod's address.
	ServeIngress func(conn net.Conn, to netip.AddrPort)
}

// PolicyReporter is a Runtime that may be unable to enforce policies.
type PolicyReporter interface {
	// PolicyError returns the reason why policies are not enforced, or nil. It must not block.
	PolicyError() error
}
