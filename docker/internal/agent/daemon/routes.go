//go:build linux

package daemon

import (
	"errors"
	"fmt"
	"net"
	"net/netip"

	"github.com/vishvananda/netlink"
)

// addressNear returns the agent's address in the gateway's subnet.
func addressNear(gateway netip.Addr) (netip.Prefix, error) {
	addresses, err := net.InterfaceAddrs()
	for _, a := range addresses {
		if prefix, err := netip.ParsePrefix(a.String()); err == nil && prefix.Contains(gateway) {
			return prefix, nil
		}
	}
	return netip.Prefix{}, errors.Join(fmt.Errorf("the agent has no address in the subnet of %s", gateway), err)
}

// routeServices makes the Service range lead from the current namespace to the agent. Within the subnet, ARP does so.
func (n *network) routeServices() error {
	services := n.cluster.Model.Addresses.Services
	if n.subnet.Contains(services.Addr()) {
		return n.forgetPredecessor()
	}
	return netlink.RouteReplace(&netlink.Route{
		Dst: &net.IPNet{IP: services.Addr().AsSlice(), Mask: net.CIDRMask(services.Bits(), 32)},
		Gw:  n.cluster.Agent.AsSlice(),
	})
}

// forgetPredecessor deletes the current namespace's ARP entries for the agent's addresses. They may point to the
// proxy container of an earlier release, which had another MAC address, and would take a minute to expire.
func (n *network) forgetPredecessor() error {
	neighbors, err := netlink.NeighList(0, netlink.FAMILY_V4)
	if err != nil && !errors.Is(err, netlink.ErrDumpInterrupted) {
		return fmt.Errorf("list ARP entries: %w", err)
	}
	for _, neighbor := range neighbors {
		addr, _ := netip.AddrFromSlice(neighbor.IP.To4())
		if addr == n.cluster.Agent || n.subnet.Contains(addr) && n.cluster.Model.Addresses.Services.Contains(addr) {
			_ = netlink.NeighDel(&neighbor) // it may have just expired
		}
	}
	return nil
}
