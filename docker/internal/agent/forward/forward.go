// Package forward is a userspace TCP and UDP proxy. It serves the clients that have no nftables rules: the engine's
// host, hostNetwork pods, and all pods if the kernel or the engine does not allow such rules.
package forward

import (
	"errors"
	"io"
	"net"
	"net/netip"
	"strings"
	"sync/atomic"
	"time"

	"kuberow/docker/internal/agent"
	"kuberow/internal/model/netmodel"
)

// Socket is an address to listen on.
type Socket struct {
	Protocol netmodel.Protocol
	Addr     netip.AddrPort
}

// Route determines where a socket's connections go.
type Route struct {
	Dial     func(client netip.AddrPort) (net.Conn, error)
	Backends []netmodel.Backend // a UDP flow to any other address is stale
	Response string             // if set, it is the response to each HTTP request, and nothing is dialed
}

// A Dialer connects to a backend on behalf of a client.
type Dialer func(network string, client netip.Addr, backend netip.AddrPort) (net.Conn, error)

// Proxy is a set of listeners. The zero value is ready to use. Its methods must not be called concurrently.
type Proxy struct {
	listeners map[Socket]*listener
	balancer  netmodel.Balancer
}

type listener struct {
	io.Closer
	route atomic.Pointer[Route]
}

// Routes returns the routes of the Services within a range. A Service without endpoints has none, so the kernel
// refuses its connections.
func (p *Proxy) Routes(m *netmodel.Model, within netip.Prefix, dial Dialer) map[Socket]Route {
	routes := map[Socket]Route{}
	for _, f := range m.Frontends {
		if within.Contains(f.Addr.Addr()) && f.Kind != netmodel.HostPort { // the engine itself listens on host ports
			p.addRoute(routes, m, f, dial)
		}
	}
	return routes
}

func (p *Proxy) addRoute(routes map[Socket]Route, m *netmodel.Model, f netmodel.Frontend, dial Dialer) {
	backends, err := m.Backends(&f, "")
	if err != nil || f.Protocol == netmodel.SCTP {
		return
	}
	connect := func(client netip.AddrPort) (net.Conn, error) {
		backend := p.balancer.Pick(&f, backends, client.Addr(), time.Now()).Addr
		if next := m.Frontend(f.Protocol, backend); next != nil && next.Kind != netmodel.HostPort {
			return nil, errors.New("the endpoint is a Service address") // which could loop forever
		}
		return dial(strings.ToLower(string(f.Protocol)), client.Addr(), backend)
	}
	routes[Socket{f.Protocol, f.Addr}] = Route{Dial: connect, Backends: backends}
}

// Set replaces the routes, and keeps established TCP connections. It opens listeners in the network namespace of
// the calling thread. One that fails does not affect the others.
func (p *Proxy) Set(routes map[Socket]Route) (err error) {
	previous := p.listeners
	p.listeners = map[Socket]*listener{}
	for socket, route := range routes {
		l, open := previous[socket]
		delete(previous, socket)
		if !open {
			l = &listener{}
		}
		l.route.Store(&route)
		if !open {
			if failed := l.open(socket); failed != nil {
				err = errors.Join(err, failed)
				continue
			}
		}
		p.listeners[socket] = l
	}
	for _, l := range previous {
		err = errors.Join(err, l.Close())
	}
	return err
}

// Close closes all listeners.
func (p *Proxy) Close() error { return p.Set(nil) }

func (l *listener) open(s Socket) error {
	if s.Protocol == netmodel.UDP {
		udp, err := net.ListenUDP("udp4", net.UDPAddrFromAddrPort(s.Addr))
		if err == nil {
			l.Closer = udp
			go l.serveUDP(udp)
		}
		return err
	}
	tcp, err := net.Listen("tcp4", s.Addr.String())
	if err == nil {
		l.Closer = tcp
		go l.serveTCP(tcp)
	}
	return err
}

func (l *listener) serveTCP(tcp net.Listener) {
	for {
		client, err := tcp.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			time.Sleep(50 * time.Millisecond) // out of file descriptors
			continue
		}
		go func() {
			route := l.route.Load()
			if route.Response != "" {
				respond(client, route.Response)
				return
			}
			backend, err := route.Dial(client.RemoteAddr().(*net.TCPAddr).AddrPort())
			if err != nil {
				agent.Abort(client)
				return
			}
			agent.Join(client, backend)
		}()
	}
}
