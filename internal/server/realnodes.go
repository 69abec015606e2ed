package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	utilnet "k8s.io/apimachinery/pkg/util/net"

	"kuberow/controllers"
	"kuberow/internal/dockerhost"
	"kuberow/internal/kubelets"
	"kuberow/sqlstore"
)

// With --container-runtime=none, the server is a control plane for stock kubelets. It runs no kubelet, runtime or
// gateway of its own. A cluster never has both kinds of node: kube-proxy would send requests to simulated pods.

// realRecord is the part of a runtimeRecord that lets a restart without flags find its nodes again.
type realRecord struct {
	PodRange     string          `json:"podRange"`
	NodeMaskSize int             `json:"nodeMaskSize"`
	Endpoint     string          `json:"endpoint,omitempty"` // --control-plane-endpoint
	Members      []memberAddress `json:"members,omitempty"`  // in the order in which they were first recorded
}

type memberAddress struct {
	ID      uint64         `json:"id"`
	Address netip.AddrPort `json:"address"`
}

// selectNodes decides between virtual and real nodes, and completes the settings for real ones.
func (s *shared) selectNodes(context.Context) error {
	c, last := &s.config, s.stored.runtime
	switch flag := c.ContainerRuntime; {
	case flag == runtimeNone && last.Name != "" && last.Name != runtimeNone:
		return wrongFlag("--container-runtime=none: the cluster in %s has virtual nodes; choose another --data-dir",
			c.DataDir)
	case last.Name == runtimeNone && flag != runtimeNone && flag != runtimeAuto:
		return wrongFlag("--container-runtime=%s: the cluster in %s has real nodes; for a simulated copy, use "+
			"kuberow fork", flag, c.DataDir)
	}
	if s.realNodes = c.ContainerRuntime == runtimeNone || last.Name == runtimeNone; !s.realNodes {
		if i := slices.IndexFunc(realOnlyFlags, c.given); i >= 0 && (c.Join == "" || s.stored.applied != 0) {
			return wrongFlag("--%s requires real nodes; see --container-runtime=none", realOnlyFlags[i])
		}
		return nil
	}
	if err := c.checkRealNodes(); err != nil {
		return err
	}
	c.Nodes = 0
	record := c.mergeInto(last.Real)
	c.ClusterCIDR, c.real.nodeMaskSize, c.real.endpoint = record.PodRange, record.NodeMaskSize, record.Endpoint
	return cmp.Or(c.checkPodRanges(), c.chooseAddress(record.addressOf(s.stored.memberID)))
}

// reselectNodes follows the snapshot that a new member receives, which may be the first sign of real nodes.
func (c *Cluster) reselectNodes(ctx context.Context) error {
	if c.member.welcome == nil {
		return nil
	}
	bound := c.config.BindAddress
	if err := c.selectNodes(ctx); err != nil || !c.realNodes {
		return err
	}
	if c.config.BindAddress != bound {
		if err := c.listeners.bindSecure(ctx); err != nil {
			return err
		}
	}
	return c.member.keys.load(ctx)
}

// mergeInto returns a record with the settings of the flags, and otherwise those of r.
func (c *Config) mergeInto(r realRecord) realRecord {
	if c.explicit.pods || r.PodRange == "" {
		r.PodRange = c.ranges().Pods.Masked().String()
	}
	if c.given("node-cidr-mask-size") || r.NodeMaskSize == 0 {
		r.NodeMaskSize = cmp.Or(c.real.nodeMaskSize, defaultNodeMaskSize)
	}
	if c.given("control-plane-endpoint") {
		r.Endpoint = c.real.endpoint
	}
	return r
}

// chooseAddress sets the advertised address and listens there, unless flags say otherwise. Without any address, the
// server stays on loopback.
func (c *Config) chooseAddress(last netip.AddrPort) error {
	usual := DefaultConfig()
	bind, _ := netip.ParseAddr(c.BindAddress)
	bindGiven := c.given("bind-address") || c.BindAddress != usual.BindAddress
	addr, source := last.Addr(), "the address that this cluster last used"
	switch {
	case c.explicit.advertise:
		addr, _ = netip.ParseAddr(c.AdvertiseAddress)
		source = "--advertise-address"
	case bindGiven && !bind.IsUnspecified():
		addr = bind
	case last.IsValid():
	case bindGiven:
		ip, err := utilnet.ResolveBindAddress(net.IPv4zero)
		if err != nil {
			return wrongFlag("--bind-address=%s: set --advertise-address to the address that nodes use (%v)", bind, err)
		}
		addr, _ = netip.AddrFromSlice(ip.To4())
	default:
		addr = bind
	}
	if addr.IsLoopback() {
		c.AdvertiseAddress, c.explicit.advertise = c.ClusterGateway, false // Endpoints cannot list loopback addresses
		return nil
	}
	switch {
	case !addr.Is4() || !addr.IsGlobalUnicast():
		return wrongFlag("--advertise-address: real nodes need an IPv4 address of this machine, such as 192.0.2.1")
	case !bindGiven && !isLocal(addr):
		return wrongFlag("%s, %s, is not an address of this machine; set --advertise-address, or add "+
			"--bind-address 0.0.0.0 if it is forwarded here", source, addr)
	case !bindGiven:
		c.BindAddress = addr.String()
	}
	c.AdvertiseAddress, c.explicit.advertise = addr.String(), true
	if last.IsValid() && !c.given("secure-port") && c.SecurePort == usual.SecurePort {
		c.SecurePort = int(last.Port())
	}
	return nil
}

