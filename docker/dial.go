package docker

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"syscall"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"kuberow/docker/internal/agent"
	"kuberow/docker/internal/agentlink"
	"kuberow/internal/model/netmodel"
)

// dialTimeout bounds a connection that does not go through the agent.
const dialTimeout = 2 * time.Second

// Dial connects to a port at a pod's address, as its node would. NetworkPolicies do not apply.
func (r *Runtime) Dial(ctx context.Context, uid types.UID, network string, port int32) (io.ReadWriteCloser, error) {
	sandbox, err := r.runningSandbox(ctx, uid)
	if err != nil {
		return nil, err
	}
	return r.DialFromNode(ctx, network, r.podAddress(sandbox, port))
}

// AwaitTunnel attaches to the agent and finds the pod's address, so that a probe's timeout covers neither. broken
// reports whether that session has closed since.
func (r *Runtime) AwaitTunnel(ctx context.Context, uid types.UID) (broken func() bool, err error) {
	switch session, err := r.link.Session(ctx); {
	case errors.Is(err, agentlink.ErrNoAgent): // pods are dialed directly
		broken = func() bool { return false }
	case err != nil:
		return nil, err
	default:
		broken = session.Closed
	}
	_, err = r.runningSandbox(ctx, uid)
	return broken, err
}

func (r *Runtime) podAddress(sandbox agent.Sandbox, port int32) string {
	addr := sandbox.Addr
	if !addr.IsValid() && r.Nodes.Separate() {
		addr = r.Nodes.Addr(sandbox.Node)
	} else if !addr.IsValid() {
		addr = r.networkModel().Addresses.Node
	}
	return net.JoinHostPort(addr.String(), strconv.Itoa(int(port)))
}

// DialFromNode connects to any address as the engine's host would.
func (r *Runtime) DialFromNode(ctx context.Context, network, address string) (net.Conn, error) {
	d := agent.Dial{Network: network, Address: address}
	if to, _ := netip.ParseAddrPort(address); !r.InCluster(to.Addr()) || to.Addr().String() == r.Gateway {
		if c, err := r.link.Connect(ctx); err == nil {
			d.Inside = c.Node
		}
	}
	conn, err := r.dialAgent(ctx, d)
	if errors.Is(err, agent.ErrNoAccess) { // the agent's own namespace reaches everything but the node's loopback
		d.Inside = nil
		return r.dialAgent(ctx, d)
	}
	return conn, err
}

// DialOnNode connects to any address as a program on one node would.
func (r *Runtime) DialOnNode(ctx context.Context, node, network, address string) (net.Conn, error) {
	if !r.Nodes.Separate() {
		return r.DialFromNode(ctx, network, address)
	}
	process, err := r.runningNode(node)
	if err != nil {
		return nil, err
	}
	return r.dialAgent(ctx, agent.Dial{Network: network, Address: address, Inside: &process})
}

// InCluster reports whether an address is on the pod network, to which this machine may have no route.
func (r *Runtime) InCluster(addr netip.Addr) bool {
	return within(r.Subnet, addr) || within(r.ServiceCIDR, addr)
}

func within(cidr string, addr netip.Addr) bool {
	prefix, err := netip.ParsePrefix(cidr)
	return err == nil && prefix.Contains(addr)
}

// DialFrom connects to an endpoint from an address in the Service range, subject to the endpoint's policies.
func (r *Runtime) DialFrom(
	ctx context.Context, source netip.Addr, protocol netmodel.Protocol, to netip.AddrPort,
) (net.Conn, error) {
	d := agent.Dial{Network: strings.ToLower(string(protocol)), Address: to.String()}
	if r.InCluster(to.Addr()) && to.Addr().String() != r.Gateway { // others may have no route back to the source
		d.Source = source
	}
	return r.dialAgent(ctx, d)
}

