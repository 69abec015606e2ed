package network

import (
	"fmt"
	"net/netip"
	"slices"

	"kuberow/internal/model/imagemodel"
	"kuberow/internal/model/netmodel"
	"kuberow/simulator/internal/kernel"
)

// Certificate is what a listener presents to a TLS client.
type Certificate uint8

// The kinds of certificate.
const (
	NoCertificate      Certificate = iota // the listener does not speak TLS
	ClusterCertificate                    // signed by the CA in a pod's service account volume
	UntrustedCertificate
	PublicCertificate // trusted by every image
)

// Listener is a listening TCP socket.
type Listener struct {
	Addr        netip.AddrPort
	Certificate Certificate
	// Fallback marks a stand-in for an unknown server. It conflicts with no other listener, is chosen last and accepts
	// connections with or without TLS. With port 0, it listens on every port.
	Fallback bool
	// Described marks a port that a lab states, and that is therefore no guess.
	Described bool
	// Unknown, if set, is why no request to a Server on this port is simulated, with or without TLS.
	Unknown string
	// MayPassGRPC marks a proxy that may have a gRPC server behind it.
	MayPassGRPC bool
	// MaySpeakHTTP2 marks a server with a setting that turns on HTTP/2.
	MaySpeakHTTP2 bool
	// Accept takes over a connection. It must not block.
	Accept func(*Conn)
	// OnQuery, if set, is told about each DNS query to this port.
	OnQuery func(from netip.Addr, answer netmodel.Answer)

	owner    *kernel.Process
	accepted uint16 // numbers the clients' ports
}

// AnyAddr returns the address that listens on a port of every interface.
func AnyAddr(port uint16) netip.AddrPort { return netip.AddrPortFrom(netip.IPv4Unspecified(), port) }

// Listen opens the socket until it is closed or its owner exits.
func (l *Listener) Listen(owner *kernel.Process) error {
	h := HostOf(owner)
	if addr := l.Addr.Addr(); !addr.IsUnspecified() && !netmodel.IsLoopback(addr) && addr != h.Addr {
		return ErrNotAvailable
	}
	for _, other := range h.listeners {
		overlaps := other.matches(l.Addr) || l.matches(other.Addr)
		if overlaps && !l.Fallback && !other.Fallback {
			return ErrInUse
		}
	}
	l.owner = owner
	h.listeners = append(h.listeners, l)
	owner.OnExit(l.Close)
	h.Changed()
	return nil
}

// ListenAsIngress passes connections to ports 80 and 443 of p's pod to the Ingress proxy, until p exits.
func ListenAsIngress(p *kernel.Process) {
	accept := HostOf(p).network.ingress.Accept
	// If another container has a port, it keeps it.
	_ = (&Listener{Addr: AnyAddr(80), Accept: accept}).Listen(p)
	_ = (&Listener{Addr: AnyAddr(443), Certificate: UntrustedCertificate, Accept: accept}).Listen(p)
}

// Close stops accepting connections. Those that were accepted stay open.
func (l *Listener) Close() {
	h := HostOf(l.owner)
	h.listeners = without(h.listeners, l)
	h.Changed()
}

// Owner returns the process that opened the socket.
func (l *Listener) Owner() *kernel.Process { return l.owner }

// isGuess reports whether the real server might not have the socket.
func (l *Listener) isGuess() bool { return l.Fallback && !l.Described && l.owner != nil }

func (l *Listener) matches(to netip.AddrPort) bool {
	anyPort := l.Fallback && l.Addr.Port() == 0
	portMatches := anyPort || l.Addr.Port() == to.Port()
	addrMatches := l.Addr.Addr().IsUnspecified() || l.Addr.Addr() == to.Addr()
	return portMatches && addrMatches
}

// Listeners returns the host's open sockets, oldest first.
func (h *Host) Listeners() []*Listener { return append([]*Listener(nil), h.listeners...) }

// findListener returns the best listener for an address on any of the hosts, or nil.
func findListener(to netip.AddrPort, hosts ...*Host) (fallback *Listener) {
	for _, h := range hosts {
		for _, l := range h.listeners {
			switch {
			case !l.matches(to):
			case !l.Fallback:
				return l
			case fallback == nil || fallback.Addr.Port() == 0 && l.Addr.Port() != 0:
				fallback = l
			}
		}
	}
	return fallback
}

// guessedRefusal is ErrRefused from a pod with a placeholder, whose real server might listen on the port.
type guessedRefusal struct {
	pod  string
	port uint16
	hint bool // whether the client shows the explanation
}

func (guessedRefusal) Error() string { return ErrRefused.Error() }
func (guessedRefusal) Unwrap() error { return ErrRefused }

func (e guessedRefusal) explanation() string {
	return fmt.Sprintf("kuberow: the program of pod %s is not simulated, so its ports are guessed from containerPort; "+
		"the real one may listen on %d", e.pod, e.port)
}

// refusal returns the error for a port on which none of the hosts listens.
func refusal(port uint16, hosts []*Host) error {
	for _, h := range hosts {
		if err := h.refuseUnknown(port); err != nil {
			return err
		}
		var described []*kernel.Process
		for _, l := range h.listeners {
			if l.Described {
				l.owner.Guess(imagemodel.Guess{Kind: imagemodel.StatedClosedPort, Port: port}, "")
				described = append(described, l.owner)
			}
		}
		// After a command, a described image also has the ports that its container names. The lab excludes all others.
		i := slices.IndexFunc(h.listeners, func(l *Listener) bool {
			return l.Fallback && !slices.Contains(described, l.owner)
		})
		if i < 0 {
			continue
		}
		h.listeners[i].owner.Guess(imagemodel.Guess{Kind: imagemodel.GuessedClosedPort, Port: port}, "")
		return guessedRefusal{h.Name, port, h.Hints()}
	}
	return ErrRefused
}
