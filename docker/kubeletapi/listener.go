package kubeletapi

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"path"
	"strings"
	"sync"
	"time"

	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
)

// Listener serves the endpoints to pods, as a kubelet that kubeadm has configured does: anonymous requests are
// rejected, and the others need the right to a subresource of the Node.
type Listener struct {
	*Server
	NodeAt func(netip.AddrPort) string // the node whose kubelet has an address

	Authenticator authenticator.Request
	Authorizer    Authorizer
	CA            *x509.Certificate // signs the serving certificates, so that pods can verify them
	CAKey         *ecdsa.PrivateKey
	Logger        *slog.Logger

	certificates sync.Map // netip.AddrPort -> *tls.Certificate
}

// Authorizer is the part of upstream's interface that a kubelet uses.
type Authorizer interface {
	Authorize(context.Context, authorizer.Attributes) (decision authorizer.Decision, reason string, err error)
}

// Serve accepts the connections to all nodes until ctx is done.
func (l *Listener) Serve(ctx context.Context, connections net.Listener) {
	server := &http.Server{
		Handler: l, ReadHeaderTimeout: 30 * time.Second, IdleTimeout: 90 * time.Second,
		ErrorLog: slog.NewLogLogger(l.Logger.Handler(), slog.LevelDebug),
	}
	context.AfterFunc(ctx, func() { _ = server.Close() })
	// The authenticator verifies a client's certificate, so that a wrong one gets a 401.
	config := &tls.Config{MinVersion: tls.VersionTLS12, ClientAuth: tls.RequestClientCert, GetCertificate: l.certificate}
	_ = server.Serve(tls.NewListener(connections, config)) // it fails only when it is closed
}

func addrPort(addr net.Addr) netip.AddrPort {
	at, _ := netip.ParseAddrPort(addr.String()) // an invalid one belongs to no node
	return at
}

// certificate issues a node's certificate at its first use. The key is only in memory, so it needs no renewal.
func (l *Listener) certificate(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	at := addrPort(hello.Conn.LocalAddr())
	if issued, found := l.certificates.Load(at); found {
		return issued.(*tls.Certificate), nil
	}
	node := l.NodeAt(at)
	if node == "" {
		return nil, fmt.Errorf("no node has a kubelet at %s", at)
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	template := &x509.Certificate{
		Subject:  pkix.Name{CommonName: "system:node:" + node, Organization: []string{user.NodesGroup}},
		DNSNames: []string{node}, IPAddresses: []net.IP{at.Addr().AsSlice()},
		NotBefore: l.CA.NotBefore, NotAfter: l.CA.NotAfter, BasicConstraintsValid: true,
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	der, err := x509.CreateCertificate(rand.Reader, template, l.CA, key.Public(), l.CAKey)
	if err != nil {
		return nil, fmt.Errorf("issue the certificate of node %s: %w", node, err)
	}
	issued, _ := l.certificates.LoadOrStore(at, &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key})
	return issued.(*tls.Certificate), nil
}

// ServeHTTP responds with the kubelet's status codes and messages.
func (l *Listener) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	node := l.NodeAt(addrPort(r.Context().Value(http.LocalAddrContextKey).(net.Addr)))
	who, ok, err := l.Authenticator.AuthenticateRequest(r)
	if err != nil || !ok || who.User.GetName() == user.Anonymous {
		http.Error(w, "Unauthorized", http.StatusUnauthorized)
		return
	}
	attributes := authorizer.AttributesRecord{
		User: who.User, Verb: verbs[r.Method], APIVersion: "v1", Resource: "nodes", Name: node,
		ResourceRequest: true, Path: r.URL.Path,
	}
	sufficient := subresources(r.URL.Path)
	for _, attributes.Subresource = range sufficient {
		decision, _, err := l.Authorizer.Authorize(r.Context(), attributes)
		if decision == authorizer.DecisionAllow {
			l.Handler(node).ServeHTTP(w, r)
			return
		}
		if err != nil {
			http.Error(w, fmt.Sprintf("Authorization error (user=%s, verb=%s, resource=nodes, subresource=%s)",
				who.User.GetName(), attributes.Verb, attributes.Subresource), http.StatusInternalServerError)
			return
		}
	}
	http.Error(w, fmt.Sprintf("Forbidden (user=%s, verb=%s, resource=nodes, subresource(s)=%v)",
		who.User.GetName(), attributes.Verb, sufficient), http.StatusForbidden)
}

var verbs = map[string]string{
	http.MethodGet: "get", http.MethodHead: "get", http.MethodPost: "create", http.MethodPut: "update",
	http.MethodPatch: "patch", http.MethodDelete: "delete",
}

// subresources returns the subresources of a Node, of which a request needs any one.
func subresources(requestPath string) []string {
	first, _, _ := strings.Cut(strings.TrimPrefix(path.Clean(requestPath), "/"), "/")
	switch first {
	case "metrics", "stats":
		return []string{first}
	case "pods", "healthz":
		return []string{first, "proxy"}
	}
	return []string{"proxy"}
}
