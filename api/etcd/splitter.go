package etcd

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
)

// One port answers gRPC and HTTP/1, as etcd's does. A connection says which it is: in TLS by the protocols that it offers, as a gRPC client
// offers h2 alone; else by its first bytes, which in HTTP/2 are always PRI. So each server gets its connections as they are, and gRPC has
// its own transport, which is faster than to go through net/http.

// sortTimeout is how long a new connection may take to say what it is.
const sortTimeout = 20 * time.Second

type splitter struct {
	tls        *tls.Config // nil: plain
	grpc, http *queue
}

func newSplitter(config *tls.Config) *splitter {
	s := &splitter{grpc: newQueue(), http: newQueue()}
	if config != nil {
		s.tls = config.Clone()
		s.tls.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
			c := config.Clone()
			c.NextProtos = []string{"h2"}
			if len(hello.SupportedProtos) == 0 || slices.Contains(hello.SupportedProtos, "http/1.1") {
				c.NextProtos = []string{"http/1.1"}
			}
			return c, nil
		}
	}
	return s
}

// serve dispatches the connections of a listener until it is closed or fails permanently. Like net/http, it retries
// temporary errors, such as running out of file descriptors.
func (s *splitter) serve(l net.Listener, log *slog.Logger) error {
	address, isTCP := l.Addr().(*net.TCPAddr)
	loopback := isTCP && address.IP.IsLoopback()
	var backoff time.Duration
	for {
		conn, err := l.Accept()
		if err == nil {
			backoff = 0
			go s.sort(conn, loopback)
			continue
		}
		var cause interface{ Temporary() bool }
		if !errors.As(err, &cause) || !cause.Temporary() {
			return err
		}
		if backoff == 0 {
			log.Warn("the etcd listener cannot accept connections; retrying", "error", err)
		}
		backoff = min(2*backoff+5*time.Millisecond, time.Second)
		time.Sleep(backoff)
	}
}

func (s *splitter) sort(conn net.Conn, loopback bool) {
	if err := conn.SetDeadline(time.Now().Add(sortTimeout)); err != nil {
		conn.Close()
		return
	}
	to := s.http
	if s.tls != nil {
		session := tls.Server(conn, s.tls)
		if session.HandshakeContext(context.Background()) != nil {
			conn.Close()
			return
		}
		if session.ConnectionState().NegotiatedProtocol == "h2" {
			to = s.grpc
		}
		conn = session
	} else {
		begun := &begunConn{Conn: conn, head: make([]byte, 0, 3), loopback: loopback}
		for len(begun.head) < cap(begun.head) {
			n, err := conn.Read(begun.head[len(begun.head):cap(begun.head)])
			if err != nil {
				conn.Close()
				return
			}
			begun.head = begun.head[:len(begun.head)+n]
		}
		if string(begun.head) == "PRI" {
			to = s.grpc
		}
		conn = begun
	}
	if conn.SetDeadline(time.Time{}) != nil || !to.put(conn) {
		conn.Close()
	}
}

// begunConn gives again what was read to look at it.
type begunConn struct {
	net.Conn
	head     []byte
	loopback bool // the listener is bound to a loopback address
}

// Read implements net.Conn.
func (c *begunConn) Read(p []byte) (int, error) {
	if len(c.head) > 0 {
		n := copy(p, c.head)
		c.head = c.head[n:]
		return n, nil
	}
	return c.Conn.Read(p)
}

// queue is a listener whose connections come from the splitter.
type queue struct {
	conns  chan net.Conn
	closed chan struct{}
	once   sync.Once
}

func newQueue() *queue { return &queue{conns: make(chan net.Conn), closed: make(chan struct{})} }

func (q *queue) put(conn net.Conn) bool {
	select {
	case q.conns <- conn:
		return true
	case <-q.closed:
		return false
	}
}

// dial connects within the process.
func (q *queue) dial(context.Context, string) (net.Conn, error) {
	near, far := net.Pipe()
	if !q.put(far) {
		return nil, errors.New("the server is stopping")
	}
	return near, nil
}

// Accept implements net.Listener.
func (q *queue) Accept() (net.Conn, error) {
	select {
	case conn := <-q.conns:
		return conn, nil
	case <-q.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (q *queue) Close() error {
	q.once.Do(func() { close(q.closed) })
	return nil
}

// Addr implements net.Listener.
func (q *queue) Addr() net.Addr { return &net.TCPAddr{} }

// madeCredentials take over the TLS session that the splitter has made, so that a request knows its client's certificate.
type madeCredentials struct {
	credentials.TransportCredentials
}

func newCredentials() credentials.TransportCredentials {
	return madeCredentials{insecure.NewCredentials()}
}

// ServerHandshake implements credentials.TransportCredentials.
func (c madeCredentials) ServerHandshake(conn net.Conn) (net.Conn, credentials.AuthInfo, error) {
	if session, ok := conn.(*tls.Conn); ok {
		return conn, credentials.TLSInfo{
			State: session.ConnectionState(), CommonAuthInfo: credentials.CommonAuthInfo{SecurityLevel: credentials.PrivacyAndIntegrity},
		}, nil
	}
	return c.TransportCredentials.ServerHandshake(conn)
}

// Clone implements credentials.TransportCredentials.
func (c madeCredentials) Clone() credentials.TransportCredentials { return c }
