package kubelet

import (
	"context"
	"errors"
	"io"
	"net"
	"net/netip"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// LoopbackDialer is a Runtime that can reach servers that listen only on a pod's loopback address.
type LoopbackDialer interface {
	DialLoopback(ctx context.Context, uid types.UID, port int32) (net.Conn, error)
}

// NodeDialer is a Runtime whose nodes may be on another network than the kubelet.
type NodeDialer interface {
	// DialFromNode connects to an address as a process on a node would.
	DialFromNode(ctx context.Context, network, address string) (net.Conn, error)
	// InCluster reports whether an address is in the range of nodes, pods or Services.
	InCluster(netip.Addr) bool
}

var errNoSandbox = errors.New("pod has no network: it is not running")

// Dial connects to a port at a pod's address.
func (k *Kubelet) Dial(ctx context.Context, pod *corev1.Pod, network string, port int32) (net.Conn, error) {
	if pod = k.running(pod); !k.hasNetwork(pod) {
		return nil, errNoSandbox
	}
	rw, err := k.Runtime.Dial(ctx, pod.UID, network, port)
	if err != nil {
		return nil, err
	}
	return asConn(rw), nil
}

// DialLoopback connects to a TCP port from inside a pod.
func (k *Kubelet) DialLoopback(ctx context.Context, pod *corev1.Pod, port int32) (net.Conn, error) {
	pod = k.running(pod)
	if dialer, ok := k.Runtime.(LoopbackDialer); ok && k.hasNetwork(pod) {
		return dialer.DialLoopback(ctx, pod.UID, port)
	}
	return k.Dial(ctx, pod, "tcp", port)
}

// DialEndpoint connects to a cluster address through the runtime. It connects to other addresses directly, so that a
// webhook can run next to the server.
func (k *Kubelet) DialEndpoint(ctx context.Context, network, address string) (net.Conn, error) {
	to, err := netip.ParseAddrPort(address)
	if dialer, ok := k.Runtime.(NodeDialer); ok && err == nil && dialer.InCluster(to.Addr()) {
		return dialer.DialFromNode(ctx, network, address)
	}
	return (&net.Dialer{}).DialContext(ctx, network, address)
}

// dialFromNode is for probes and hooks that name a host, or are redirected.
func (k *Kubelet) dialFromNode(ctx context.Context, node, network, address string) (net.Conn, error) {
	if nodes, ok := k.Runtime.(nodeSeparator); ok {
		return nodes.DialOnNode(ctx, node, network, address)
	}
	if dialer, ok := k.Runtime.(NodeDialer); ok {
		return dialer.DialFromNode(ctx, network, address)
	}
	return (&net.Dialer{}).DialContext(ctx, network, address)
}

func (k *Kubelet) hasNetwork(pod *corev1.Pod) bool {
	w := k.workerOf(pod.UID)
	if w == nil {
		return false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.sandbox != nil && w.sandbox.Ready
}

// asConn makes a connection that the runtime gave usable where a net.Conn is
// asked for. When it is only a stream, it has no addresses, and a deadline closes it.
func asConn(rw io.ReadWriteCloser) net.Conn {
	if c, ok := rw.(net.Conn); ok {
		return c
	}
	return &streamConn{ReadWriteCloser: rw}
}

type streamConn struct {
	io.ReadWriteCloser
	timer *time.Timer
}

func (c *streamConn) LocalAddr() net.Addr                { return streamAddr{} }
func (c *streamConn) RemoteAddr() net.Addr               { return streamAddr{} }
func (c *streamConn) SetReadDeadline(t time.Time) error  { return c.SetDeadline(t) }
func (c *streamConn) SetWriteDeadline(t time.Time) error { return c.SetDeadline(t) }

// SetDeadline closes the stream at t: a stream cannot do more.
func (c *streamConn) SetDeadline(t time.Time) error {
	if c.timer != nil {
		c.timer.Stop()
		c.timer = nil
	}
	if !t.IsZero() {
		c.timer = time.AfterFunc(time.Until(t), func() { _ = c.Close() })
	}
	return nil
}

type streamAddr struct{}

func (streamAddr) Network() string { return "tcp" }
func (streamAddr) String() string  { return "pod" }
