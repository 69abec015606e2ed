package trace

// What kuberow diagnose asks of the model: the same steps, for connections that no user has named.

import (
	"cmp"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"kuberow/internal/model/netmodel"
)

// Fault is the kind of mistake that made a trace fail.
type Fault int

// The faults.
const (
	OtherFault    Fault = iota
	PodFault            // pods are missing, starting or stopping; the network is not to blame
	EndpointFault       // a Service without a selector has no endpoints
	NameFault           // the name does not resolve
	DNSBlocked          // by a policy
	PolicyFault         // a policy blocks the connection itself
	PortFault           // no endpoint listens on the port
	SelectorFault       // only some endpoints do
	LoopbackFault       // an endpoint listens only on a loopback address
	AccessFault         // an Ingress has an access rule that the proxy cannot enforce
)

var usualFaults = map[string]Fault{
	stepDNS: NameFault, stepEgress: PolicyFault, stepIngress: PolicyFault, stepPort: PortFault,
}

// Clients returns those of the pods that run, without the ones for which the network decides as for an earlier one.
func (s *Snapshot) Clients(namespace string, names []string) (clients []string) {
	var chosen []*corev1.Pod
	for _, name := range names {
		pod := s.pod(netmodel.Ref{Namespace: namespace, Name: name})
		if pod == nil || pod.DeletionTimestamp != nil || pod.Status.PodIP == "" ||
			pod.Status.Phase != corev1.PodRunning {
			continue
		}
		isAlike := func(p *corev1.Pod) bool {
			return p.Spec.NodeName == pod.Spec.NodeName && maps.Equal(p.Labels, pod.Labels)
		}
		if !slices.ContainsFunc(chosen, isAlike) {
			chosen = append(chosen, pod)
			clients = append(clients, name)
		}
	}
	return clients
}

// PortOf returns a Service's port with a number, or its first for 0. It prefers TCP, which it also assumes for a port
// that the Service lacks.
func (s *Snapshot) PortOf(service netmodel.Ref, number uint16) (uint16, netmodel.Protocol) {
	var protocol netmodel.Protocol
	for _, p := range cmp.Or(s.service(service), &corev1.Service{}).Spec.Ports {
		number = cmp.Or(number, uint16(p.Port))
		if uint16(p.Port) == number && protocol != netmodel.TCP {
			protocol = netmodel.Protocol(p.Protocol)
		}
	}
	return number, cmp.Or(protocol, netmodel.TCP)
}

// TraceBackends checks that every endpoint of a Service's first port listens, whoever the client is.
func (s *Snapshot) TraceBackends(service netmodel.Ref) Result {
	i := slices.IndexFunc(s.model.Frontends, func(f netmodel.Frontend) bool { return f.Service == service })
	if i < 0 {
		return Result{}
	}
	f := s.model.Frontends[i]
	t := &tracer{Snapshot: s, Request: Request{Namespace: service.Namespace, Protocol: f.Protocol}, via: service}
	ready := slices.DeleteFunc(slices.Clone(f.Endpoints), func(b netmodel.Backend) bool { return b.Draining })
	t.tryEach(addresses(ready), (*tracer).checkPort)
	return t.result
}

// TraceProxy follows the connections from the built-in proxy to a Service that an Ingress or HTTPRoute names.
// The result has no steps if the proxy makes none.
func (s *Snapshot) TraceProxy(kind string, owner, service netmodel.Ref) Result {
	var targets []netmodel.Target
	for _, route := range s.model.Routes {
		if kind == stepRoute && route.Owner == owner {
			targets = append(targets, route.Targets...)
		}
	}
	for _, route := range s.model.Matches(kind, owner) {
		targets = append(targets, route.Targets...)
	}
	t := &tracer{Snapshot: s, Request: Request{Namespace: owner.Namespace, Protocol: netmodel.TCP}}
	t.from = s.model.Peer(s.model.Addresses.Ingress)
	for _, target := range targets {
		if target.Refused && t.result.OK() {
			t.refuse(owner, "every request", &target)
		}
		if target.Problem == "" && target.Backend.Service == service && t.result.OK() {
			t.enterService(&target.Backend, "")
		}
	}
	return t.result
}
