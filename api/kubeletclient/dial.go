package kubeletclient

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/cri-streaming/pkg/streaming/portforward"
	"k8s.io/streaming/pkg/httpstream"
	"k8s.io/streaming/pkg/httpstream/spdy"
)

// pingPeriod keeps an idle tunnel open.
const pingPeriod = 5 * time.Second

// DialPod connects to a TCP port of a pod. Unlike kubeadm's control plane, this machine is usually not a node, so no
// CNI plugin gives it routes to pods. Without one, the connection goes through the pod's kubelet.
func (c *Client) DialPod(ctx context.Context, pod *corev1.Pod, port int32) (conn net.Conn, err error) {
	ip, _ := netip.ParseAddr(pod.Status.PodIP)
	switch {
	case !ip.IsValid():
		err = errors.New("it has no IP address")
	case !ip.IsGlobalUnicast(): // a node must not be able to point the API server at this machine's own ports
		err = fmt.Errorf("the address %s is not allowed", ip)
	case pod.Spec.HostNetwork || c.hasRoute(ip): // a tunnel would reach the loopback ports of the node
		address := net.JoinHostPort(ip.String(), strconv.Itoa(int(port)))
		conn, err = c.Dial(ctx, "tcp", address)
	default:
		conn, err = c.tunnel(ctx, pod, port)
	}
	if err != nil {
		return nil, podError(pod, err)
	}
	return conn, nil
}

func podError(pod *corev1.Pod, err error) error {
	return apierrors.NewServiceUnavailable(
		fmt.Sprintf("connect to pod %s/%s on node %s: %v", pod.Namespace, pod.Name, pod.Spec.NodeName, err))
}

func (c *Client) hasRoute(ip netip.Addr) bool {
	routes, _ := c.Routes() // if they are unknown, the tunnel still works
	return slices.ContainsFunc(routes, func(route netip.Prefix) bool { return route.Contains(ip) })
}

// tunnel uses the protocol of kubectl port-forward: one stream for data, and one for an error message.
func (c *Client) tunnel(ctx context.Context, pod *corev1.Pod, port int32) (net.Conn, error) {
	session, err := c.forwardPorts(ctx, pod)
	if err != nil {
		return nil, err
	}
	open := func(kind string) (httpstream.Stream, error) {
		header := http.Header{}
		header.Set(corev1.StreamType, kind)
		header.Set(corev1.PortHeader, strconv.Itoa(int(port)))
		header.Set(corev1.PortForwardRequestIDHeader, "0")
		return session.CreateStream(header)
	}
	failure, err := open(corev1.StreamTypeError)
	if err != nil {
		return nil, errors.Join(err, session.Close())
	}
	data, err := open(corev1.StreamTypeData)
	if err != nil {
		return nil, errors.Join(err, session.Close())
	}
	near, far := net.Pipe() // which has the deadlines that streams lack
	conn := &tunnelConn{Conn: near}
	go func() {
		_, _ = io.Copy(data, far)
		_ = data.Reset()
		_ = session.Close()
	}()
	go func() {
		if n, _ := io.Copy(far, data); n == 0 {
			if message, _ := io.ReadAll(io.LimitReader(failure, maxErrorBody)); len(message) > 0 {
				conn.failure.Store(new(podError(pod, errors.New(string(message)))))
			}
		}
		_ = far.Close()
	}()
	return conn, nil
}

func (c *Client) forwardPorts(ctx context.Context, pod *corev1.Pod) (httpstream.Connection, error) {
	location, transport, err := c.Locate(ctx, pod.Spec.NodeName)
	if err != nil {
		return nil, err
	}
	// The upgrader ignores its context once it is connected, and would wait forever for a runtime that hangs.
	ctx, cancel := context.WithTimeout(ctx, 2*c.Timeout)
	defer cancel()
	dial := transport.DialContext
	keepOpen := func() bool { return true }
	transport.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if err == nil {
			keepOpen = context.AfterFunc(ctx, func() { _ = conn.Close() })
		}
		return conn, err
	}
	config := spdy.RoundTripperConfig{UpgradeTransport: transport, PingPeriod: pingPeriod}
	upgrader, err := spdy.NewRoundTripperWithConfig(config)
	if err != nil {
		return nil, err
	}
	target := location.JoinPath("portForward", pod.Namespace, pod.Name)
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, target.String(), nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set(httpstream.HeaderProtocolVersion, portforward.ProtocolV1Name)
	response, err := upgrader.RoundTrip(request) //nolint:bodyclose // NewConnection takes over the response
	if err != nil {
		return nil, Unreachable(pod.Spec.NodeName, cmp.Or(ctx.Err(), err))
	}
	session, err := upgrader.NewConnection(response)
	if err == nil {
		keepOpen()
	}
	return session, err
}

// tunnelConn reports why the kubelet could not connect, in place of the end of the data.
type tunnelConn struct {
	net.Conn
	failure atomic.Pointer[error]
}

func (c *tunnelConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	return n, c.explain(err)
}

func (c *tunnelConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	return n, c.explain(err)
}

func (c *tunnelConn) explain(err error) error {
	if failure := c.failure.Load(); err != nil && failure != nil {
		return *failure
	}
	return err
}