// address returns where other machines reach this member, or an invalid value if they do not.
func (s *shared) address() netip.AddrPort {
	addr, _ := netip.ParseAddr(s.config.AdvertiseAddress)
	if !s.config.explicit.advertise || !addr.IsGlobalUnicast() {
		return netip.AddrPort{}
	}
	return netip.AddrPortFrom(addr, uint16(s.port))
}

func (r realRecord) addressOf(id uint64) netip.AddrPort {
	if i := slices.IndexFunc(r.Members, func(m memberAddress) bool { return m.ID == id }); i >= 0 {
		return r.Members[i].Address
	}
	return netip.AddrPort{}
}

// setAddress keeps the order of the members. An invalid address removes one.
func (r *realRecord) setAddress(m memberAddress) {
	switch i := slices.IndexFunc(r.Members, func(old memberAddress) bool { return old.ID == m.ID }); {
	case i >= 0 && m.Address.IsValid():
		r.Members[i] = m
	case i >= 0:
		r.Members = slices.Delete(r.Members, i, i+1)
	case m.Address.IsValid():
		r.Members = append(r.Members, m)
	}
}

// workerEndpoint returns the HOST:PORT that nodes connect to, or "". It does not follow the leader, because a
// kubelet keeps the one that it joined with.
func (r realRecord) workerEndpoint() string {
	if len(r.Members) == 0 {
		return ""
	}
	first := r.Members[0].Address
	host, port := splitEndpoint(cmp.Or(r.Endpoint, first.String()))
	return net.JoinHostPort(host, cmp.Or(port, strconv.Itoa(int(first.Port()))))
}

// recordRealNodes stores this member's settings, and the addresses of some others.
func (c *controllerManager) recordRealNodes(ctx context.Context, others ...memberAddress) (realRecord, error) {
	last, err := readRuntime(ctx, c.store.Reader(), true, c.stored.forked)
	if err != nil {
		return realRecord{}, err
	}
	if last.Name != "" && last.Name != runtimeNone {
		return realRecord{}, c.mixedNodes()
	}
	members, err := c.store.Members(ctx)
	if err != nil {
		return realRecord{}, err
	}
	record := c.config.mergeInto(last.Real)
	record.Members = slices.DeleteFunc(record.Members, func(old memberAddress) bool {
		return !slices.ContainsFunc(members, func(m sqlstore.Member) bool { return m.ID == old.ID })
	})
	record.setAddress(memberAddress{c.member.node.Status().Member, c.address()})
	for _, m := range others {
		record.setAddress(m)
	}
	c.saveRuntime(ctx, runtimeRecord{Name: runtimeNone, Real: record})
	return record, nil
}

// mixedNodes stops a founding member that was started for the other kind of node than the first leader.
func (s *shared) mixedNodes() error {
	err := errors.New("the members disagree about --container-runtime=none; restart this one without that flag")
	s.fail("shutting down", err)
	return err
}

// realControllers takes the place of virtualControllers.
func (c *controllerManager) realControllers(
	ctx context.Context, o controllers.Options,
) ([]controllers.Controller, error) {
	record, err := c.recordRealNodes(ctx)
	if err != nil {
		return nil, err
	}
	o.RealNodes, o.PodRanges.Bits = true, record.NodeMaskSize
	if o.PodRanges.Cluster, err = netip.ParsePrefix(record.PodRange); err != nil {
		return nil, fmt.Errorf("read the stored pod range: %w", err)
	}
	o.Join.Endpoint, o.Join.PodRange = record.workerEndpoint(), record.PodRange
	o.Join.ImageRepository = c.config.real.imageRepository
	o.Join.Version, _, _ = strings.Cut(Version, "+")
	return controllersFor(o), nil
}

// kubeletClient returns nil unless the nodes are real.
func (a *apiServer) kubeletClient() *kubelets.Client {
	if !a.realNodes {
		return nil
	}
	return &kubelets.Client{
		TLS: a.keys.kubeletTLS, AddressTypes: a.config.real.kubeletAddressTypes, Timeout: a.config.real.kubeletTimeout,
		Dial: (&net.Dialer{Timeout: a.config.real.kubeletTimeout}).DialContext, Routes: dockerhost.HostRoutes,
		Node: func(ctx context.Context, name string) (*corev1.Node, error) {
			obj, err := a.server.Reader().Get(ctx, controllers.Nodes, "", name)
			node, _ := obj.(*corev1.Node)
			return node, err
		},
	}
}

// describeRealNodes completes "pods are" in the ready line.
func (s *shared) describeRealNodes() string {
	if !s.address().IsValid() {
		return "left to the Nodes that you register; for machines to join, set --advertise-address"
	}
	return "run by the machines that join; see kuberow node add"
}

// AcceptsWorkers reports whether kubeadm join can work without further steps.
func AcceptsWorkers(c *Cluster) bool {
	return c.realNodes && c.address().IsValid() && c.config.AnonymousAuth && c.config.enables("kubeadm-config")
}
