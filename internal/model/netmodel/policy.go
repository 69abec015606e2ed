package netmodel

import (
	"net/netip"
	"slices"
)

// Policy is a NetworkPolicy whose selectors have been evaluated.
type Policy struct {
	Ref
	Ingress []Rule `json:",omitempty"`
	Egress  []Rule `json:",omitempty"`
}

// Rule allows connections that match one of its peers and one of its ports.
type Rule struct {
	AnyPeer bool        `json:",omitempty"`
	Pods    []int       `json:",omitempty"` // sorted indexes of Model.Pods
	Blocks  []AddrRange `json:",omitempty"` // ipBlocks without their exceptions
	Ports   []PortRange `json:",omitempty"` // empty allows every port of every protocol
}

// PortRange is an inclusive range of ports, or a named port of the destination pod.
type PortRange struct {
	Protocol    Protocol
	First, Last uint16
	Name        string `json:",omitempty"`
}

// resolve returns the numeric ranges that r stands for on a destination, which may be nil.
func (r PortRange) resolve(to *Pod) (ranges []PortRange) {
	if r.Name == "" {
		return []PortRange{r}
	}
	if to == nil {
		return nil
	}
	for _, p := range to.Ports {
		if p.Name == r.Name && p.Protocol == r.Protocol {
			ranges = append(ranges, PortRange{Protocol: p.Protocol, First: p.Port, Last: p.Port})
		}
	}
	return ranges
}

func (r PortRange) contains(protocol Protocol, port uint16) bool {
	return r.Protocol == protocol && r.First <= port && port <= r.Last
}

// Flow is a new connection, after any Service address has been replaced with an endpoint. Replies are always allowed.
type Flow struct {
	From, To Peer
	Protocol Protocol
	Port     uint16
}

// Verdict is the decision of one pod's policies. Packets that are not allowed are dropped.
type Verdict struct {
	Allowed bool
	// Policies holds the policy that allows the flow or, if none does, all that isolate the pod. It is empty if the
	// pod is not isolated or the flow is exempt.
	Policies []Ref
	Rule     int  // the index of the rule that allows the flow
	Exempt   bool // the flow comes from the pod itself or from its node
	// WrongPort means that a rule matches the peer, but not the port. That rule's policy comes first in Policies.
	WrongPort bool
}

// Allows reports whether the policies of both ends allow a flow.
func (m *Model) Allows(f Flow) bool { return m.Egress(f).Allowed && m.Ingress(f).Allowed }

// Egress applies the policies of the flow's source.
func (m *Model) Egress(f Flow) Verdict {
	switch {
	case f.From.Pod == nil || len(f.From.Pod.Egress) == 0:
		return Verdict{Allowed: true}
	case f.From.Addr == f.To.Addr || IsLoopback(f.To.Addr):
		return Verdict{Allowed: true, Exempt: true}
	}
	return m.decide(f, f.To, f.From.Pod.Egress, func(p Policy) []Rule { return p.Egress })
}

// Ingress applies the policies of the flow's destination.
func (m *Model) Ingress(f Flow) Verdict {
	switch {
	case f.To.Pod == nil || len(f.To.Pod.Ingress) == 0:
		return Verdict{Allowed: true}
	case f.From.Addr == f.To.Addr || f.From.Addr == m.Addresses.Node,
		f.To.Pod.Node != "" && f.To.Pod.Node == m.Nodes[f.From.Addr]:
		return Verdict{Allowed: true, Exempt: true}
	}
	return m.decide(f, f.From, f.To.Pod.Ingress, func(p Policy) []Rule { return p.Ingress })
}

func (m *Model) decide(f Flow, peer Peer, policies []int, rules func(Policy) []Rule) (denied Verdict) {
	for _, i := range policies {
		policy := m.Policies[i]
		position := len(denied.Policies)
		for n, rule := range rules(policy) {
			if !m.matchesPeer(rule, peer) {
				continue
			}
			if rule.matchesPort(f) {
				return Verdict{Allowed: true, Policies: []Ref{policy.Ref}, Rule: n}
			}
			denied.WrongPort = true
			position = 0
		}
		denied.Policies = slices.Insert(denied.Policies, position, policy.Ref)
	}
	return denied
}

func (m *Model) matchesPeer(r Rule, peer Peer) bool {
	if r.AnyPeer || inRanges(r.Blocks, peer.Addr) {
		return true
	}
	if peer.Pod == nil {
		return false
	}
	i, known := m.index().podByUID[peer.Pod.UID]
	_, selected := slices.BinarySearch(r.Pods, i)
	return known && selected
}

func (r Rule) matchesPort(f Flow) bool {
	for _, port := range r.Ports {
		for _, numbers := range port.resolve(f.To.Pod) {
			if numbers.contains(f.Protocol, f.Port) {
				return true
			}
		}
	}
	return len(r.Ports) == 0
}

// AddrRange is an inclusive range of IPv4 addresses.
type AddrRange struct{ First, Last netip.Addr }

func inRanges(ranges []AddrRange, addr netip.Addr) bool {
	return slices.ContainsFunc(ranges, func(r AddrRange) bool { return !addr.Less(r.First) && !r.Last.Less(addr) })
}

// Block returns the addresses of an ipBlock. Pods have no IPv6 addresses, so an IPv6 block is empty.
func Block(cidr netip.Prefix, except []netip.Prefix) (ranges []AddrRange) {
	if !cidr.Addr().Is4() {
		return nil
	}
	var holes []AddrRange
	for _, p := range keep(except, cidr.Overlaps) {
		holes = append(holes, prefixRange(p))
	}
	rest := prefixRange(cidr)
	for _, hole := range mergeRanges(holes) {
		if rest.First.Less(hole.First) {
			ranges = append(ranges, AddrRange{rest.First, hole.First.Prev()})
		}
		if !hole.Last.Less(rest.Last) {
			return ranges
		}
		rest.First = hole.Last.Next()
	}
	return append(ranges, rest)
}

func prefixRange(p netip.Prefix) AddrRange {
	last := p.Addr().As4()
	for bit := p.Bits(); bit < 32; bit++ {
		last[bit/8] |= 0x80 >> (bit % 8)
	}
	return AddrRange{p.Masked().Addr(), netip.AddrFrom4(last)}
}

// mergeRanges sorts ranges in place, and joins those that overlap or touch.
func mergeRanges(ranges []AddrRange) (merged []AddrRange) {
	slices.SortFunc(ranges, func(a, b AddrRange) int { return a.First.Compare(b.First) })
	for _, r := range ranges {
		if n := len(merged) - 1; n < 0 || merged[n].Last.Less(r.First.Prev()) {
			merged = append(merged, r)
		} else if merged[n].Last.Less(r.Last) {
			merged[n].Last = r.Last
		}
	}
	return merged
}
