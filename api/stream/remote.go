package stream

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/proxy"
	"k8s.io/apiserver/pkg/endpoints/request"
	streamproxy "k8s.io/apiserver/pkg/util/proxy"
	"k8s.io/cri-streaming/pkg/streaming/remotecommand"
	"k8s.io/streaming/pkg/httpstream/wsstream"

	"kuberow/api/kubeletclient"
)

// Streams to a real kubelet are proxied, as in kube-apiserver. The container runtime at the far end speaks SPDY and
// the older WebSocket protocols, so only the newer ones are translated.

// kubeletLocator is an optional extension of Nodes. It returns a nil URL for a virtual node.
type kubeletLocator interface {
	LocateKubelet(ctx context.Context, node string) (*url.URL, *http.Transport, error)
}

// remoteNode is a port of another machine, usually that of its kubelet.
type remoteNode struct {
	name      string
	location  *url.URL
	transport *http.Transport
	fail      func(http.ResponseWriter, *http.Request, error)
}

// remote returns nil for a virtual node.
func (h *Handler) remote(ctx context.Context, node string) (*remoteNode, error) {
	locator, ok := h.Nodes.(kubeletLocator)
	if !ok {
		return nil, nil
	}
	location, transport, err := locator.LocateKubelet(ctx, node)
	if location == nil {
		return nil, err
	}
	return &remoteNode{name: node, location: location, transport: transport, fail: h.Fail}, nil
}

// Error implements proxy.ErrorResponder.
func (n *remoteNode) Error(w http.ResponseWriter, r *http.Request, err error) {
	n.fail(w, r, kubeletclient.Unreachable(n.name, err))
}

// proxy returns a handler for one request. If upgrade is false, it also accepts plain requests and rewrites links.
func (n *remoteNode) proxy(path, query string, upgrade bool) http.Handler {
	n.location.Path = path
	n.location.RawQuery = query
	return proxy.NewUpgradeAwareHandler(n.location, n.transport, !upgrade, upgrade, n)
}

// command serves exec or attach.
func (n *remoteNode) command(w http.ResponseWriter, r *http.Request, s *session, o *remotecommand.Options) {
	verb := "exec"
	query := url.Values{corev1.ExecCommandParam: s.command}
	if s.attach {
		verb = "attach"
		query = url.Values{}
	}
	for name, on := range map[string]bool{
		corev1.ExecStdinParam: o.Stdin, corev1.ExecStdoutParam: o.Stdout,
		corev1.ExecStderrParam: o.Stderr, corev1.ExecTTYParam: o.TTY,
	} {
		if on {
			query.Set(name, "1")
		}
	}
	path := strings.Join([]string{"", verb, s.pod.Namespace, s.pod.Name, s.container}, "/")
	handler := n.proxy(path, query.Encode(), true)
	if wsstream.IsWebSocketRequestWithStreamCloseProtocol(r) {
		handler = streamproxy.NewStreamTranslatorHandler(n.location, n.transport, 0,
			streamproxy.Options{Stdin: o.Stdin, Stdout: o.Stdout, Stderr: o.Stderr, Tty: o.TTY})
	}
	handler.ServeHTTP(w, r)
}

func (n *remoteNode) portForward(w http.ResponseWriter, r *http.Request, pod *corev1.Pod) {
	query := url.Values{corev1.PortHeader: r.URL.Query()["ports"]}
	handler := n.proxy("/portForward/"+pod.Namespace+"/"+pod.Name, query.Encode(), true)
	if wsstream.IsWebSocketRequestWithTunnelingProtocol(r) {
		handler = streamproxy.NewTunnelingHandler(handler)
	}
	handler.ServeHTTP(w, r)
}

// nodeProxy serves nodes/proxy. Only the kubelet's port is shown the API server's client certificate.
func (h *Handler) nodeProxy(
	w http.ResponseWriter, r *http.Request, info *request.RequestInfo, scheme, name, port string,
) error {
	n, err := h.remote(r.Context(), name)
	if err != nil {
		return err
	} else if n == nil {
		return h.virtualNodeProxy(w, r, info, name, port)
	}
	// A node chooses its address and its kubelet's port, so it must not be able to name this machine's own ports.
	ips, err := net.DefaultResolver.LookupIP(r.Context(), "ip", n.location.Hostname())
	if err != nil {
		return kubeletclient.Unreachable(name, err)
	}
	if slices.ContainsFunc(ips, func(ip net.IP) bool { return !ip.IsGlobalUnicast() }) {
		return apierrors.NewBadRequest(fmt.Sprintf("address not allowed: %s", n.location.Hostname()))
	}
	if cmp.Or(port, n.location.Port()) != n.location.Port() {
		n.location = &url.URL{Scheme: scheme, Host: net.JoinHostPort(ips[0].String(), port)}
		n.transport = &http.Transport{
			DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, // as for pods
			DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
				return dialEndpoint(ctx, h.Nodes, network, address)
			},
		}
	}
	n.proxy(proxiedPath(r, info), r.URL.RawQuery, false).ServeHTTP(w, r)
	return nil
}

func proxiedPath(r *http.Request, info *request.RequestInfo) string {
	return strings.TrimPrefix(r.URL.Path, "/api/v1/nodes/"+info.Name+"/proxy")
}
