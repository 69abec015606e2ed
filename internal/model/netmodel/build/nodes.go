package build

import (
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"kuberow/internal/model/netmodel"
)

var localhost = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// ownAddress returns a node's address if it is in one of the ranges that are reserved for nodes.
func (b *builder) ownAddress(node *corev1.Node) (netip.Addr, bool) {
	for _, a := range node.Status.Addresses {
		addr := parseAddr(a.Address)
		if netmodel.NodeRange.Contains(addr) || b.model.Addresses.SeparateNodes.Contains(addr) {
			return addr, true
		}
	}
	return netip.Addr{}, false
}

// addNodes adds the nodes that have their own address, with their node ports.
func (b *builder) addNodes() {
	for _, node := range b.Nodes {
		addr, ok := b.ownAddress(node)
		if !ok {
			continue
		} else if b.model.Nodes == nil {
			b.model.Nodes = map[netip.Addr]string{}
		}
		b.model.Nodes[addr] = node.Name
		for _, svc := range b.Services {
			if svc.Spec.Type != corev1.ServiceTypeClusterIP && Proxied(svc) {
				b.addNodePorts(svc, node.Name, addr)
			}
		}
	}
}

func (b *builder) addNodePorts(svc *corev1.Service, node string, addr netip.Addr) {
	for i, port := range svc.Spec.Ports {
		f := b.frontend(svc, port)
		f.Node = node
		f.Local = false // a node's own programs are not external clients
		b.addLoopback(addr, at(f, netmodel.NodePort, localhost, port.NodePort))
		f.Local = svc.Spec.ExternalTrafficPolicy == corev1.ServiceExternalTrafficPolicyLocal
		b.addFrontend(at(f, netmodel.NodePort, addr, port.NodePort))

		f.Protocol = netmodel.TCP
		f.Endpoints = slices.DeleteFunc(slices.Clone(f.Endpoints),
			func(e netmodel.Backend) bool { return e.Node != node || e.Draining })
		if i == 0 { // the first port decides
			b.addFrontend(at(f, netmodel.HealthCheck, addr, svc.Spec.HealthCheckNodePort))
			b.addLoopback(addr, at(f, netmodel.HealthCheck, localhost, svc.Spec.HealthCheckNodePort))
		}
	}
}

// addLoopback adds a frontend at 127.0.0.1 of the node with an address, if that is a separate node on Docker.
func (b *builder) addLoopback(node netip.Addr, f netmodel.Frontend) {
	if b.model.Addresses.SeparateNodes.Contains(node) && f.Addr.Port() != 0 {
		f.Node = b.model.Nodes[node]
		b.model.Loopback = append(b.model.Loopback, f)
	}
}
