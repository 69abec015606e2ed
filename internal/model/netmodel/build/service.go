package build

import (
	"net/netip"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/utils/ptr"

	"kuberow/internal/model/netmodel"
)

// ProxyNameLabel hands a Service to a proxy other than the default one.
const ProxyNameLabel = "service.kubernetes.io/service-proxy-name"

type socket struct {
	protocol netmodel.Protocol
	addr     netip.AddrPort
}

// Proxied reports whether a Service has frontends.
func Proxied(svc *corev1.Service) bool {
	_, other := svc.Labels[ProxyNameLabel]
	return !other && svc.Spec.Type != corev1.ServiceTypeExternalName && parseAddr(svc.Spec.ClusterIP).Is4()
}

// Balanced reports whether a Service uses the built-in load balancer.
func Balanced(svc *corev1.Service) bool {
	return svc.Spec.Type == corev1.ServiceTypeLoadBalancer && svc.Spec.LoadBalancerClass == nil && Proxied(svc)
}

// addFrontends adds allocated addresses first, so that an external IP cannot take over another Service's address.
func (b *builder) addFrontends() {
	var external []netmodel.Frontend
	for _, svc := range b.Services {
		if !Proxied(svc) {
			continue
		}
		for _, port := range svc.Spec.Ports {
			f := b.frontend(svc, port)
			internal := at(f, netmodel.ClusterIP, parseAddr(svc.Spec.ClusterIP), port.Port)
			internal.Local = ptr.Deref(svc.Spec.InternalTrafficPolicy, "") == corev1.ServiceInternalTrafficPolicyLocal
			b.addFrontend(internal)
			b.addFrontend(at(f, netmodel.NodePort, b.model.Addresses.Node, port.NodePort))
			for _, ip := range svc.Spec.ExternalIPs {
				external = append(external, at(f, netmodel.ExternalIP, parseAddr(ip), port.Port))
			}
			for _, lb := range svc.Status.LoadBalancer.Ingress {
				if ptr.Deref(lb.IPMode, "") != corev1.LoadBalancerIPModeProxy {
					external = append(external, at(f, netmodel.LoadBalancer, parseAddr(lb.IP), port.Port))
				}
			}
		}
	}
	for _, f := range external {
		b.addFrontend(f)
	}
	for _, pod := range b.Pods {
		b.addHostPorts(pod)
	}
}

func at(f netmodel.Frontend, kind netmodel.FrontendKind, addr netip.Addr, port int32) netmodel.Frontend {
	f.Kind = kind
	f.Addr = netip.AddrPortFrom(addr, uint16(port))
	return f
}

// addFrontend ignores a frontend whose address is unusable or taken.
func (b *builder) addFrontend(f netmodel.Frontend) {
	key := socket{f.Protocol, f.Addr}
	addr := f.Addr.Addr()
	usable := addr.Is4() && addr.IsGlobalUnicast() || b.model.Nodes[addr] != ""
	if _, taken := b.frontends[key]; !taken && usable && f.Addr.Port() != 0 {
		b.frontends[key] = len(b.model.Frontends)
		b.model.Frontends = append(b.model.Frontends, f)
	}
}

// addHostPorts merges equal host ports of nodes that share an address. Clients prefer the pod on their own node.
func (b *builder) addHostPorts(pod *corev1.Pod) {
	addr := parseAddr(pod.Status.PodIP)
	node := b.model.Addresses.Node
	if !hasSandbox(pod) || !addr.Is4() {
		return
	}
	if own := parseAddr(pod.Status.HostIP); b.model.Nodes[own] != "" {
		node = own
	}
	for _, port := range ContainerPorts(pod) {
		if port.HostPort == 0 {
			continue
		}
		f := at(netmodel.Frontend{Protocol: protocol(&port.Protocol)}, netmodel.HostPort, node, port.HostPort)
		backend := netmodel.Backend{
			Addr: netip.AddrPortFrom(addr, uint16(port.ContainerPort)),
			Node: pod.Spec.NodeName, ForNodes: []string{pod.Spec.NodeName},
		}
		if hasHostIP(port, localhost) {
			local := at(f, netmodel.HostPort, localhost, port.HostPort)
			local.Endpoints = []netmodel.Backend{backend}
			b.addLoopback(node, local)
		}
		if !hasHostIP(port, node) {
			continue
		}
		b.addFrontend(f)
		if i, ok := b.frontends[socket{f.Protocol, f.Addr}]; ok && b.model.Frontends[i].Kind == netmodel.HostPort {
			b.model.Frontends[i].Endpoints = distinct(append(b.model.Frontends[i].Endpoints, backend))
		}
	}
}

