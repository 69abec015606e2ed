package hostnet

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"net/http/httputil"
	"net/netip"
	"net/textproto"
	"net/url"
	"strings"
	"time"

	"kuberow/internal/model/netmodel"
)

// proxy routes HTTP requests for Ingresses and Gateways. Connections from the host and from pods share one server.
type proxy struct {
	gateway   *Gateway
	incoming  connQueue
	server    *http.Server
	transport *http.Transport
}

func newProxy(g *Gateway) *proxy {
	p := &proxy{gateway: g, incoming: connQueue{conns: make(chan net.Conn), done: g.ctx.Done()}}
	p.server = &http.Server{
		Handler: p, ReadHeaderTimeout: time.Minute, IdleTimeout: time.Minute,
		BaseContext: func(net.Listener) context.Context { return g.ctx }, // also ends upgraded connections
		ErrorLog:    slog.NewLogLogger(g.config.Logger.Handler(), slog.LevelDebug),
	}
	p.transport = &http.Transport{
		DisableKeepAlives:  true, // an idle connection would outlive a new NetworkPolicy
		DisableCompression: true,
		DialContext: func(_ context.Context, _, endpoint string) (net.Conn, error) {
			conn, err := g.dial(g.config.Model().Addresses.Ingress, netmodel.TCP, netip.MustParseAddrPort(endpoint))
			if err != nil {
				return nil, connectError{err}
			}
			return conn, nil
		},
	}
	return p
}

func (p *proxy) serve() { _ = p.server.Serve(p.incoming) } // the queue fails only when the term is over

// ServeIngress implements [netmodel.Host.ServeIngress].
func (g *Gateway) ServeIngress(conn net.Conn, to netip.AddrPort) {
	go func() { // the model may have to be built
		entry, _ := g.config.Model().Entry(to)
		g.proxy.take(conn, entry, "")
	}()
}

// take serves a connection. If alias is not empty, it replaces localhost as the requested host.
func (p *proxy) take(conn net.Conn, entry netmodel.Entry, alias string) {
	conn = entryConn{conn, entryAddr{conn.LocalAddr(), entry, alias}}
	if entry.Secure {
		conn = tls.Server(conn, p.gateway.tlsConfig(entry, alias))
	}
	select {
	case p.incoming.conns <- conn:
	case <-p.incoming.done:
		_ = conn.Close()
	}
}

func (p *proxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	local, _ := r.Context().Value(http.LocalAddrContextKey).(entryAddr)
	client, _ := netip.ParseAddrPort(r.RemoteAddr)
	g := p.gateway
	host := effectiveHost(r.Host, local.alias)
	serverName := ""
	if r.TLS != nil {
		serverName = effectiveHost(r.TLS.ServerName, local.alias)
	}
	d := g.balancer.Decide(g.config.Model(), netmodel.Request{
		Entry: local.entry, Client: client.Addr(), ServerName: serverName,
		Method: r.Method, Host: host, URL: r.URL, Header: textproto.MIMEHeader(r.Header),
	}, g.config.Now())
	if d.Status != 0 {
		d.EditResponse(textproto.MIMEHeader(w.Header()))
		if isLocal(r.Host) { // the listener's own port is not the one on the host
			listener := fmt.Sprintf("%s:%d", netmodel.HostName(host), local.entry.Gateway.Port())
			replaceHost(w.Header(), "Location", scheme(r.TLS != nil), listener, r.Host)
		}
		respond(w, d.Status, d.Reason)
		return
	}
	forwarder := httputil.ReverseProxy{
		Transport: retryingTransport{p.transport, &d}, ErrorLog: p.server.ErrorLog,
		Rewrite: func(pr *httputil.ProxyRequest) { rewrite(pr, host, &d) },
		ModifyResponse: func(response *http.Response) error {
			d.EditResponse(textproto.MIMEHeader(response.Header))
			replaceHost(response.Header, "Location", scheme(r.TLS != nil), host, r.Host)
			return nil
		},
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, err error) { g.backendFailed(w, &d, err) },
	}
	forwarder.ServeHTTP(w, r)
}

