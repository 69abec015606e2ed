//go:build linux

package daemon

import (
	"fmt"
	"net"
	"net/netip"
	"strings"

	"kuberow/docker/internal/agent/forward"
	"kuberow/internal/model/netmodel"
)

// forwardPort proxies a published port to a pod, until the container is removed.
func forwardPort(args []string) error {
	if len(args) != 2 {
		return fmt.Errorf("expected a protocol and an address, got %q", args)
	}
	to, err := netip.ParseAddrPort(args[1])
	if err != nil {
		return err
	}
	dial := func(netip.AddrPort) (net.Conn, error) {
		return net.DialTimeout(strings.ToLower(args[0]), to.String(), connectTimeout)
	}
	at := forward.Socket{Protocol: netmodel.Protocol(args[0]), Addr: netip.AddrPortFrom(netip.IPv4Unspecified(), to.Port())}
	var proxy forward.Proxy
	err = proxy.Set(map[forward.Socket]forward.Route{at: {Dial: dial, Backends: []netmodel.Backend{{Addr: to}}}})
	if err != nil {
		return err
	}
	select {}
}
