package nettools

import (
	"net/netip"
	"strings"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
)

// getent implements "getent hosts NAME", the only DNS tool in images such as nginx.
func getent(p *kernel.Process) int {
	const notFound = 2
	if len(p.Args) != 3 || p.Args[1] != "hosts" {
		return p.NotSimulated("getent %s", strings.Join(p.Args[1:], " "))
	}
	name := p.Args[2]
	if _, err := netip.ParseAddr(name); err == nil {
		return p.NotSimulated("getent hosts with an address")
	}
	canonical, addrs, err := network.NewResolver(p).LookupHost(name)
	if err != nil {
		explain(p, name, err)
		return notFound
	}
	for _, addr := range addrs {
		p.Printf("%-15s %s\n", addr, canonical)
	}
	return 0
}
