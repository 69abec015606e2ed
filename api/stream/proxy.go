package stream

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/apimachinery/pkg/util/proxy"
	"k8s.io/apiserver/pkg/endpoints/request"

	"kuberow/internal/model/addons"
)

// proxy serves pods/proxy and services/proxy: the rest of the path is asked of
// a port of the pod, or of a pod behind the service, through its node.
func (h *Handler) proxy(w http.ResponseWriter, r *http.Request, info *request.RequestInfo) error {
	scheme, name, port, valid := utilnet.SplitSchemeNamePort(info.Name)
	if !valid {
		return apierrors.NewBadRequest(fmt.Sprintf("invalid %s request %q", strings.TrimSuffix(info.Resource, "s"), info.Name))
	}
	if scheme == "" {
		scheme = "http"
	}
	var pod *corev1.Pod
	var number int32
	var err error
	switch info.Resource {
	case "pods":
		pod, number, err = h.podPort(r, info.Namespace, name, port)
	case "services":
		pod, number, err = h.servicePort(r, info.Namespace, name, port)
	default:
		node, err := h.Reader.Get(r.Context(), schema.GroupResource{Resource: "nodes"}, "", name)
		if err != nil {
			return err
		}
		if known := node.(*corev1.Node).Status.Addresses; len(known) == 0 {
			return &apierrors.StatusError{ErrStatus: metav1.Status{
				Status: metav1.StatusFailure, Code: http.StatusInternalServerError,
				Message: fmt.Sprintf("no preferred addresses found; known addresses: %v", known),
			}}
		}
		return h.nodeProxy(w, r, info, scheme, name, port)
	}
	if err != nil {
		return err
	}
	prefix := strings.Join([]string{"", "api", "v1", "namespaces", info.Namespace, info.Resource, info.Name, "proxy"}, "/")
	if r.URL.Path == prefix && (r.Method == http.MethodGet || r.Method == http.MethodHead) &&
		r.Header.Get("Upgrade") == "" {
		// Relative links resolve below the prefix only if the URL ends with a slash.
		w.Header().Set("Location", (&url.URL{Path: prefix + "/", RawQuery: r.URL.RawQuery}).String())
		w.WriteHeader(http.StatusMovedPermanently)
		return nil
	}
	h.podProxy(pod, scheme, number, prefix).ServeHTTP(w, r)
	return nil
}

// podProxy removes prefix from requests, and adds it to the links and redirects in responses.
func (h *Handler) podProxy(pod *corev1.Pod, scheme string, port int32, prefix string) http.Handler {
	return &httputil.ReverseProxy{
		Rewrite: func(p *httputil.ProxyRequest) {
			p.Out.URL.Scheme, p.Out.URL.Host = scheme, net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(int(port)))
			p.Out.URL.Path, p.Out.URL.RawPath = cmp.Or(strings.TrimPrefix(p.In.URL.Path, prefix), "/"), ""
			p.SetXForwarded()
		},
		Transport: &proxy.Transport{PathPrepend: prefix, RoundTripper: &http.Transport{
			DisableKeepAlives: true,
			TLSClientConfig:   &tls.Config{InsecureSkipVerify: true}, // as upstream: no CA is known for pods
			DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
				return h.Nodes.Dial(ctx, pod, "tcp", port)
			},
		}},
		ErrorHandler: h.Fail,
	}
}

// podPort is the pod and the port: the one named, else the first one declared.
func (h *Handler) podPort(r *http.Request, namespace, name, port string) (*corev1.Pod, int32, error) {
	pod, err := h.pod(r, namespace, name)
	if err != nil {
		return nil, 0, err
	}
	// Wherever the pod is: without an address of its own there is nothing to dial.
	if ip := net.ParseIP(pod.Status.PodIP); ip == nil || !ip.IsGlobalUnicast() && !onSimulatedNode(pod) {
		return nil, 0, apierrors.NewBadRequest("address not allowed")
	}
	number := int32(80)
	for _, c := range pod.Spec.Containers {
		if len(c.Ports) > 0 {
			number = c.Ports[0].ContainerPort
			break
		}
	}
	if port != "" {
		n, err := strconv.ParseInt(port, 10, 32)
		if err != nil {
			return nil, 0, apierrors.NewBadRequest(fmt.Sprintf("invalid port %q of pod %s", port, name))
		}
		number = int32(n)
	}
	return pod, number, nil
}

// onSimulatedNode reports whether a pod has the address of a simulated node, which may be in the loopback range.
func onSimulatedNode(pod *corev1.Pod) bool { return pod.Spec.HostNetwork && addons.Simulated(pod) }

// servicePort is a ready pod behind the service, and its port: the one of that
// name, which is empty for a service's only port, or of that number.
func (h *Handler) servicePort(r *http.Request, namespace, name, port string) (*corev1.Pod, int32, error) {
	wanted := port
	if number, err := strconv.ParseInt(port, 10, 64); err == nil {
		obj, err := h.Reader.Get(r.Context(), schema.GroupResource{Resource: "services"}, namespace, name)
		if err != nil {
			return nil, 0, err
		}
		if wanted, err = portName(obj.(*corev1.Service), number); err != nil {
			return nil, 0, err
		}
	}
	slices, err := h.Reader.List(r.Context(), schema.GroupResource{Group: "discovery.k8s.io", Resource: "endpointslices"}, namespace,
		labels.SelectorFromSet(labels.Set{discoveryv1.LabelServiceName: name}))
	if err != nil {
		return nil, 0, err
	}
	type backend struct {
		pod  string
		port int32
	}
	var ready []backend
	for _, obj := range slices {
		slice := obj.(*discoveryv1.EndpointSlice)
		for _, p := range slice.Ports {
			if p.Name == nil || *p.Name != wanted || p.Port == nil {
				continue
			}
			for _, e := range slice.Endpoints {
				if e.TargetRef == nil || e.TargetRef.Kind != "Pod" || (e.Conditions.Ready != nil && !*e.Conditions.Ready) {
					continue
				}
				ready = append(ready, backend{e.TargetRef.Name, *p.Port})
			}
		}
	}
	first := h.pick(len(ready))
	for i := range ready {
		b := ready[(first+i)%len(ready)]
		if pod, err := h.pod(r, namespace, b.pod); err == nil {
			return pod, b.port, nil
		}
	}
	return nil, 0, apierrors.NewServiceUnavailable(fmt.Sprintf("no endpoints available for service %q", name))
}

// pick returns an index below n. Upstream picks at random. Fibonacci hashing of a counter keeps a deterministic
// cluster repeatable, and unlike round robin it also spreads every second request, such as a page between its icons.
func (h *Handler) pick(n int) int {
	const goldenRatio = 0x9e3779b9 // its fractional part, times 2^32
	fraction := (h.proxied.Add(1) - 1) * goldenRatio
	return int(uint64(fraction) * uint64(n) >> 32)
}

// portName gives the name of the service's port with a number.
func portName(svc *corev1.Service, number int64) (string, error) {
	for _, p := range svc.Spec.Ports {
		if int64(p.Port) == number {
			return p.Name, nil
		}
	}
	return "", apierrors.NewServiceUnavailable(fmt.Sprintf("no service port %d found for service %q", number, svc.Name))
}
