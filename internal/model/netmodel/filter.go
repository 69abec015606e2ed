package netmodel

import (
	"net/netip"
	"slices"
)

// Filter is one direction of a pod's policies, reduced to addresses and port numbers for a packet filter. The packet
// filter must also accept established connections and the pod's connections to itself.
type Filter struct {
	Isolated bool // if false, everything is allowed
	Allow    []Allow
}

// Allow accepts packets by their peer's address and their destination port.
type Allow struct {
	Peers []AddrRange // never empty; sorted, and neither overlapping nor adjacent
	Ports PortRange   // never named; the zero value stands for every protocol
}

// Allows reports whether the filter accepts a new connection.
func (f Filter) Allows(peer netip.Addr, protocol Protocol, port uint16) bool {
	return !f.Isolated || slices.ContainsFunc(f.Allow, func(a Allow) bool {
		return inRanges(a.Peers, peer) && (a.Ports == PortRange{} || a.Ports.contains(protocol, port))
	})
}

// IngressFilter compiles the ingress policies of a pod, which may be nil or have no address yet.
func (m *Model) IngressFilter(pod *Pod) Filter {
	if pod == nil || len(pod.Ingress) == 0 {
		return Filter{}
	}
	f := Filter{Isolated: true}
	f.add(PortRange{}, single(m.Addresses.Node))
	for addr, node := range m.Nodes {
		if node == pod.Node {
			f.add(PortRange{}, single(addr))
		}
	}
	for _, i := range pod.Ingress {
		for _, rule := range m.Policies[i].Ingress {
			peers := m.peerRanges(rule)
			for _, port := range rule.portsOrAll() {
				for _, numbers := range port.resolve(pod) {
					f.add(numbers, peers)
				}
			}
		}
	}
	return f.merged()
}

// EgressFilter compiles the egress policies of a pod. It applies after Service addresses have been translated.
func (m *Model) EgressFilter(pod *Pod) Filter {
	if pod == nil || len(pod.Egress) == 0 {
		return Filter{}
	}
	f := Filter{Isolated: true}
	for _, i := range pod.Egress {
		for _, rule := range m.Policies[i].Egress {
			for _, port := range rule.portsOrAll() {
				m.addEgress(&f, rule, port)
			}
		}
	}
	return f.merged()
}

func (m *Model) addEgress(f *Filter, rule Rule, port PortRange) {
	if port.Name == "" {
		f.add(port, m.peerRanges(rule))
		return
	}
	for i := range m.Pods { // the name may stand for a different number in each pod
		to := &m.Pods[i]
		for _, numbers := range port.resolve(to) {
			if m.matchesPeer(rule, Peer{Addr: to.Addr, Pod: to}) {
				f.add(numbers, single(to.Addr))
			}
		}
	}
}

func (r Rule) portsOrAll() []PortRange {
	if len(r.Ports) == 0 {
		return []PortRange{{}}
	}
	return r.Ports
}

func (m *Model) peerRanges(r Rule) []AddrRange {
	if r.AnyPeer {
		return Block(netip.PrefixFrom(netip.IPv4Unspecified(), 0), nil)
	}
	ranges := slices.Clone(r.Blocks)
	for _, i := range r.Pods {
		ranges = append(ranges, single(m.Pods[i].Addr)...)
	}
	return ranges
}

func single(addr netip.Addr) []AddrRange {
	if !addr.Is4() {
		return nil
	}
	return []AddrRange{{addr, addr}}
}

func (f *Filter) add(ports PortRange, peers []AddrRange) {
	if i := slices.IndexFunc(f.Allow, func(a Allow) bool { return a.Ports == ports }); i >= 0 {
		f.Allow[i].Peers = append(f.Allow[i].Peers, peers...)
	} else if len(peers) > 0 {
		f.Allow = append(f.Allow, Allow{Peers: slices.Clone(peers), Ports: ports})
	}
}

func (f Filter) merged() Filter {
	for i := range f.Allow {
		f.Allow[i].Peers = mergeRanges(f.Allow[i].Peers)
	}
	return f
}
