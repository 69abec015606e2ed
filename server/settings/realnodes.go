package settings

import (
	"cmp"
	"net"
	"net/netip"
	"slices"
	"strconv"
)

// RealRecord is the part of a RuntimeRecord that lets a restart without flags find its nodes again.
type RealRecord struct {
	PodRange     string          `json:"podRange"`
	NodeMaskSize int             `json:"nodeMaskSize"`
	Endpoint     string          `json:"endpoint,omitempty"` // --control-plane-endpoint
	Members      []MemberAddress `json:"members,omitempty"`  // in the order in which they were first recorded
}

// MemberAddress is where a member serves the API to other machines.
type MemberAddress struct {
	ID      uint64         `json:"id"`
	Address netip.AddrPort `json:"address"`
}

// AddressOf returns an invalid value if a member has never had an address.
func (r RealRecord) AddressOf(id uint64) netip.AddrPort {
	if i := slices.IndexFunc(r.Members, func(m MemberAddress) bool { return m.ID == id }); i >= 0 {
		return r.Members[i].Address
	}
	return netip.AddrPort{}
}

// WithAddress keeps the order of the members. An invalid address changes nothing, so that one start on loopback does
// not erase where the workers connect.
func (r RealRecord) WithAddress(m MemberAddress) RealRecord {
	if !m.Address.IsValid() {
		return r
	}
	r.Members = slices.Clone(r.Members)
	if i := slices.IndexFunc(r.Members, func(old MemberAddress) bool { return old.ID == m.ID }); i >= 0 {
		r.Members[i] = m
	} else {
		r.Members = append(r.Members, m)
	}
	return r
}

// WorkerEndpoint returns the HOST:PORT that nodes connect to, or "". It does not follow the leader, because a
// kubelet keeps the one that it joined with.
func (r RealRecord) WorkerEndpoint() string {
	if len(r.Members) == 0 {
		return ""
	}
	first := r.Members[0].Address
	host, port := splitEndpoint(cmp.Or(r.Endpoint, first.String()))
	return net.JoinHostPort(host, cmp.Or(port, strconv.Itoa(int(first.Port()))))
}

// MergeInto returns a record with the settings of the flags, and otherwise those of r.
func (s *Settings) MergeInto(r RealRecord) RealRecord {
	if s.Explicit.Pods || r.PodRange == "" {
		r.PodRange = s.Ranges().Pods.Masked().String()
	}
	if s.given("node-cidr-mask-size") || r.NodeMaskSize == 0 {
		r.NodeMaskSize = cmp.Or(s.Real.NodeMaskSize, defaultNodeMaskSize)
	}
	if s.given("control-plane-endpoint") {
		r.Endpoint = s.Real.Endpoint
	}
	return r
}

// AbandonedEndpoints returns where workers may connect, and where this start no longer serves them. port is where the
// server listens. A control plane endpoint does not make the member's own address irrelevant: it may lead there, and
// earlier workers have joined without it.
func (s *Settings) AbandonedEndpoints(port int) (abandoned []string) {
	last := s.Stored.Runtime.Real
	old := last.AddressOf(s.Stored.MemberID)
	now := s.Address(port)
	servedWorkers := old.IsValid() && (last.Endpoint != "" || last.Members[0].Address == old)
	if servedWorkers && old != now {
		abandoned = append(abandoned, old.String())
	}
	endpoint := last.WorkerEndpoint()
	if last.Endpoint != "" && endpoint != s.WorkerEndpoint(port) && endpoint != now.String() {
		abandoned = append(abandoned, endpoint)
	}
	return slices.Compact(abandoned)
}

// WorkerEndpoint returns the HOST:PORT that nodes are told to connect to from this start on, or "".
func (s *Settings) WorkerEndpoint(port int) string {
	self := MemberAddress{ID: s.Stored.MemberID, Address: s.Address(port)}
	return s.MergeInto(s.Stored.Runtime.Real).WithAddress(self).WorkerEndpoint()
}

// completeRealNodes applies what a cluster with real nodes has stored.
func (s *Settings) completeRealNodes(host Host) error {
	record := s.MergeInto(s.Stored.Runtime.Real)
	s.Nodes = 0
	s.ClusterCIDR = record.PodRange
	s.Real.NodeMaskSize = record.NodeMaskSize
	s.Real.Endpoint = record.Endpoint
	if err := s.checkPodRanges(); err != nil {
		return err
	}
	return s.chooseAddress(record.AddressOf(s.Stored.MemberID), host)
}

func (s *Settings) checkPodRanges() error {
	const smallest = 30
	r := s.Ranges()
	switch size := s.Real.NodeMaskSize; {
	case !r.Pods.Addr().Is4():
		return WrongFlag("--cluster-cidr=%s: must be an IPv4 range", s.ClusterCIDR)
	case r.Pods.Overlaps(r.Services):
		return WrongFlag("--cluster-cidr=%s must not overlap the cluster's Service range %s", r.Pods, r.Services)
	case size < r.Pods.Bits() || size > smallest:
		return WrongFlag("--node-cidr-mask-size=%d: must be from %d, the length of --cluster-cidr=%s, to %d",
			size, r.Pods.Bits(), r.Pods, smallest)
	}
	return nil
}

// chooseAddress sets the advertised address and listens there, unless flags say otherwise. Without any address, the
// server stays on loopback.
func (s *Settings) chooseAddress(last netip.AddrPort, host Host) error {
	usual := Defaults()
	bind, _ := netip.ParseAddr(s.BindAddress)
	bindGiven := s.given("bind-address") || s.BindAddress != usual.BindAddress
	addr := last.Addr()
	source := "the address that this cluster last used"
	switch {
	case s.Explicit.Advertise:
		addr, _ = netip.ParseAddr(s.AdvertiseAddress)
		source = "--advertise-address"
	case bindGiven && !bind.IsUnspecified():
		addr = bind
	case last.IsValid():
	case bindGiven:
		var err error
		if addr, err = host.DefaultAddress(); err != nil {
			return WrongFlag("--bind-address=%s: set --advertise-address to the address that nodes use (%v)", bind, err)
		}
	default:
		addr = bind
	}
	if addr.IsLoopback() {
		s.AdvertiseAddress = s.ClusterGateway // Endpoints cannot list loopback addresses
		s.Explicit.Advertise = false
		return nil
	}
	switch {
	case !addr.Is4() || !addr.IsGlobalUnicast():
		return WrongFlag("--advertise-address: real nodes need an IPv4 address of this machine, such as 192.0.2.1")
	case !bindGiven && !host.HasAddress(addr):
		return WrongFlag("%s, %s, is not an address of this machine; set --advertise-address, or add "+
			"--bind-address 0.0.0.0 if it is forwarded here", source, addr)
	case !bindGiven:
		s.BindAddress = addr.String()
	}
	s.AdvertiseAddress = addr.String()
	s.Explicit.Advertise = true
	if last.IsValid() && !s.given("secure-port") && s.SecurePort == usual.SecurePort {
		s.SecurePort = int(last.Port())
	}
	return nil
}
