package dockerhost

import (
	"encoding/binary"
	"errors"
	"net/netip"
	"slices"
)

// Ranges are a cluster's IPv4 addresses.
type Ranges struct {
	Subnet   netip.Prefix `json:"subnet"`   // of the Docker network
	Pods     netip.Prefix `json:"pods"`     // within Subnet
	Gateway  netip.Addr   `json:"gateway"`  // within Pods
	Services netip.Prefix `json:"services"` // within Subnet if possible, so that the engine's host reaches ClusterIPs
}

// ParseRanges leaves invalid values zero.
func ParseRanges(subnet, pods, gateway, services string) Ranges {
	parse := func(text string) netip.Prefix {
		p, _ := netip.ParsePrefix(text)
		return p.Masked()
	}
	address, _ := netip.ParseAddr(gateway)
	return Ranges{parse(subnet), parse(pods), address, parse(services)}
}

// rangeBits is the prefix length of the pod and Service ranges that are picked automatically.
const rangeBits = 16

// pools are searched in order. The last two are for hosts whose VPN routes all private addresses.
var pools = []netip.Prefix{
	netip.MustParsePrefix("10.96.0.0/12"), // stops short of 10.112.0.0/16, where a fork's simulated pods live
	netip.MustParsePrefix("10.128.0.0/9"),
	netip.MustParsePrefix("172.16.0.0/12"),
	netip.MustParsePrefix("100.64.0.0/10"),
	netip.MustParsePrefix("198.18.0.0/15"),
}

var errNoFreeRange = errors.New("every private address range overlaps a Docker network or a host route; " +
	"remove unused clusters (see kuberow down --list) or set --cluster-subnet")

// pick returns ranges whose subnet overlaps nothing in used. A valid services range is kept. If it is in use, it
// stays outside the subnet: ClusterIPs are translated inside each pod, so two clusters can share them.
func pick(services netip.Prefix, used []netip.Prefix) (Ranges, error) {
	if !services.IsValid() {
		subnet, err := firstFree(rangeBits-1, used)
		if err != nil {
			return Ranges{}, err
		}
		lower, upper := Halves(subnet)
		return newRanges(subnet, upper, lower), nil
	}
	if r, ok := around(services); ok && !slices.ContainsFunc(used, r.Subnet.Overlaps) {
		return r, nil
	}
	pods, err := firstFree(rangeBits, append(slices.Clip(used), services))
	return newRanges(pods, pods, services), err
}

// Guess returns the ranges that Reserve picks if their gateway and Service range are these.
func Guess(services netip.Prefix, gateway netip.Addr) Ranges {
	if r, _ := around(services); r.Gateway == gateway {
		return r
	}
	pods := netip.PrefixFrom(gateway, rangeBits).Masked()
	return newRanges(pods, pods, services)
}

// around puts the pod range next to services. For a range that pick chose, that reproduces the original choice.
func around(services netip.Prefix) (Ranges, bool) {
	subnet := netip.PrefixFrom(services.Addr(), rangeBits-1).Masked()
	other, pods := Halves(subnet)
	if pods.Overlaps(services) {
		pods = other
	}
	private := pods.Addr().IsPrivate() || slices.ContainsFunc(pools, pods.Overlaps)
	return newRanges(subnet, pods, services), private && services.Bits() >= rangeBits
}

func newRanges(subnet, pods, services netip.Prefix) Ranges {
	return Ranges{Subnet: subnet, Pods: pods, Gateway: pods.Addr().Next(), Services: services}
}

func firstFree(bits int, used []netip.Prefix) (netip.Prefix, error) {
	for _, pool := range pools {
		for p := netip.PrefixFrom(pool.Addr(), bits); pool.Overlaps(p); p = next(p) {
			if !slices.ContainsFunc(used, p.Overlaps) {
				return p, nil
			}
		}
	}
	return netip.Prefix{}, errNoFreeRange
}

// Halves splits an IPv4 range of more than one address.
func Halves(p netip.Prefix) (lower, upper netip.Prefix) {
	lower = netip.PrefixFrom(p.Masked().Addr(), p.Bits()+1)
	return lower, next(lower)
}

// next returns the range of the same size that follows p.
func next(p netip.Prefix) netip.Prefix {
	address := p.Addr().As4()
	binary.BigEndian.PutUint32(address[:], binary.BigEndian.Uint32(address[:])+1<<(32-p.Bits()))
	return netip.PrefixFrom(netip.AddrFrom4(address), p.Bits())
}

// HostRoutes returns the IPv4 destinations that this machine routes. It omits the default route, and the very wide
// routes with which VPNs override it.
func HostRoutes() ([]netip.Prefix, error) {
	routes, err := routingTable()
	return slices.DeleteFunc(routes, func(p netip.Prefix) bool { return p.Bits() < 8 }), err
}
