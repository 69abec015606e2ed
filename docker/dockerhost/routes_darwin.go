package dockerhost

import (
	"net"
	"net/netip"
	"syscall"

	"golang.org/x/net/route"
)

func routingTable() ([]netip.Prefix, error) {
	dump, err := route.FetchRIB(syscall.AF_INET, route.RIBTypeRoute, 0)
	if err != nil {
		return nil, err
	}
	messages, err := route.ParseRIB(route.RIBTypeRoute, dump)
	if err != nil {
		return nil, err
	}
	var routes []netip.Prefix
	for _, message := range messages {
		m, ok := message.(*route.RouteMessage)
		if !ok || len(m.Addrs) <= syscall.RTAX_NETMASK {
			continue
		}
		bits := 32 // a host route has no mask
		if mask, ok := m.Addrs[syscall.RTAX_NETMASK].(*route.Inet4Addr); ok {
			bits, _ = net.IPMask(mask.IP[:]).Size()
		}
		if destination, ok := m.Addrs[syscall.RTAX_DST].(*route.Inet4Addr); ok {
			routes = append(routes, netip.PrefixFrom(netip.AddrFrom4(destination.IP), bits))
		}
	}
	return routes, nil
}
