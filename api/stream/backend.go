package stream

import (
	"context"
	"fmt"
	"net"
	"net/url"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/util/proxy"

	"kuberow/internal/model/addons"
)

// The way of the API server itself to what runs behind a Service: webhooks. A real one dials the
// Service's address and leaves the rest to kube-proxy. Here an endpoint is chosen, so that it works without pods that run: a webhook
// on the host is reached by an EndpointSlice or Endpoints that names its address, or by a Service of type ExternalName.

// podSuffix ends the address of a port of a pod: NAME.NAMESPACE.pod. A pod is reached through its node.
const podSuffix = ".pod"

// ResolveEndpoint chooses an address for a port of a Service; Dial understands it.
func (h *Handler) ResolveEndpoint(namespace, name string, port int32) (*url.URL, error) {
	ctx := context.Background()
	obj, err := h.Reader.Get(ctx, schema.GroupResource{Resource: "services"}, namespace, name)
	if apierrors.IsNotFound(err) {
		err = apierrors.NewNotFound(schema.GroupResource{Resource: "service"}, name) // as upstream's lister says it
	}
	if err != nil {
		return nil, err
	}
	service := obj.(*corev1.Service)
	if service.Spec.Type == corev1.ServiceTypeExternalName {
		return &url.URL{Scheme: "https", Host: net.JoinHostPort(service.Spec.ExternalName, strconv.Itoa(int(port)))}, nil
	}
	wanted, err := portName(service, int64(port))
	if err != nil {
		return nil, err
	}
	slices, err := h.endpointSlices(ctx, namespace, name)
	if err != nil {
		return nil, err
	}
	var chosen *discoveryv1.Endpoint
	address, err := proxy.RandomEndpoint(name, slices, wanted, corev1.IPv4Protocol, func(e *discoveryv1.Endpoint) bool {
		chosen = e // the first that is asked about is taken
		return true
	})
	if err != nil {
		return nil, err
	}
	if ref := chosen.TargetRef; ref != nil && ref.Kind == "Pod" {
		_, number, _ := net.SplitHostPort(address)
		address = net.JoinHostPort(ref.Name+"."+namespace+podSuffix, number)
	}
	return &url.URL{Scheme: "https", Host: address}, nil
}

// endpointSlices are those of a Service, or what its Endpoints say: the controller that copies them may be off.
func (h *Handler) endpointSlices(ctx context.Context, namespace, service string) ([]*discoveryv1.EndpointSlice, error) {
	found, err := h.Reader.List(ctx, schema.GroupResource{Group: "discovery.k8s.io", Resource: "endpointslices"}, namespace,
		labels.SelectorFromSet(labels.Set{discoveryv1.LabelServiceName: service}))
	if err != nil {
		return nil, err
	}
	var out []*discoveryv1.EndpointSlice
	for _, obj := range found {
		out = append(out, obj.(*discoveryv1.EndpointSlice))
	}
	if len(out) > 0 {
		return out, nil
	}
	obj, err := h.Reader.Get(ctx, schema.GroupResource{Resource: "endpoints"}, namespace, service)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	for _, subset := range obj.(*corev1.Endpoints).Subsets {
		slice := &discoveryv1.EndpointSlice{AddressType: discoveryv1.AddressTypeIPv4}
		for _, p := range subset.Ports {
			slice.Ports = append(slice.Ports, discoveryv1.EndpointPort{Name: &p.Name, Port: &p.Port})
		}
		for _, a := range subset.Addresses {
			slice.Endpoints = append(slice.Endpoints, discoveryv1.Endpoint{Addresses: []string{a.IP}, TargetRef: a.TargetRef})
		}
		out = append(out, slice)
	}
	return out, nil
}

// Dial connects to an address that ResolveEndpoint chose.
func (h *Handler) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	host, number, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	pod, isPod := strings.CutSuffix(host, podSuffix)
	if !isPod {
		return dialEndpoint(ctx, h.Nodes, network, address)
	}
	dot := strings.LastIndexByte(pod, '.')
	port, err := strconv.ParseInt(number, 10, 32)
	if err != nil || dot < 0 {
		return nil, fmt.Errorf("connect to %s: not a pod address and port", address)
	}
	obj, err := h.Reader.Get(ctx, schema.GroupResource{Resource: "pods"}, pod[dot+1:], pod[:dot])
	if err != nil {
		return nil, err
	}
	conn, err := h.Nodes.Dial(ctx, obj.(*corev1.Pod), network, int32(port))
	// The callers need TLS, which no simulated program offers. A TCP connection leads to a program on the host.
	if _, onHost := conn.(*net.TCPConn); onHost || !addons.Simulated(obj.(*corev1.Pod)) {
		return conn, err
	}
	if err == nil {
		_ = conn.Close()
	}
	return nil, fmt.Errorf("pod %s/%s %s", pod[dot+1:], pod[:dot], addons.NoServer)
}
