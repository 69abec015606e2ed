package dockerhost

import (
	"net/netip"
	"syscall"
)

// routingTable uses netlink, because /proc/net/route omits the extra tables that VPNs use.
func routingTable() ([]netip.Prefix, error) {
	dump, err := syscall.NetlinkRIB(syscall.RTM_GETROUTE, syscall.AF_INET)
	if err != nil {
		return nil, err
	}
	messages, err := syscall.ParseNetlinkMessage(dump)
	if err != nil {
		return nil, err
	}
	var routes []netip.Prefix
	for _, m := range messages {
		if m.Header.Type != syscall.RTM_NEWROUTE {
			continue
		}
		attributes, err := syscall.ParseNetlinkRouteAttr(&m)
		if err != nil {
			return nil, err
		}
		for _, a := range attributes {
			if address, ok := netip.AddrFromSlice(a.Value); ok && a.Attr.Type == syscall.RTA_DST {
				routes = append(routes, netip.PrefixFrom(address, int(m.Data[1]))) // rtmsg.rtm_dst_len
			}
		}
	}
	return routes, nil
}
