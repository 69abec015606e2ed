package dockerhost

import (
	"fmt"
	"net/netip"
	"strconv"
	"strings"
)

const (
	// kubeletPort is upstream's. It needs an address for each node.
	kubeletPort = 10250

	// Nodes that share an address have one port each, counting from here. They leave upstream's ports to the user's
	// own programs, and a client that assumes 10250 must not mistake the first node for all of them.
	firstSharedPort = 12250
	// maxSharedPorts bounds the rules in each pod and the listeners on the gateway.
	maxSharedPorts = 250
)

// Nodes describes the addresses of the virtual nodes node-1, node-2 and so on. They follow from the names, so they are
// known while the engine is down.
type Nodes struct {
	Count  int          `json:"count"`
	Shared netip.Addr   `json:"-"`     // the address of every node, unless they are separate
	Range  netip.Prefix `json:"range"` // holds the addresses of separate nodes; otherwise invalid
}

// NodeRange returns the part of a pod range that is reserved for separate nodes: its last quarter, at most a /24.
func NodeRange(pods netip.Prefix) netip.Prefix {
	if !pods.Addr().Is4() {
		return netip.Prefix{}
	}
	bits := min(max(pods.Bits()+2, 24), 32)
	return netip.PrefixFrom(next(pods.Masked()).Addr().Prev(), bits).Masked()
}

// Separate reports whether each node has its own address, network namespace and disk.
func (n Nodes) Separate() bool { return n.Range.IsValid() }

// Check returns an error if the range of separate nodes cannot hold them.
func (n Nodes) Check(gateway netip.Addr) error {
	if !n.Separate() {
		return nil
	}
	room := max(1<<(32-n.Range.Bits())-2, 0) // the last address is for broadcasts
	switch {
	case n.Count > room:
		return fmt.Errorf("their range %s has room for %d nodes, not %d", n.Range, room, n.Count)
	case n.Range.Contains(gateway):
		return fmt.Errorf("their range %s contains the gateway %s", n.Range, gateway)
	}
	return nil
}

// Number returns N for the node node-N, or 0 if that is not one of these nodes.
func (n Nodes) Number(name string) int {
	number, _ := strconv.Atoi(strings.TrimPrefix(name, "node-"))
	if number < 1 || number > n.Count || name != nodeName(number) {
		return 0
	}
	return number
}

func nodeName(number int) string { return "node-" + strconv.Itoa(number) }

// Addr returns the address of a node.
func (n Nodes) Addr(name string) netip.Addr {
	if !n.Separate() {
		return n.Shared
	}
	addr := n.Range.Addr().As4()
	addr[3] += byte(n.Number(name))
	return netip.AddrFrom4(addr)
}

// Kubelet returns where pods reach the kubelet of a node. The port is 0 if they cannot.
func (n Nodes) Kubelet(name string) netip.AddrPort {
	port := 0
	switch number := n.Number(name); {
	case number == 0:
	case n.Separate():
		port = kubeletPort
	case number <= maxSharedPorts:
		port = firstSharedPort + number - 1
	}
	return netip.AddrPortFrom(n.Addr(name), uint16(port))
}

// WithKubeletAt returns the node whose kubelet has an address, or "".
func (n Nodes) WithKubeletAt(at netip.AddrPort) string {
	number := int(at.Port()) - firstSharedPort + 1
	if n.Separate() && at.Addr().Is4() {
		number = int(at.Addr().As4()[3]) - int(n.Range.Addr().As4()[3])
	}
	name := nodeName(number)
	if at.Port() == 0 || n.Kubelet(name) != at {
		return ""
	}
	return name
}
