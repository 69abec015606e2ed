package server

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strconv"
	"time"

	"kuberow/api/auth"
	"kuberow/api/rest"
	"kuberow/internal/base/freeport"
	"kuberow/server/settings"
)

// ports are the sockets of a server. Connections wait until they are served.
type ports struct {
	secure, insecure net.Listener
	address          string // on which secure listens, as it was asked for
	port             int    // of secure
	etcd             etcdListeners
	peer             *peerPort // set in replicated mode
}

// listeners serves the Kubernetes and etcd APIs.
type listeners struct {
	*lifecycle
	*ports
	api   *apiServer
	https *http.Server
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

// bindPorts reserves the ports.
func bindPorts(ctx context.Context, life *lifecycle, config *settings.Settings, pki *auth.PKI) (_ *ports, err error) {
	p := &ports{}
	life.onStop(func() error { closeAll(p.secure, p.insecure); return nil })
	if err := p.bindSecure(ctx, config); err != nil {
		return nil, err
	}
	if config.InsecurePort >= 0 {
		if p.insecure, err = listen(ctx, "127.0.0.1", config.InsecurePort, "--insecure-port"); err != nil {
			return nil, err
		}
	}
	if err := p.etcd.bind(ctx, life, config.ListenClientURLs); err != nil {
		return nil, err
	}
	if config.Mode == settings.Replicated {
		p.peer, err = bindPeers(ctx, life, config, pki)
	}
	return p, err
}

// bindSecure reserves the HTTPS port, in place of any that was reserved on another address.
func (p *ports) bindSecure(ctx context.Context, config *settings.Settings) (err error) {
	if p.address == config.BindAddress {
		return nil
	}
	closeAll(p.secure)
	if p.secure, err = listen(ctx, config.BindAddress, config.SecurePort, "--secure-port"); err != nil {
		return err
	}
	p.address = config.BindAddress
	p.port = p.secure.Addr().(*net.TCPAddr).Port
	return nil
}

// closeAll closes listeners that may be nil or already closed.
func closeAll(all ...net.Listener) {
	for _, l := range all {
		if l != nil {
			l.Close()
		}
	}
}

// serveAPI starts the listeners of the Kubernetes API. around wraps each handler.
func (l *listeners) serveAPI(around func(http.Handler) http.Handler) {
	l.https = l.newServer(around(l.api.server))
	l.https.TLSConfig = l.api.keys.pki.TLSConfig()
	go l.serve(l.https, tls.NewListener(l.secure, l.https.TLSConfig))
	if l.insecure != nil {
		go l.serve(l.newServer(around(l.api.server.LocalAdmin())), l.insecure)
	}
	l.onStop(l.api.drain)
}

func (l *listeners) newServer(handler http.Handler) *http.Server {
	server := &http.Server{
		Handler: l.api.gated(handler), ReadHeaderTimeout: headerTimeout, IdleTimeout: idleTimeout,
		MaxHeaderBytes: maxHeaderBytes,
		ConnContext:    rest.ConnContext,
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
	listener, err := freeport.ForClients.Listen(ctx, at)
	if err != nil {
		return nil, fmt.Errorf(
			"listen on %s: %w; is another cluster running? Choose another port with %s (0 picks a free port)",
			at, err, flag)
	}
	return listener, nil
}

// serveToPods serves the API on one more listener, until that is closed.
func (l *listeners) serveToPods(listener net.Listener) {
	_ = l.https.Serve(tls.NewListener(listener, l.https.TLSConfig))
}
