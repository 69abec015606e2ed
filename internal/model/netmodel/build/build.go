// Package build computes a network model from API objects. Equal input gives an equal model.
package build

import (
	"net/netip"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"

	"kuberow/internal/model/netmodel"
)

// The resources that a model is computed from.
var (
	Namespaces     = corev1.Resource("namespaces")
	Nodes          = corev1.Resource("nodes")
	Pods           = corev1.Resource("pods")
	Services       = corev1.Resource("services")
	EndpointSlices = discoveryv1.Resource("endpointslices")
	Policies       = networkingv1.Resource("networkpolicies")
	Ingresses      = networkingv1.Resource("ingresses")
	IngressClasses = networkingv1.Resource("ingressclasses")

	Resources = []schema.GroupResource{
		Namespaces, Nodes, Pods, Services, EndpointSlices, Policies, Ingresses, IngressClasses,
		GatewayClasses, Gateways, HTTPRoutes, ReferenceGrants,
	}
)

// Objects is a snapshot of Resources, with the API's defaults applied.
type Objects struct {
	Namespaces     []*corev1.Namespace
	Nodes          []*corev1.Node
	Pods           []*corev1.Pod
	Services       []*corev1.Service
	EndpointSlices []*discoveryv1.EndpointSlice
	Policies       []*networkingv1.NetworkPolicy
	Ingresses      []*networkingv1.Ingress
	IngressClasses []*networkingv1.IngressClass

	GatewayClasses  []*gatewayv1.GatewayClass
	Gateways        []*gatewayv1.Gateway
	Routes          []*gatewayv1.HTTPRoute // those of other kinds have no rules
	ReferenceGrants []*gatewayv1.ReferenceGrant
}

// Add appends each object to the list for its type. It ignores other types.
func (o *Objects) Add(objects ...runtime.Object) {
	for _, obj := range objects {
		switch obj := obj.(type) {
		case *corev1.Namespace:
			o.Namespaces = append(o.Namespaces, obj)
		case *corev1.Node:
			o.Nodes = append(o.Nodes, obj)
		case *corev1.Pod:
			o.Pods = append(o.Pods, obj)
		case *corev1.Service:
			o.Services = append(o.Services, obj)
		case *discoveryv1.EndpointSlice:
			o.EndpointSlices = append(o.EndpointSlices, obj)
		case *networkingv1.NetworkPolicy:
			o.Policies = append(o.Policies, obj)
		case *networkingv1.Ingress:
			o.Ingresses = append(o.Ingresses, obj)
		case *networkingv1.IngressClass:
			o.IngressClasses = append(o.IngressClasses, obj)
		case *unstructured.Unstructured:
			_ = o.AddCustom(obj) // the Gateway controller reports the error
		}
	}
}

type builder struct {
	Objects
	model     *netmodel.Model
	services  map[netmodel.Ref]*corev1.Service
	slices    map[netmodel.Ref][]*discoveryv1.EndpointSlice // by Service
	podLabels []map[string]string                           // parallel to model.Pods
	podsIn    map[string][]int                              // indexes of model.Pods by namespace
	frontends map[socket]int                                // indexes of model.Frontends
	records   map[netmodel.Record]bool
}

// Model computes the model. It does not modify the objects.
func Model(addresses netmodel.Addresses, objects Objects) *netmodel.Model {
	b := newBuilder(addresses, objects)
	b.addPods()
	b.addGateways(storedCertificateError) // before policies, which can select the proxy
	b.addPolicies()
	b.addNodes()
	b.addFrontends()
	b.addRecords()
	b.addIngresses()
	return b.model
}

func newBuilder(addresses netmodel.Addresses, objects Objects) *builder {
	b := &builder{
		Objects: objects, model: &netmodel.Model{Addresses: addresses},
		services: map[netmodel.Ref]*corev1.Service{}, slices: map[netmodel.Ref][]*discoveryv1.EndpointSlice{},
		podsIn: map[string][]int{}, frontends: map[socket]int{}, records: map[netmodel.Record]bool{},
	}
	for _, svc := range b.Services {
		b.services[Ref(svc)] = svc
	}
	for _, slice := range b.EndpointSlices {
		service := netmodel.Ref{Namespace: slice.Namespace, Name: slice.Labels[discoveryv1.LabelServiceName]}
		b.slices[service] = append(b.slices[service], slice)
	}
	return b
}

// Ref returns the name of an object.
func Ref(obj metav1.Object) netmodel.Ref {
	return netmodel.Ref{Namespace: obj.GetNamespace(), Name: obj.GetName()}
}

func (b *builder) addPods() {
	b.addBuiltin("k8s-app", "kube-dns", b.model.Addresses.DNS,
		netmodel.NamedPort{Name: "dns", Protocol: netmodel.UDP, Port: 53},
		netmodel.NamedPort{Name: "dns-tcp", Protocol: netmodel.TCP, Port: 53})
	b.addBuiltin("app.kubernetes.io/name", "kuberow-ingress", b.model.Addresses.Ingress,
		netmodel.NamedPort{Name: "http", Protocol: netmodel.TCP, Port: 80},
		netmodel.NamedPort{Name: "https", Protocol: netmodel.TCP, Port: 443})
	for _, pod := range b.Pods {
		if !hasSandbox(pod) {
			continue
		}
		p := netmodel.Pod{Ref: Ref(pod), UID: string(pod.UID), Node: pod.Spec.NodeName}
		p.Addr = parseAddr(pod.Status.PodIP)
		for _, port := range ContainerPorts(pod) {
			if port.Name != "" {
				p.Ports = append(p.Ports, netmodel.NamedPort{
					Name: port.Name, Protocol: protocol(&port.Protocol), Port: uint16(port.ContainerPort),
				})
			}
		}
		b.addPod(p, pod.Labels)
	}
}

func (b *builder) addBuiltin(label, name string, addr netip.Addr, ports ...netmodel.NamedPort) {
	ref := netmodel.Ref{Namespace: metav1.NamespaceSystem, Name: name}
	b.addPod(netmodel.Pod{Ref: ref, UID: name, Builtin: true, Addr: addr, Ports: ports}, map[string]string{label: name})
}

func (b *builder) addPod(pod netmodel.Pod, labels map[string]string) {
	b.podsIn[pod.Namespace] = append(b.podsIn[pod.Namespace], len(b.model.Pods))
	b.model.Pods = append(b.model.Pods, pod)
	b.podLabels = append(b.podLabels, labels)
}

// hasSandbox excludes finished pods because their status keeps an address that another pod may have by now.
func hasSandbox(pod *corev1.Pod) bool {
	return !pod.Spec.HostNetwork && pod.Status.Phase != corev1.PodSucceeded && pod.Status.Phase != corev1.PodFailed
}

// ContainerPorts returns the ports that a pod's containers and sidecars declare.
func ContainerPorts(pod *corev1.Pod) (ports []corev1.ContainerPort) {
	for i := range pod.Spec.Containers {
		ports = append(ports, pod.Spec.Containers[i].Ports...)
	}
	for _, c := range pod.Spec.InitContainers {
		if c.RestartPolicy != nil && *c.RestartPolicy == corev1.ContainerRestartPolicyAlways {
			ports = append(ports, c.Ports...)
		}
	}
	return ports
}

// parseAddr returns the zero address for "", "None" and host names.
func parseAddr(text string) netip.Addr {
	addr, _ := netip.ParseAddr(text)
	return addr.Unmap()
}

func protocol(p *corev1.Protocol) netmodel.Protocol {
	if p == nil || *p == "" {
		return netmodel.TCP
	}
	return netmodel.Protocol(*p)
}
