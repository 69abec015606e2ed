package forward

import (
	"fmt"
	"net"
	"net/netip"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// Claim does "ip route replace local RANGE dev lo". The kernel then answers ARP requests for every address in the
// range, and sockets can bind to them.
func Claim(addresses netip.Prefix) error {
	const loopback = 1
	err := netlink.RouteReplace(&netlink.Route{
		Dst:       &net.IPNet{IP: addresses.Masked().Addr().AsSlice(), Mask: net.CIDRMask(addresses.Bits(), 32)},
		LinkIndex: loopback, Table: unix.RT_TABLE_LOCAL, Type: unix.RTN_LOCAL, Scope: netlink.SCOPE_HOST,
	})
	if err != nil {
		return fmt.Errorf("route the Service range %s: %w", addresses, err)
	}
	return nil
}
