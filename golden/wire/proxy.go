package wire

import (
	"context"
	"crypto/subtle"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// Proxy stands between clients and the API servers of a kubeconfig. There are two ways in, both on one port of loopback and both
// behind a password that is made up for this run:
//
//	Kubeconfig   has the servers' own addresses, and a proxy-url that leads here: CONNECT server:port, then TLS with a certificate of
//	             the proxy's own. Each user has a token that only the proxy knows; it asks as that user, with his certificate,
//	             token or plugin. So the command never has the real ones.
//	Address      plain HTTP, for clients that read no kubeconfig. They are the kubeconfig's current user.
//
// A command's kubeconfig also replaces the servers' addresses, for clients that ignore proxy-url: see direct.go.
//
// Who brings a token of his own is who that says. Who speaks HTTP/2 to the proxy is spoken for in HTTP/2, and so for HTTP/1.1, which
// alone has upgrades.
type Proxy struct {
	endpoint *Endpoint
	witness  Witness
	config   *clientcmdapi.Config
	listener net.Listener
	tunnels  *tunnels
	upstream upstreams
	servers  [2]*http.Server // the port, and what comes out of tunnels
	direct   sync.Map        // the real server's URL by the address of its direct listener
	used     atomic.Bool     // a request has arrived
	passing  sync.WaitGroup
	cancel   context.CancelFunc // of all that pass

	kubeconfigPath string // see Options
	closeEndpoint  func()
}

// Options are for the commands of a recording.
type Options struct {
	Endpoint      *Endpoint // to serve, and to leave open; nil for a new one
	CredentialsOf *Endpoint // for a new one; nil for new credentials
	Kubeconfig    string    // the path of the command's own, if its changes count; see identity.go
}

var errNoContext = errors.New(
	"the kubeconfig has no current context, or its cluster is missing; run kubectl config use-context NAME")

// Open listens for clients of a kubeconfig.
func Open(config *clientcmdapi.Config, w Witness) (*Proxy, error) {
	return OpenWith(config, w, Options{})
}

// OpenWith is like Open, for a client that is one of several.
func OpenWith(config *clientcmdapi.Config, w Witness, o Options) (_ *Proxy, err error) {
	current := config.Contexts[config.CurrentContext]
	if current == nil || config.Clusters[current.Cluster] == nil {
		return nil, errNoContext
	}
	e := o.Endpoint
	if o.CredentialsOf != nil {
		e = o.CredentialsOf.withNewPorts()
	} else if e == nil {
		if e, err = NewEndpoint(config); err != nil {
			return nil, err
		}
	}
	ctx, cancel := context.WithCancel(context.Background())
	listener, err := e.listen(ownPort, 0, ctx.Done())
	if err != nil {
		cancel()
		return nil, err
	}
	p := &Proxy{
		endpoint: e, cancel: cancel, witness: w, config: config, listener: listener,
		tunnels: &tunnels{conns: make(chan net.Conn), closed: ctx.Done(), address: listener.Addr()}, upstream: upstreams{config: config},
		kubeconfigPath: o.Kubeconfig, closeEndpoint: func() {},
	}
	if o.Endpoint == nil {
		p.closeEndpoint = sync.OnceFunc(e.Close)
	}
	base, quiet := func(net.Listener) context.Context { return ctx }, log.New(io.Discard, "", 0)
	p.servers[0] = &http.Server{Handler: http.HandlerFunc(p.enter), ErrorLog: quiet, ReadHeaderTimeout: headerTimeout, MaxHeaderBytes: maxHeaderBytes, BaseContext: base}
	p.servers[1] = &http.Server{
		Handler: http.HandlerFunc(p.serveTunnel), ErrorLog: quiet, ReadHeaderTimeout: headerTimeout, MaxHeaderBytes: maxHeaderBytes, BaseContext: base,
		ConnContext: func(ctx context.Context, c net.Conn) context.Context {
			return context.WithValue(ctx, tunnelKey{}, c.(*tls.Conn).NetConn())
		},
	}
	go p.servers[0].Serve(listener)
	go p.servers[1].Serve(tls.NewListener(p.tunnels, e.key.config()))
	return p, nil
}

const (
	headerTimeout  = 30 * time.Second
	maxHeaderBytes = 1 << 20
	// maxBodyBytes is far above an API server's limit, which therefore still decides about objects.
	maxBodyBytes = 64 << 20
)

// Close ends every connection. After it the witness is told no more.
func (p *Proxy) Close() error {
	p.cancel()
	p.closeEndpoint()
	err := errors.Join(p.servers[0].Close(), p.servers[1].Close())
	p.passing.Wait()
	return err
}

// Address is the API server for clients that know no kubeconfig: they ask as the kubeconfig's current user.
func (p *Proxy) Address() string {
	return "http://" + p.listener.Addr().String() + "/" + p.endpoint.password
}

// Addresses returns every URL under which a client may know a server.
func (p *Proxy) Addresses() []string {
	all := []string{p.Address()}
	for address, server := range p.direct.Range {
		all = append(all, fmt.Sprint("https://", address), fmt.Sprint(server))
	}
	for _, cluster := range p.config.Clusters {
		all = append(all, cluster.Server)
	}
	return all
}

// Used reports whether a request has arrived.
func (p *Proxy) Used() bool { return p.used.Load() }

// Kubeconfig is the user's, but for how to come here and who one is here.
func (p *Proxy) Kubeconfig() ([]byte, error) { return p.kubeconfig(p.config.DeepCopy()) }

func (p *Proxy) kubeconfig(config *clientcmdapi.Config) ([]byte, error) {
	for _, c := range config.Clusters {
		c.ProxyURL = "http://wire:" + p.endpoint.password + "@" + p.listener.Addr().String()
		c.CertificateAuthority, c.CertificateAuthorityData, c.InsecureSkipTLSVerify = "", p.endpoint.key.pem, false
	}
	config.AuthInfos = map[string]*clientcmdapi.AuthInfo{}
	for name, user := range p.config.AuthInfos {
		config.AuthInfos[name] = &clientcmdapi.AuthInfo{
			Token:       p.endpoint.Token(name),
			Impersonate: user.Impersonate, ImpersonateUID: user.ImpersonateUID, ImpersonateGroups: user.ImpersonateGroups, ImpersonateUserExtra: user.ImpersonateUserExtra,
		}
	}
	for _, c := range config.Contexts {
		if c.AuthInfo == "" { // a direct listener requires a token even from an anonymous user
			c.AuthInfo, config.AuthInfos[anonymous] = anonymous, &clientcmdapi.AuthInfo{Token: p.endpoint.password + "."}
		}
	}
	text, err := clientcmd.Write(*config)
	if err != nil {
		return nil, fmt.Errorf("write a kubeconfig for the command: %w", err)
	}
	return text, nil
}

// userOf is the user of the kubeconfig who asks; "" for somebody else, whose credentials are in the request.
func (p *Proxy) userOf(r *http.Request, otherwise string) string {
	given := r.Header.Get("Authorization")
	if given == "" {
		return otherwise
	}
	name, ours := strings.CutPrefix(given, "Bearer "+p.endpoint.password+".")
	if name, err := url.PathUnescape(name); ours && err == nil {
		r.Header.Del("Authorization")
		return name
	}
	return ""
}

// enter takes what comes to the port.
func (p *Proxy) enter(w http.ResponseWriter, r *http.Request) {
	credentials := http.Request{Header: http.Header{"Authorization": r.Header["Proxy-Authorization"]}}
	_, given, _ := credentials.BasicAuth()
	known := subtle.ConstantTimeCompare([]byte(given), []byte(p.endpoint.password)) == 1
	switch path, ok := strings.CutPrefix(r.URL.Path, "/"+p.endpoint.password); {
	case r.URL.Host == "" && ok && r.Method != http.MethodConnect:
		r.URL.Path, r.URL.RawPath = path, strings.TrimPrefix(r.URL.RawPath, "/"+p.endpoint.password)
		server, user, err := p.currentTarget(r)
		if err != nil {
			http.Error(w, "kuberow wire: "+err.Error(), http.StatusBadGateway)
			return
		}
		p.pass(w, r, server, user)
	case !known:
		w.Header().Set("Proxy-Authenticate", `Basic realm="kuberow wire"`)
		http.Error(w, "this proxy accepts requests only from the command that kuberow wire started", http.StatusProxyAuthRequired)
	case r.Method == http.MethodConnect:
		p.tunnel(w, r)
	default: // a kubeconfig whose server is http://
		p.pass(w, r, "http://"+r.URL.Host, "")
	}
}

// tunnel hands the connection over to the server inside.
func (p *Proxy) tunnel(w http.ResponseWriter, r *http.Request) {
	conn, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	if _, err := io.WriteString(conn, "HTTP/1.1 200 Connection established\r\n\r\n"); err != nil || buffered.Reader.Buffered() > 0 {
		conn.Close() // a client that does not wait for the answer speaks no CONNECT
		return
	}
	p.tunnels.add(&tunnel{Conn: conn, target: r.Host})
}

// serveTunnel takes a request that came through TLS.
func (p *Proxy) serveTunnel(w http.ResponseWriter, r *http.Request) {
	conn := r.Context().Value(tunnelKey{}).(*tunnel)
	server := "https://" + conn.target
	if target, ok := p.direct.Load(conn.target); ok {
		server = target.(string)
	}
	if len(r.TLS.PeerCertificates) > 0 {
		holder, err := p.holderOf(r.TLS.PeerCertificates[0])
		if err != nil {
			http.Error(w, "kuberow wire: "+err.Error(), http.StatusUnauthorized)
			return
		}
		p.userOf(r, "") // a server tries the certificate first, and must not see the proxy's token
		p.pass(w, r, server, holder)
		return
	}
	if conn.direct && !p.admitsDirect(r, server) {
		http.Error(w, "kuberow wire: use the token in the command's kubeconfig", http.StatusUnauthorized)
		return
	}
	p.pass(w, r, server, p.userOf(r, ""))
}

// pass sends a request on to a server as a user, and the answer back.
func (p *Proxy) pass(w http.ResponseWriter, r *http.Request, address, user string) {
	e := &Exchange{Method: r.Method, URI: r.URL.RequestURI(), Began: time.Now(), Sent: Message{Header: r.Header.Clone()}}
	e.User = user
	p.used.Store(true)
	p.passing.Add(1)
	defer p.passing.Done()
	tap := newTap(e, p.witness)
	defer tap.end()
	if r.ContentLength > maxBodyBytes {
		tap.fail(w, &http.MaxBytesError{Limit: maxBodyBytes})
		return
	}
	up, err := p.upstream.of(address, user)
	if err != nil {
		tap.fail(w, err)
		return
	}
	if r.Body != nil && r.Body != http.NoBody {
		r.Body = tap.request(http.MaxBytesReader(w, r.Body, maxBodyBytes))
	}
	proxy := httputil.ReverseProxy{
		Rewrite:        func(r *httputil.ProxyRequest) { r.SetURL(up.address); r.Out.Host = up.address.Host },
		Transport:      up.transport(r),
		FlushInterval:  -1, // a watch waits for nobody
		ErrorLog:       log.New(io.Discard, "", 0),
		ModifyResponse: tap.answer,
		ErrorHandler: func(w http.ResponseWriter, r *http.Request, err error) {
			if r.Context().Err() == nil { // else the client has gone, and hears nothing
				tap.fail(w, fmt.Errorf("request to %s: %w", up.address, err))
			}
		},
	}
	proxy.ServeHTTP(w, r)
}