func rewrite(r *httputil.ProxyRequest, host string, d *netmodel.Decision) {
	*r.Out.URL = d.URL
	r.Out.URL.Host = d.Endpoint.String()
	// Backends trust these headers, so none may come from the client.
	maps.DeleteFunc(r.Out.Header, func(name string, _ []string) bool { return strings.HasPrefix(name, "X-Forwarded-") })
	r.SetXForwarded()
	r.Out.Header.Set("X-Forwarded-Host", host)
	r.Out.Header.Set("X-Forwarded-Port", port(&url.URL{Scheme: scheme(r.In.TLS != nil), Host: host}))
	r.Out.Header.Set("X-Real-Ip", r.Out.Header.Get("X-Forwarded-For"))
	for _, name := range []string{"Origin", "Referer"} { // servers compare these with Host
		replaceHost(r.Out.Header, name, scheme(r.In.TLS != nil), r.In.Host, host)
	}
	r.Out.Host = d.EditRequest(textproto.MIMEHeader(r.Out.Header))
}

// replaceHost translates a URL in a header between an Ingress host and the local address that stands for it.
func replaceHost(header http.Header, name, scheme, from, to string) {
	u, err := url.Parse(header.Get(name))
	if from == to || err != nil || u.Scheme != scheme {
		return
	}
	if old := (&url.URL{Scheme: scheme, Host: from}); strings.EqualFold(u.Hostname(), old.Hostname()) &&
		port(u) == port(old) {
		u.Host = to
		header.Set(name, u.String())
	}
}

// port returns the port of a URL, or the default of its scheme.
func port(u *url.URL) string {
	if u.Scheme == "https" {
		return cmp.Or(u.Port(), "443")
	}
	return cmp.Or(u.Port(), "80")
}

func scheme(secure bool) string {
	if secure {
		return "https"
	}
	return "http"
}

func isLocal(host string) bool {
	name := netmodel.HostName(host)
	return name == "" || name == "localhost" || name == loopback.String()
}

func effectiveHost(requested, alias string) string {
	if alias != "" && isLocal(requested) {
		return alias
	}
	return requested
}

// routeProblem returns why a route cannot serve all of its requests, or "".
func (g *Gateway) routeProblem(m *netmodel.Model, route *netmodel.Route) (problem string) {
	for _, target := range route.Targets {
		_, reason := target.Failure(netmodel.Entry{})
		problem = cmp.Or(problem, reason, g.policyProblem(m, m.Addresses.Ingress, &target.Backend))
	}
	return problem
}

func noEndpoints(service netmodel.Ref) string {
	return fmt.Sprintf("Service %s has no ready endpoints", service)
}

func (g *Gateway) backendFailed(w http.ResponseWriter, d *netmodel.Decision, err error) {
	backend := fmt.Sprintf("endpoint %s of Service %s", d.Endpoint, d.Service)
	if failure, ok := errors.AsType[net.Error](err); !ok || !failure.Timeout() {
		respond(w, http.StatusBadGateway, fmt.Sprintf("%s: %v", backend, err))
		return
	}
	reason := backend + " timed out"
	m := g.config.Model()
	if policy := g.blockingPolicy(m, m.Addresses.Ingress, netmodel.TCP, d.Endpoint); policy != "" {
		reason += "; " + policy
	}
	respond(w, http.StatusGatewayTimeout, reason)
}

func respond(w http.ResponseWriter, status int, reason string) {
	http.Error(w, fmt.Sprintf("%d %s: %s", status, http.StatusText(status), reason), status)
}

// entryConn tells the handler where it entered in its local address, which TLS and HTTP/2 both preserve.
type entryConn struct {
	net.Conn
	local entryAddr
}

type entryAddr struct {
	net.Addr
	entry netmodel.Entry
	alias string
}

func (c entryConn) LocalAddr() net.Addr { return c.local }

// connQueue is a net.Listener for connections that were accepted elsewhere.
type connQueue struct {
	conns chan net.Conn
	done  <-chan struct{}
}

func (q connQueue) Accept() (net.Conn, error) {
	select {
	case conn := <-q.conns:
		return conn, nil
	case <-q.done:
		return nil, net.ErrClosed
	}
}

func (connQueue) Close() error   { return nil }
func (connQueue) Addr() net.Addr { return &net.TCPAddr{} }
