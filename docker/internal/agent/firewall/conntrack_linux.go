package firewall

import (
	"fmt"
	"net"
	"net/netip"
	"slices"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// staleFlows holds the new backends of the UDP frontends that changed. Rules translate only a flow's first packet,
// and a UDP flow never closes, so a client that reuses its socket would keep sending to a removed backend.
type staleFlows map[netip.AddrPort][]netip.AddrPort

func (s staleFlows) MatchConntrackFlow(flow *netlink.ConntrackFlow) bool {
	backends, changed := s[addrPort(flow.Forward.DstIP, flow.Forward.DstPort)]
	return changed && flow.Forward.Protocol == unix.IPPROTO_UDP &&
		!slices.Contains(backends, addrPort(flow.Reverse.SrcIP, flow.Reverse.SrcPort))
}

func (s staleFlows) delete() error {
	if _, err := netlink.ConntrackDeleteFilters(netlink.ConntrackTable, unix.AF_INET, s); err != nil {
		return fmt.Errorf("delete stale UDP flows: %w", err)
	}
	return nil
}

func addrPort(ip net.IP, port uint16) netip.AddrPort {
	addr, _ := netip.AddrFromSlice(ip)
	return netip.AddrPortFrom(addr.Unmap(), port)
}
