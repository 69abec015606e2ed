package aggregation

import (
	"crypto/tls"
	"net/http"
	"net/url"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/proxy"
	"k8s.io/apiserver/pkg/endpoints/request"
	proxyutil "k8s.io/apiserver/pkg/util/proxy"
	"k8s.io/client-go/transport"
	apiregistrationv1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"
	"k8s.io/streaming/pkg/httpstream"

	"kuberow/api/stream"
	"kuberow/api/wire"
)

// Passing requests on. A request has gone through the whole chain before, so that this server's authorization and audit hold for it.

// server is how another API server is reached.
type server struct {
	service   apiregistrationv1.ServiceReference
	transport *http.Transport
	wrong     error // what is wrong with the APIService's certificates; nil for nothing
}

// Bounds of the connections to one server.
const (
	idleConnections = 8
	idleTimeout     = 90 * time.Second
	pingAfter       = 30 * time.Second // of silence
	pingTimeout     = 15 * time.Second // until a server that does not answer is taken for gone
)

func (a *Aggregator) newServer(s *apiregistrationv1.APIService) *server {
	ref := *s.Spec.Service
	config, err := transport.TLSConfigFor(&transport.Config{TLS: transport.TLSConfig{
		ServerName: ref.Name + "." + ref.Namespace + ".svc", Insecure: s.Spec.InsecureSkipTLSVerify, CAData: s.Spec.CABundle,
	}})
	if config == nil {
		config = &tls.Config{}
	}
	config.Certificates = []tls.Certificate{a.Certificate}
	return &server{service: ref, wrong: err, transport: &http.Transport{ // no Proxy: a Service is in the cluster, wherever the environment sends others
		TLSClientConfig: config, DialContext: a.dial, ForceAttemptHTTP2: true, MaxIdleConnsPerHost: idleConnections, IdleConnTimeout: idleTimeout,
		HTTP2: &http.HTTP2Config{SendPingTimeout: pingAfter, PingTimeout: pingTimeout},
	}}
}

// locate chooses an address for a path of the server.
func (m *member) locate(path string) (*url.URL, error) {
	if m.Network == nil {
		return nil, errAlone
	}
	port := int32(443)
	if m.server.service.Port != nil {
		port = *m.server.service.Port
	}
	location, err := m.Network.ResolveEndpoint(m.server.service.Namespace, m.server.service.Name, port)
	if err != nil {
		return nil, err
	}
	location.Path = path
	return location, nil
}

// Handler gives who answers for a path when that is another server; nil otherwise.
func (a *Aggregator) Handler(path string) http.Handler {
	rest, below := strings.CutPrefix(path, "/apis/")
	if !below || !a.any() {
		return nil
	}
	group, rest, _ := strings.Cut(rest, "/")
	version, _, _ := strings.Cut(rest, "/")
	if m := a.member(version + "." + group); m != nil {
		return m
	}
	return nil
}

// ServeHTTP passes a request on, and the answer back while it comes: watches, and connections that turn into streams.
func (m *member) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	if err := m.standInError(); err != nil {
		wire.WriteStatus(w, req, err.Status())
		return
	}
	m.mu.RLock()
	available := m.available
	m.mu.RUnlock()
	u, known := request.UserFrom(req.Context())
	switch {
	case !available:
		http.Error(w, "service unavailable", http.StatusServiceUnavailable)
		return
	case m.server.wrong != nil:
		http.Error(w, m.server.wrong.Error(), http.StatusInternalServerError)
		return
	case !known:
		http.Error(w, "missing user", http.StatusInternalServerError)
		return
	}
	location, err := m.locate(req.URL.Path)
	if err != nil {
		m.Logger.Warn("cannot resolve the endpoint of an APIService", "apiservice", m.name, "error", err)
		http.Error(w, "service unavailable", http.StatusServiceUnavailable)
		return
	}
	location.RawQuery = req.URL.Query().Encode()
	onward, done := proxyutil.NewRequestForProxy(location, req)
	defer done()
	onward.Header.Set("Audit-Id", w.Header().Get("Audit-Id")) // one request, one id in both audit logs
	upgrade := httpstream.IsUpgradeRequest(req)
	if upgrade { // goes past the round tripper
		transport.SetAuthProxyHeaders(onward, u.GetName(), u.GetUID(), u.GetGroups(), u.GetExtra())
	}
	as := transport.NewAuthProxyRoundTripper(u.GetName(), u.GetUID(), u.GetGroups(), u.GetExtra(), m.server.transport)
	onwards := proxy.NewUpgradeAwareHandler(location, as, true, upgrade, failure{})
	onwards.RejectForwardingRedirects = true
	onwards.ServeHTTP(stream.Hijackable(w), onward)
}

// failure answers for a server that does not.
type failure struct{}

// Error implements proxy.ErrorResponder.
func (failure) Error(w http.ResponseWriter, _ *http.Request, err error) {
	http.Error(w, err.Error(), http.StatusServiceUnavailable)
}