func hasHostIP(port corev1.ContainerPort, addr netip.Addr) bool {
	return slices.Contains([]string{"", "0.0.0.0", addr.String()}, port.HostIP)
}

// frontend returns what all addresses of a Service port have in common.
func (b *builder) frontend(svc *corev1.Service, port corev1.ServicePort) netmodel.Frontend {
	f := netmodel.Frontend{Service: Ref(svc), PortName: port.Name, Protocol: protocol(&port.Protocol)}
	if svc.Spec.SessionAffinity == corev1.ServiceAffinityClientIP {
		seconds := corev1.DefaultClientIPServiceAffinitySeconds
		if config := svc.Spec.SessionAffinityConfig; config != nil && config.ClientIP != nil {
			seconds = ptr.Deref(config.ClientIP.TimeoutSeconds, seconds)
		}
		f.Affinity = time.Duration(seconds) * time.Second
	}
	for _, slice := range b.slices[f.Service] {
		for _, p := range slice.Ports {
			if p.Port != nil && ptr.Deref(p.Name, "") == port.Name && protocol(p.Protocol) == f.Protocol {
				f.Endpoints = append(f.Endpoints, b.backends(slice, uint16(*p.Port))...)
			}
		}
	}
	f.Endpoints = distinct(f.Endpoints)
	return f
}

// distinct sorts backends and removes duplicates, which occur while an endpoint moves between slices.
func distinct(all []netmodel.Backend) []netmodel.Backend {
	slices.SortStableFunc(all, func(a, b netmodel.Backend) int { return a.Addr.Compare(b.Addr) })
	return slices.CompactFunc(all, func(a, b netmodel.Backend) bool { return a.Addr == b.Addr })
}

func (b *builder) backends(slice *discoveryv1.EndpointSlice, port uint16) (backends []netmodel.Backend) {
	for _, e := range slice.Endpoints {
		addr := endpointAddr(e)
		ready := ptr.Deref(e.Conditions.Ready, true)
		draining := ptr.Deref(e.Conditions.Serving, true) && ptr.Deref(e.Conditions.Terminating, false)
		if !addr.Is4() || !ready && !draining {
			continue
		}
		backend := netmodel.Backend{
			Addr: netip.AddrPortFrom(addr, port), Slice: slice.Name, Node: ptr.Deref(e.NodeName, ""), Draining: !ready,
		}
		hints := ptr.Deref(e.Hints, discoveryv1.EndpointHints{})
		for _, node := range hints.ForNodes {
			backend.ForNodes = append(backend.ForNodes, node.Name)
		}
		for _, zone := range hints.ForZones {
			backend.ForZones = append(backend.ForZones, zone.Name)
			b.addZones()
		}
		backends = append(backends, backend)
	}
	return backends
}

func (b *builder) addZones() {
	if b.model.Zones == nil {
		b.model.Zones = map[string]string{}
		for _, node := range b.Nodes {
			b.model.Zones[node.Name] = node.Labels[corev1.LabelTopologyZone]
		}
	}
}

// endpointAddr returns the first address. The API defines no meaning for the others.
func endpointAddr(e discoveryv1.Endpoint) netip.Addr {
	if len(e.Addresses) == 0 {
		return netip.Addr{}
	}
	return parseAddr(e.Addresses[0])
}
