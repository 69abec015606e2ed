//go:build linux

package daemon

import (
	"errors"
	"fmt"
	"net"
	"net/netip"

	"kuberow/docker/internal/agent"
)

// addressNear returns the agent's address in the gateway's subnet, and the MTU of its interface.
func addressNear(gateway netip.Addr) (own netip.Prefix, mtu int, err error) {
	devices, err := net.Interfaces()
	for _, device := range devices {
		addresses, failure := device.Addrs()
		err = errors.Join(err, failure)
		for _, a := range addresses {
			if prefix, err := netip.ParsePrefix(a.String()); err == nil && prefix.Contains(gateway) {
				return prefix, device.MTU, nil
			}
		}
	}
	return own, 0, errors.Join(fmt.Errorf("the agent has no address in the subnet of %s", gateway), err)
}

// ownsServiceRange reports whether the Service range is part of the cluster's subnet.
func (n *network) ownsServiceRange() bool {
	return n.subnet.Contains(n.cluster.Model.Addresses.Services.Addr())
}

// routeServices makes the Service range lead from the sandbox at addr to the agent. Within the subnet, ARP does so.
func (n *network) routeServices(ns *namespace, addr netip.Addr) error {
	if n.ownsServiceRange() {
		return ns.checkAccess()
	}
	return n.linkSandbox(ns, addr)
}

// dialPod is dial, except that it uses the agent's own address if pods have no route back to the Service range. They
// then have no policies either.
func (n *network) dialPod(d agent.Dial) (net.Conn, error) {
	if n.unrouted.Load() {
		d.Source = netip.Addr{}
	}
	return dial(d)
}
