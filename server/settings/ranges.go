package settings

import (
	"cmp"
	"net"
	"net/netip"

	"kuberow/api/auth/bootstrap"
	"kuberow/docker/dockerhost"
)

// A cluster on Docker picks its own address ranges unless flags set them. The Service range is stored in the default
// ServiceCIDR and never changes. The pod range lasts as long as the Docker network, and so as long as the pods.

// ExplicitRanges records which settings the user chose.
type ExplicitRanges struct{ Subnet, Pods, Gateway, Services, Advertise bool }

// Network reports whether flags determine the Docker network.
func (e ExplicitRanges) Network() bool { return e.Subnet || e.Pods || e.Gateway }

// completeRanges notes the explicit settings, and replaces the defaults that do not fit them. It leaves invalid
// values for validateRanges to report.
func (s *Settings) completeRanges() {
	usual := Defaults()
	s.Explicit = ExplicitRanges{
		Subnet:    s.given("cluster-subnet") || s.ClusterSubnet != usual.ClusterSubnet,
		Pods:      s.given("cluster-cidr") || s.ClusterCIDR != usual.ClusterCIDR,
		Gateway:   s.given("cluster-gateway") || s.ClusterGateway != usual.ClusterGateway,
		Services:  s.given("service-cluster-ip-range") || s.ServiceClusterIPRange != usual.ServiceClusterIPRange,
		Advertise: s.AdvertiseAddress != "",
	}
	const smallest = 27 // each half must hold the cluster's own addresses
	if r := s.Ranges(); r.Subnet.Addr().Is4() && r.Subnet.Bits() <= smallest && s.mayUseDocker() {
		s.splitSubnet(r)
	}
	r := s.Ranges()
	if r.Pods.Addr().Is4() && !s.Explicit.Subnet && !r.Subnet.Overlaps(r.Pods) {
		s.ClusterSubnet = r.Pods.String()
	}
	if r.Pods.Addr().Is4() && !s.Explicit.Gateway && !r.Pods.Contains(r.Gateway) {
		s.ClusterGateway = r.Pods.Addr().Next().String()
	}
	s.AdvertiseAddress = cmp.Or(s.AdvertiseAddress, s.ClusterGateway)
}

// mayUseDocker reports whether the ranges have to fit a Docker network.
func (f *Flags) mayUseDocker() bool {
	return f.ContainerRuntime == Auto || f.ContainerRuntime == Docker
}

// splitSubnet gives half of the subnet to each default range that does not fit in it.
func (s *Settings) splitSubnet(r dockerhost.Ranges) {
	services, pods := dockerhost.Halves(r.Subnet)
	podsHalfTaken := s.Explicit.Services && pods.Overlaps(r.Services)
	servicesHalfTaken := s.Explicit.Pods && services.Overlaps(r.Pods)
	if podsHalfTaken || servicesHalfTaken {
		services, pods = pods, services
	}
	fits := func(p netip.Prefix) bool { return r.Subnet.Overlaps(p) && r.Subnet.Bits() < p.Bits() }
	if !s.Explicit.Pods && !fits(r.Pods) {
		s.ClusterCIDR = pods.String()
	}
	if !s.Explicit.Services && !fits(r.Services) {
		s.ServiceClusterIPRange = services.String()
	}
}

// validateRanges checks the ranges of the flags, together with the defaults that complete them.
func (f *Flags) validateRanges() error {
	s := &Settings{Flags: *f}
	s.completeRanges()
	_, services, err := net.ParseCIDR(s.ServiceClusterIPRange)
	first, tooSmall := bootstrap.FirstServiceIP([]string{s.ServiceClusterIPRange})
	if err != nil || tooSmall != nil || !first.Is4() {
		return WrongFlag("--service-cluster-ip-range=%s: must be an IPv4 CIDR range such as 10.96.0.0/16",
			s.ServiceClusterIPRange)
	}
	_, subnet, err := net.ParseCIDR(s.ClusterSubnet)
	if err != nil {
		return WrongFlag("--cluster-subnet=%s: must be a CIDR range such as 10.96.0.0/11", s.ClusterSubnet)
	}
	_, pods, err := net.ParseCIDR(s.ClusterCIDR)
	if err != nil {
		return WrongFlag("--cluster-cidr=%s: must be a CIDR range such as 10.112.0.0/16", s.ClusterCIDR)
	}
	bothChosen := s.Explicit.Services && s.Explicit.Subnet // otherwise the Service range may be outside the subnet
	switch {
	case s.mayUseDocker() && bothChosen && !subnet.Contains(services.IP):
		return WrongFlag("--service-cluster-ip-range=%s: must be within --cluster-subnet=%s", services, subnet)
	case s.mayUseDocker() && !subnet.Contains(pods.IP):
		return WrongFlag("--cluster-cidr=%s: must be within --cluster-subnet=%s", pods, subnet)
	case services.Contains(pods.IP) || pods.Contains(services.IP):
		return WrongFlag("--cluster-cidr=%s and --service-cluster-ip-range=%s must not overlap", pods, services)
	case !pods.Contains(net.ParseIP(s.ClusterGateway)):
		return WrongFlag("--cluster-gateway=%s: must be an address within --cluster-cidr=%s", s.ClusterGateway, pods)
	}
	return nil
}

