package network

import (
	"cmp"
	"errors"
	"net/netip"
	"time"

	"kuberow/internal/model/imagemodel"
	"kuberow/internal/model/netmodel"
	"kuberow/simulator/internal/kernel"
)

const (
	// connectTimeout is how long Linux retransmits a SYN.
	connectTimeout = 127 * time.Second
	// refusalYields is how often a client lets other processes run before it accepts a refusal. Virtual time does not
	// pass between commands, so a loop around "nc -l" would otherwise have no chance to listen again.
	refusalYields = 16
)

var apiService = netmodel.Ref{Namespace: "default", Name: "kubernetes"}

// Dial connects the running process to an address. It fails with ErrRefused, ErrUnreachable or, after waiting,
// kernel.ErrTimeout. The caller must close the connection.
func Dial(p *kernel.Process, to netip.AddrPort, deadline kernel.Instant) (*Conn, error) {
	p.Step(1)
	deadline = Earliest(deadline, p.Monotonic().Add(connectTimeout))
	connect := HostOf(p).route(to)
	for backoff, yields := time.Second, 0; ; {
		conn, err := connect()
		switch {
		case errors.Is(err, ErrRefused) && yields < refusalYields:
			yields++
			p.Sleep(0)
		case errors.Is(err, kernel.ErrTimeout) && p.Monotonic().Before(deadline):
			p.Sleep(min(backoff, deadline.Sub(p.Monotonic())))
			backoff *= 2
		default:
			if what := guessedPort(conn, err); what != "" {
				assumePeer(p, what)
			}
			if what := unknownServer(err); what != "" {
				assumePeer(p, what)
				p.Unanswered(what)
			}
			if err == nil {
				conn.dialer = p
				conn.reportUse()
			} else {
				p.Guess(imagemodel.Guess{Kind: imagemodel.FailedConnection, What: to.Addr().String(), Port: to.Port()}, "")
			}
			return conn, err
		}
	}
}

// attempt sends one SYN. It returns kernel.ErrTimeout immediately if the packet is dropped.
type attempt func() (*Conn, error)

func failWith(err error) attempt { return func() (*Conn, error) { return nil, err } }

// route picks the destination. As with connection tracking, retransmissions go to the same endpoint of a Service.
func (h *Host) route(to netip.AddrPort) attempt {
	n := h.network
	if to.Addr().IsUnspecified() {
		to = netip.AddrPortFrom(loopback, to.Port())
	}
	namespace := []*Host{h}
	if netmodel.NodeRange.Contains(h.Addr) {
		namespace = n.hosts[h.Addr]
		to = n.config.Model().Localhost(h.Addr, netmodel.TCP, to)
	}
	if netmodel.IsLoopback(to.Addr()) {
		return func() (*Conn, error) { return n.open(to.Addr(), to, n.listenerAt(h.Addr, to, namespace), namespace...) }
	}
	var masquerade netip.Addr
	m := n.config.Model()
	if frontend := m.Frontend(netmodel.TCP, to); frontend != nil {
		if frontend.Service == apiService {
			return func() (*Conn, error) { return h.connectAPI(frontend) }
		}
		if frontend.Kind == netmodel.HealthCheck {
			return func() (*Conn, error) { return n.open(h.Addr, to, healthListener(frontend)) }
		}
		masquerade = frontend.Masquerade()
		backends, err := m.Backends(frontend, h.Node)
		if errors.Is(err, netmodel.ErrNoLocalEndpoints) {
			return failWith(kernel.ErrTimeout)
		} else if err != nil {
			return failWith(ErrRefused)
		}
		to = n.balancer.Pick(frontend, backends, h.Addr, n.kernel.Now()).Addr
	}
	return func() (*Conn, error) {
		m := n.config.Model()
		from := h.peer(m)
		from.Masquerade = masquerade
		return n.connect(m, from, to)
	}
}

func healthListener(f *netmodel.Frontend) *Listener {
	status, body := f.Health()
	response := Response{Status: status, Header: []string{"Content-Type: application/json"}, Body: body}
	return &Listener{Accept: (&Server{Handler: func(*Request) Response { return response }}).Accept}
}

// connect applies policies and connects to an endpoint.
func (n *Network) connect(m *netmodel.Model, from netmodel.Peer, to netip.AddrPort) (*Conn, error) {
	addr := to.Addr()
	port := to.Port()
	entry, proxied := m.Entry(to)
	var l *Listener
	switch {
	case !m.Allows(netmodel.Flow{From: from, To: n.peer(m, addr), Protocol: netmodel.TCP, Port: port}):
		isClosed := n.hosts[addr] != nil && n.listenerAt(addr, to, n.hosts[addr]) == nil
		if report := n.config.OnFailure; report != nil && isClosed && from.Pod != nil {
			report(imagemodel.Guess{
				Kind: imagemodel.DroppedAtClosedPort, Namespace: from.Pod.Namespace, Pod: from.Pod.Name, Port: port,
			})
		}
		return nil, kernel.ErrTimeout
	case proxied && entry.Secure:
		l = n.secureIngress
	case proxied:
		l = n.ingress
	case addr == m.Addresses.DNS && port == dnsPort:
		l = n.dns
	case addr == downloadHost && n.downloads != nil:
		l = n.downloads
	case n.exists(m, addr):
		l = n.listenerAt(addr, to, n.hosts[addr])
	case m.Addresses.Services.Contains(addr):
		return nil, kernel.ErrTimeout // kube-proxy has no rule for the port, and no interface has the address
	default:
		return nil, ErrUnreachable
	}
	return n.open(cmp.Or(from.Masquerade, from.Addr), to, l, n.hosts[addr]...)
}

// listenerAt is findListener for the hosts at an address, which may be that of a node with a kubelet.
func (n *Network) listenerAt(addr netip.Addr, to netip.AddrPort, hosts []*Host) *Listener {
	l := findListener(to, hosts...)
	if l == nil && n.config.Kubelet != nil && netmodel.NodeRange.Contains(addr) {
		return n.config.Kubelet(addr, to.Port(), netmodel.IsLoopback(to.Addr()))
	}
	return l
}

func (n *Network) exists(m *netmodel.Model, addr netip.Addr) bool {
	return len(n.hosts[addr]) > 0 || m.IsNode(addr)
}

func (n *Network) peer(m *netmodel.Model, addr netip.Addr) netmodel.Peer {
	if hosts := n.hosts[addr]; len(hosts) > 0 {
		return hosts[0].peer(m)
	}
	return m.Peer(addr)
}

// Ping sends one ICMP echo request without waiting. Only a policy rule without ports allows ICMP, and Service
// addresses never reply. The error is kernel.ErrTimeout or ErrUnreachable.
func (h *Host) Ping(addr netip.Addr) error {
	n := h.network
	m := h.network.config.Model()
	flow := netmodel.Flow{From: h.peer(m), To: n.peer(m, addr), Protocol: "ICMP"}
	switch {
	case !m.Allows(flow) || m.Addresses.Services.Contains(addr):
		return kernel.ErrTimeout
	case netmodel.IsLoopback(addr) || n.exists(m, addr):
		return nil
	}
	return ErrUnreachable
}