func (r *Runtime) dialAgent(ctx context.Context, d agent.Dial) (net.Conn, error) {
	session, err := r.link.Session(ctx)
	if errors.Is(err, agentlink.ErrNoAgent) { // some engines give this machine a route to containers
		conn, direct := (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, d.Network, d.Address)
		if direct != nil {
			return nil, fmt.Errorf("%w; %w", direct, err)
		}
		return conn, nil
	}
	if err != nil {
		return nil, err
	}
	return session.Dial(ctx, d)
}

// DialLoopback connects to a TCP port from inside a pod, for port forwarding.
func (r *Runtime) DialLoopback(ctx context.Context, uid types.UID, port int32) (net.Conn, error) {
	sandbox, err := r.runningSandbox(ctx, uid)
	if err != nil {
		return nil, err
	}
	conn, err := r.dialInside(ctx, sandbox.Process, net.JoinHostPort("localhost", strconv.Itoa(int(port))))
	if errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, agentlink.ErrNoAgent) {
		return r.DialFromNode(ctx, "tcp", r.podAddress(sandbox, port))
	}
	return conn, err
}

func (r *Runtime) dialInside(ctx context.Context, sandbox agent.Process, address string) (net.Conn, error) {
	session, err := r.link.Session(ctx)
	if err != nil {
		return nil, err
	}
	conn, err := session.Dial(ctx, agent.Dial{Network: "tcp", Address: address, Inside: &sandbox})
	if !errors.Is(err, agent.ErrNoAccess) {
		return conn, err
	}
	helper, err := r.link.StartHelper(ctx, agentlink.Confined("container:"+sandbox.Container))
	if err != nil {
		return nil, err
	}
	if conn, err = helper.Dial(ctx, agent.Dial{Network: "tcp", Address: address}); err != nil {
		return nil, errors.Join(err, helper.Close())
	}
	return helperConn{conn.(halfCloser), helper}, nil
}

type halfCloser interface {
	net.Conn
	CloseWrite() error
}

// helperConn is the only connection of a helper container.
type helperConn struct {
	halfCloser
	helper *agent.Session
}

func (c helperConn) Close() error { return c.helper.Close() }

// ListenAPI returns a listener for the connections that pods make to the endpoint of the kubernetes Service. They
// arrive through the agent, so the address need not exist on this machine. TLS is left to the caller.
func (r *Runtime) ListenAPI(endpoint netip.AddrPort) net.Listener {
	l := newListener(endpoint)
	r.api.Store(l)
	return l
}

// ListenKubelets is like ListenAPI, for the kubelets of all nodes. A connection's LocalAddr tells them apart.
func (r *Runtime) ListenKubelets() net.Listener {
	l := newListener(netip.AddrPort{})
	r.kubelets.Store(l)
	return l
}

func newListener(addr netip.AddrPort) *apiListener {
	ctx, cancel := context.WithCancel(context.Background())
	return &apiListener{addr: addr, conns: make(chan net.Conn), closed: ctx.Done(), close: cancel}
}

type apiListener struct {
	addr   netip.AddrPort
	conns  chan net.Conn
	closed <-chan struct{}
	close  context.CancelFunc
}

func (l *apiListener) Addr() net.Addr { return net.TCPAddrFromAddrPort(l.addr) }

func (l *apiListener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.conns:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *apiListener) Close() error {
	l.close()
	return nil
}

func (l *apiListener) deliver(conn net.Conn) {
	select {
	case l.conns <- conn:
	case <-l.closed:
		agent.Abort(conn)
	}
}

func (r *Runtime) acceptInbound(conn net.Conn) {
	to := conn.LocalAddr().(*net.TCPAddr).AddrPort()
	api, host := r.api.Load(), r.host.Load()
	switch kubelets := r.kubelets.Load(); {
	case api != nil && to == api.addr:
		api.deliver(conn)
	case kubelets != nil && r.Nodes.WithKubeletAt(to) != "":
		kubelets.deliver(conn)
	case host != nil && host.ServeIngress != nil:
		host.ServeIngress(conn, to)
	default:
		agent.Abort(conn)
	}
}
