package network

import (
	"net/netip"

	"kuberow/simulator/internal/kernel"
)

// Forward passes connections to a port of p's host on to a pod's loopback interface, until p exits.
func Forward(p *kernel.Process, port uint16, pod netip.AddrPort) error {
	hosts := HostOf(p).network.hosts
	to := netip.AddrPortFrom(loopback, pod.Port())
	accept := func(conn *Conn) {
		server := findListener(to, hosts[pod.Addr()]...)
		if server == nil {
			conn.Close()
			return
		}
		conn.Local = to
		conn.Remote = netip.AddrPortFrom(loopback, conn.Remote.Port())
		conn.listener = server
		conn.peer.listener = server
		server.Accept(conn)
	}
	return (&Listener{Addr: AnyAddr(port), Accept: accept}).Listen(p)
}
