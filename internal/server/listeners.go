package server

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/http"
	"net/netip"
	"strconv"
	"time"

	"kuberow/docker"
)

// listeners serves the Kubernetes and etcd APIs.
type listeners struct {
	*shared
	member *member
	keys   *credentials
	api    *apiServer
	turns  *turns

	secure, insecure net.Listener
	https            *http.Server
	etcd             etcdListeners
}

// Bounds of a connection: a client that sends its header slowly, or nothing, is let go.
const (
	headerTimeout = 32 * time.Second
	idleTimeout   = 90 * time.Second
	pingAfter     = 30 * time.Second // of silence on an HTTP/2 connection
	pingTimeout   = 15 * time.Second // until a peer that does not answer is taken for gone
	drainTimeout  = 5 * time.Second  // at shutdown, for requests under way
)

// maxHeaderBytes limits a request's line and headers, as in kube-apiserver. Package rest limits bodies.
const maxHeaderBytes = 1 << 20

// bind reserves the ports. Connections wait until serveAPI.
func (l *listeners) bind(ctx context.Context) (err error) {
	l.onStop(func() error { closeAll(l.secure, l.insecure); return nil })
	if err := l.bindSecure(ctx); err != nil {
		return err
	}
	if l.config.InsecurePort >= 0 {
		if l.insecure, err = listen(ctx, "127.0.0.1", l.config.InsecurePort, "--insecure-port"); err != nil {
			return err
		}
	}
	return l.etcd.bind(ctx, &l.lifecycle, l.config.ListenClientURLs)
}

// bindSecure reserves the HTTPS port, in place of any that was reserved before.
func (l *listeners) bindSecure(ctx context.Context) (err error) {
	closeAll(l.secure)
	if l.secure, err = listen(ctx, l.config.BindAddress, l.config.SecurePort, "--secure-port"); err == nil {
		l.port = l.secure.Addr().(*net.TCPAddr).Port
	}
	return err
}

// closeAll closes listeners that may be nil or already closed.
func closeAll(all ...net.Listener) {
	for _, l := range all {
		if l != nil {
			l.Close()
		}
	}
}

func (l *listeners) serveAPI(context.Context) error {
	l.https = l.newServer(l.api.server)
	l.https.TLSConfig = l.keys.pki.TLSConfig()
	go l.serve(l.https, tls.NewListener(l.secure, l.https.TLSConfig))
	if l.insecure != nil {
		go l.serve(l.newServer(l.api.server.LocalAdmin()), l.insecure)
	}
	l.onStop(l.api.drain)
	l.api.server.SetReady()
	return nil
}

func (l *listeners) newServer(handler http.Handler) *http.Server {
	server := &http.Server{
		Handler: l.api.gated(l.turns.inTurn(handler)), ReadHeaderTimeout: headerTimeout, IdleTimeout: idleTimeout,
		MaxHeaderBytes: maxHeaderBytes,
		HTTP2:          &http.HTTP2Config{SendPingTimeout: pingAfter, PingTimeout: pingTimeout},
		ErrorLog:       slog.NewLogLogger(l.log.Handler(), slog.LevelDebug),
	}
	l.onStop(func() error { server.Close(); return nil })
	return server
}

func (l *listeners) serve(server *http.Server, listener net.Listener) {
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		l.fail("the API server stopped listening", err)
	}
}

// listen says what to do when the port is taken.
func listen(ctx context.Context, address string, port int, flag string) (net.Listener, error) {
	at := net.JoinHostPort(address, strconv.Itoa(port))
	listener, err := Listen(ctx, at)
	if err != nil {
		return nil, fmt.Errorf(
			"listen on %s: %w; is another cluster running? Choose another port with %s (0 picks a free port)",
			at, err, flag)
	}
	return listener, nil
}

// openToPods serves the connections that pods make to the kubernetes Service, until ctx is done.
func (l *listeners) openToPods(ctx context.Context, engine *docker.Runtime) {
	addr, err := netip.ParseAddr(l.config.AdvertiseAddress)
	if err != nil {
		l.log.Warn("pods cannot reach the API server: --advertise-address is not an IP address", "error", err)
		return
	}
	listener := engine.ListenAPI(netip.AddrPortFrom(addr, uint16(l.port)))
	context.AfterFunc(ctx, func() { closeAll(listener) })
	go func() { _ = l.https.Serve(tls.NewListener(listener, l.https.TLSConfig)) }() // returns only when closed
}

// Where port 0 asks for any free one, it is one that can be had again: a member's neighbours and a kubeconfig know it while nobody listens there, until the
// next start. What systems themselves give for port 0 is not so. It comes from the range that they also give to outgoing connections, and the neighbours go
// on dialing: sooner or later one of their connections comes from just the port that the member wants back. These are below that range (32768 and more on
// Linux, 49152 and more in RFC 6335, section 6) and below Kubernetes' node ports.
const firstKept, afterKept = 20000, 30000

// Listen listens on address:port.
func Listen(ctx context.Context, at string) (net.Listener, error) {
	var config net.ListenConfig
	if host, port, err := net.SplitHostPort(at); err == nil && port == "0" {
		for range 100 {
			if l, err := config.Listen(ctx, "tcp", net.JoinHostPort(host, strconv.Itoa(firstKept+rand.IntN(afterKept-firstKept)))); err == nil {
				return l, nil
			}
		}
	}
	return config.Listen(ctx, "tcp", at) // which also says what is wrong with the address
}