// keepServiceRange prefers the stored range to the flag, as kube-apiserver does. Existing Services use it.
func (s *Settings) keepServiceRange() {
	stored, err := netip.ParsePrefix(s.Stored.ServiceRange)
	given, _ := netip.ParsePrefix(s.ServiceClusterIPRange)
	if err != nil || !stored.Addr().Is4() || stored.Masked() == given.Masked() {
		return
	}
	if s.Explicit.Services {
		s.warn("ignoring --service-cluster-ip-range: a cluster keeps the range it was created with",
			"flag", given, "using", stored)
	}
	s.ServiceClusterIPRange = stored.String()
}

// widenPodRange extends the default range if the nodes have room for more pods than it has addresses. The wider range
// starts at the same address, so pods get the same addresses as without it.
func (s *Settings) widenPodRange() {
	if s.Deterministic != "" { // the range appears in the rows of system pods
		return
	}
	r := s.Ranges()
	wide := netip.PrefixFrom(r.Pods.Addr(), 12)
	if !s.Explicit.Network() && s.Nodes*min(s.NodePods, 1<<16) > 1<<16-3 && !wide.Overlaps(r.Services) {
		s.ClusterCIDR = wide.String()
	}
}

// warnOfSmallPodRange does not fail, because virtual nodes need no addresses of their own.
func (s *Settings) warnOfSmallPodRange() {
	const reserved = 3 // for the network, the gateway and broadcasts
	pods := s.Ranges().Pods
	if !pods.Addr().Is4() {
		return
	}
	if addresses := max(1<<(32-pods.Bits())-reserved, 0); addresses < s.Nodes {
		s.warn("--cluster-cidr has fewer pod addresses than there are nodes; further pods will not start",
			"range", pods, "addresses", addresses, "nodes", s.Nodes)
	}
}

// advertiseBindAddress replaces the default address, which only pods on Docker can reach.
func (s *Settings) advertiseBindAddress() {
	bind, _ := netip.ParseAddr(s.BindAddress)
	if !s.Explicit.Advertise && bind.Is4() && bind.IsGlobalUnicast() {
		s.AdvertiseAddress = bind.String()
		s.Explicit.Advertise = true
	}
}

// Ranges parses the settings. Invalid ones are zero.
func (s *Settings) Ranges() dockerhost.Ranges {
	return dockerhost.ParseRanges(s.ClusterSubnet, s.ClusterCIDR, s.ClusterGateway, s.ServiceClusterIPRange)
}

// WithRanges returns the settings of the same cluster on the network that Docker gave it.
func (s *Settings) WithRanges(r dockerhost.Ranges) *Settings {
	next := *s
	next.ClusterSubnet = r.Subnet.String()
	next.ClusterCIDR = r.Pods.String()
	next.ClusterGateway = r.Gateway.String()
	if r.Services.IsValid() {
		next.ServiceClusterIPRange = r.Services.String()
	}
	if !s.Explicit.Advertise {
		next.AdvertiseAddress = next.ClusterGateway
	}
	return &next
}

// ServiceIP is the n-th address of the Service range: 1 is kubernetes.default.svc, and 10 is cluster DNS.
func (s *Settings) ServiceIP(n byte) string {
	ip := s.Ranges().Services.Masked().Addr().As4()
	ip[3] += n
	return netip.AddrFrom4(ip).String()
}

// Address returns where other machines reach this member's HTTPS port, or an invalid value if they do not.
func (s *Settings) Address(port int) netip.AddrPort {
	addr, _ := netip.ParseAddr(s.AdvertiseAddress)
	if !s.Explicit.Advertise || !addr.IsGlobalUnicast() {
		return netip.AddrPort{}
	}
	return netip.AddrPortFrom(addr, uint16(port))
}
