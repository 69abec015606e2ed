// Package hostnet connects the host to the cluster's network. It listens on the loopback interface for node ports,
// load balancers, Ingresses and Gateways, and is the HTTP proxy of the built-in IngressClass and GatewayClass.
//
// A gateway lasts for one leadership term. Its ports depend on the host, so they are never stored in an object.
package hostnet

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"runtime"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"

	"kuberow/internal/base/wakeup"
	"kuberow/internal/model/addons"
	"kuberow/internal/model/netmodel"
	"kuberow/internal/model/netmodel/build"
)

const (
	dialTimeout   = 5 * time.Second // a policy that drops packets looks like a timeout
	retryInterval = time.Second     // for a busy port
)

var loopback = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// DialFunc is [netmodel.Runtime.DialFrom].
type DialFunc func(ctx context.Context, source netip.Addr, p netmodel.Protocol, to netip.AddrPort) (net.Conn, error)

// Config holds a gateway's dependencies.
type Config struct {
	Model  func() *netmodel.Model
	Dial   DialFunc
	Secret func(context.Context, netmodel.Ref) (*corev1.Secret, error)
	Now    func() time.Time // the cluster's clock, for session affinity
	Logger *slog.Logger

	Policies netmodel.PolicyReporter // nil if the runtime always enforces them

	HTTPPort, HTTPSPort uint16 // shared by all Ingresses; 0 for a free port

	Nodes []netip.Addr // the nodes' own addresses, which also get the node ports

	NoFixedPorts bool // objects open no ports, and a request for a URL gets a free one
}

// Gateway owns the host's listeners and their connections.
type Gateway struct {
	config   Config
	ctx      context.Context // canceled at the end of the term
	balancer netmodel.Balancer
	proxy    *proxy

	mu        sync.Mutex
	listeners map[binding]*listener
}

// A binding is a host port and the destination of its traffic.
type binding struct {
	port     uint16 // 0 for any free port; such a binding is opened only when its URL is requested
	protocol netmodel.Protocol

	service  netmodel.Ref // zero for Ingresses
	frontend netip.AddrPort
	seenAs   netip.Addr // see netmodel.Peer.Masquerade

	proxied bool           // the proxy takes the frontend's connections
	entry   netmodel.Entry // of the proxy, if there is no frontend or proxied is set
	host    string         // the route's host that requests for localhost stand for
}

// of completes the binding of a Service port. The proxy replaces a simulated ingress-nginx, which has no TLS.
func (b binding) of(svc *corev1.Service, port corev1.ServicePort) binding {
	b.service = build.Ref(svc)
	b.protocol = netmodel.Protocol(port.Protocol)
	if addons.Substituted(svc) && (port.Port == 80 || port.Port == 443) {
		b.proxied = true
		b.entry.Secure = port.Port == 443
	}
	return b
}

func (b binding) onFreePort() binding {
	b.port = 0
	return b
}

type listener struct {
	port  uint16
	err   error // why the port is not open
	close func()
}

// New returns a gateway that works until ctx is canceled. The caller must call Run.
func New(ctx context.Context, config Config) *Gateway {
	g := &Gateway{config: config, ctx: ctx, listeners: map[binding]*listener{}}
	g.proxy = newProxy(g)
	return g
}

// Run serves Ingress requests and retries busy ports. All ports are released by the time it returns.
func (g *Gateway) Run() {
	go g.proxy.serve()
	for {
		select {
		case <-wakeup.Next(retryInterval):
			g.retry()
		case <-g.ctx.Done():
			g.closeIf(func(binding) bool { return true })
			_ = g.proxy.server.Close()
			return
		}
	}
}

func (g *Gateway) retry() {
	g.mu.Lock()
	defer g.mu.Unlock()
	for b, l := range g.listeners {
		if l.err != nil {
			g.listeners[b] = g.listen(b)
		}
	}
}

func (g *Gateway) closeIf(unwanted func(binding) bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for b, l := range g.listeners {
		if unwanted(b) {
			l.close()
			delete(g.listeners, b)
		}
	}
}

// keepOnly closes a Service's listeners, except for the wanted ones and their substitutes on free ports.
func (g *Gateway) keepOnly(service netmodel.Ref, wanted []binding) {
	g.closeIf(func(b binding) bool {
		return b.service == service &&
			!slices.ContainsFunc(wanted, func(w binding) bool { return b == w || b == w.onFreePort() })
	})
}

// open returns the port of a binding, and starts listening if necessary.
func (g *Gateway) open(b binding) (uint16, error) {
	if g.config.NoFixedPorts {
		b = b.onFreePort()
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	l := g.listeners[b]
	if l == nil || l.err != nil {
		l = g.listen(b)
		g.listeners[b] = l
	}
	return l.port, l.err
}

func (g *Gateway) listen(b binding) *listener {
	socket, port, err := g.bind(b)
	if err != nil {
		return &listener{err: err, close: func() {}}
	}
	return &listener{port: uint16(port), close: func() { _ = socket.Close() }}
}

func (g *Gateway) bind(b binding) (io.Closer, int, error) {
	addr := netip.AddrPortFrom(loopback, b.port)
	if netmodel.NodeRange.Contains(b.frontend.Addr()) {
		addr = b.frontend
	}
	switch {
	case g.ctx.Err() != nil:
		return nil, 0, g.ctx.Err()
	case b.protocol == netmodel.UDP:
		socket, err := net.ListenUDP("udp", net.UDPAddrFromAddrPort(addr))
		if err != nil {
			return nil, 0, err
		}
		go g.serveUDP(socket, b)
		return socket, socket.LocalAddr().(*net.UDPAddr).Port, nil
	case b.protocol != netmodel.TCP:
		return nil, 0, fmt.Errorf("%s is not supported", b.protocol)
	case wouldShadow(addr):
		return nil, 0, fmt.Errorf("listen tcp %s: address already in use", addr)
	}
	socket, err := net.ListenTCP("tcp", net.TCPAddrFromAddrPort(addr))
	if err != nil {
		return nil, 0, err
	}
	go g.serveTCP(socket, b)
	return socket, socket.Addr().(*net.TCPAddr).Port, nil
}

// wouldShadow reports whether another program accepts connections at addr. macOS and Windows allow binding the
// loopback address while that program has the wildcard address, which would divert its traffic.
func wouldShadow(addr netip.AddrPort) bool {
	if runtime.GOOS == "linux" || addr.Port() == 0 {
		return false
	}
	conn, err := net.DialTimeout("tcp", addr.String(), 50*time.Millisecond)
	if err == nil {
		_ = conn.Close()
	}
	return err == nil
}

// pick chooses an endpoint of f, which may be nil.
func (g *Gateway) pick(m *netmodel.Model, f *netmodel.Frontend, client netip.Addr) (netip.AddrPort, error) {
	if f == nil {
		return netip.AddrPort{}, netmodel.ErrNoEndpoints
	}
	backends, err := m.Backends(f, "")
	if err != nil {
		return netip.AddrPort{}, err
	}
	return g.balancer.Pick(f, backends, client, g.config.Now()).Addr, nil
}

func (g *Gateway) dial(source netip.Addr, protocol netmodel.Protocol, to netip.AddrPort) (net.Conn, error) {
	return g.dialContext(g.ctx, source, protocol, to)
}

func (g *Gateway) dialContext(
	ctx context.Context, source netip.Addr, protocol netmodel.Protocol, to netip.AddrPort,
) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	conn, err := g.config.Dial(ctx, source, protocol, to)
	if err != nil && ctx.Err() != nil {
		return nil, ctx.Err()
	}
	return conn, err
}
