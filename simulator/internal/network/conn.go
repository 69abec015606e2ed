package network

import (
	"errors"
	"net/http"
	"net/netip"
	"time"

	"kuberow/internal/model/imagemodel"
	"kuberow/simulator/internal/kernel"
)

// Conn is one end of a connection.
type Conn struct {
	Local, Remote netip.AddrPort
	// A Read or Write fails with kernel.ErrTimeout at Deadline, or after waiting for Timeout. Zero means no limit.
	Deadline kernel.Instant
	Timeout  time.Duration
	// Probe is set at the server's end if the client is an HTTP probe or hook.
	Probe bool

	network  *Network
	dialer   *kernel.Process // at the client's end, if a program in a pod opened the connection
	listener *Listener
	peer     *Conn
	in       *kernel.Pipe
	secure   bool

	serverName string // that the client sent in the TLS handshake
	unanswered string // see Unanswered

	// readableAt models a slow server. The client waits instead of the server, because a stopped clock advances only
	// for the timers of the command that the user is running.
	readableAt kernel.Instant
	relayTo    *Conn // the client that waits instead, if this end belongs to a proxy

	onRequest func(*http.Request) // at the API's end: the client's Host.OnAPIRequest
}

// Linux's range of ephemeral ports.
const (
	firstEphemeralPort = 32768
	ephemeralPorts     = 28232
)

// open connects to a listener, which may be nil. hosts are those at the address, and explain a refusal.
func (n *Network) open(source netip.Addr, to netip.AddrPort, l *Listener, hosts ...*Host) (*Conn, error) {
	if l == nil {
		return nil, refusal(to.Port(), hosts)
	}
	if l.isGuess() {
		anyPort := l.Addr.Port() == 0
		l.owner.Guess(imagemodel.Guess{Kind: imagemodel.GuessedOpenPort, Port: to.Port(), AnyPort: anyPort}, "")
	}
	l.accepted++
	from := netip.AddrPortFrom(source, firstEphemeralPort+l.accepted%ephemeralPorts)
	client := &Conn{Local: from, Remote: to, network: n, listener: l, in: n.kernel.NewPipe()}
	client.peer = &Conn{Local: to, Remote: from, network: n, listener: l, in: n.kernel.NewPipe(), peer: client}
	l.Accept(client.peer)
	return client, nil
}

// StartTLS marks a client's connection as encrypted and returns the server's certificate.
func (c *Conn) StartTLS(serverName string) Certificate {
	c.peer.secure = true
	c.peer.serverName = serverName
	if c.listener.Unknown != "" { // every client should get as far as that error
		return PublicCertificate
	}
	return c.listener.Certificate
}

// Server returns the process that listens for the connection, or nil for a server of the cluster itself.
func (c *Conn) Server() *kernel.Process { return c.listener.owner }

func (c *Conn) deadline() kernel.Instant {
	return Earliest(c.Deadline, After(c.network.kernel.Monotonic(), c.Timeout))
}

func (c *Conn) Read(b []byte) (int, error) {
	c.in.Deadline = c.deadline()
	n, err := c.in.Read(b)
	if k := c.network.kernel; k.Monotonic().Before(c.readableAt) {
		k.Current().Sleep(Earliest(c.readableAt, c.deadline()).Sub(k.Monotonic()))
		if k.Monotonic().Before(c.readableAt) {
			return 0, kernel.ErrTimeout
		}
	}
	return n, err
}

func (c *Conn) Write(b []byte) (int, error) {
	c.peer.in.Deadline = c.deadline()
	return c.peer.in.Write(b)
}

// delay makes the client wait for d before it sees what is written next.
func (c *Conn) delay(d time.Duration) {
	c.origin().readableAt = c.network.kernel.Monotonic().Add(d)
}

// origin returns the client's end of a connection that a server has accepted, past any proxies.
func (c *Conn) origin() *Conn {
	client := c.peer
	for client.relayTo != nil {
		client = client.relayTo
	}
	return client
}

// Assume calls Process.Assume for the client of a connection that a server has accepted.
func (c *Conn) Assume(what string) {
	if p := c.origin().dialer; p != nil {
		assumePeer(p, what)
	}
}

// assumePeer records that a real server might give a client something else.
func assumePeer(client *kernel.Process, what string) {
	client.Assume(what)
	client.Guess(imagemodel.Guess{Kind: imagemodel.GuessedPeer, What: what}, "")
}

// guessedPort describes the result of an attempt to connect if a placeholder decided it. Otherwise it returns "".
func guessedPort(conn *Conn, err error) string {
	if refused, ok := errors.AsType[guessedRefusal](err); ok {
		return "the server of pod " + refused.pod
	}
	if err == nil && conn.listener.isGuess() {
		return "the server of pod " + HostOf(conn.listener.owner).Name
	}
	return ""
}

// relay makes conn, if there is one, a proxy's connection on behalf of the request.
func (r *Request) relay(conn *Conn, err error) {
	if what := guessedPort(conn, err); what != "" {
		r.Conn.Assume(what)
	}
	if what := unknownServer(err); what != "" {
		r.Conn.leaveUnanswered(what)
	}
	if err == nil {
		conn.relayTo = r.Conn.peer
		conn.reportUse()
	}
}

// reportUse tells the server's container about a client's connection. A probe does not count.
func (c *Conn) reportUse() {
	if server := c.Server(); server != nil {
		server.Guess(imagemodel.Guess{Kind: imagemodel.Connected}, "")
	}
}

// CloseWrite makes the peer read io.EOF after the remaining data.
func (c *Conn) CloseWrite() { c.peer.in.CloseWrite() }

// Close closes both directions.
func (c *Conn) Close() {
	c.in.CloseRead()
	c.CloseWrite()
}

// After returns the deadline for a timeout. Zero means no limit in both.
func After(now kernel.Instant, timeout time.Duration) kernel.Instant {
	if timeout <= 0 {
		return kernel.Instant{}
	}
	return now.Add(timeout)
}

// Earliest returns the earlier of two deadlines.
func Earliest(a, b kernel.Instant) kernel.Instant {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}
