package server

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"

	"kuberow/internal/datadir"
	"kuberow/internal/dockerhost"
)

// A cluster on Docker picks its own address ranges unless flags set them. The Service range is stored in the default
// ServiceCIDR and never changes. The pod range lasts as long as the Docker network, and so as long as the pods.

// explicitRanges records which settings the user chose.
type explicitRanges struct{ subnet, pods, gateway, services, advertise bool }

// network reports whether flags determine the Docker network.
func (e explicitRanges) network() bool { return e.subnet || e.pods || e.gateway }

// completeRanges notes the explicit settings, and replaces the defaults that do not fit them. It leaves invalid
// values for validateNetwork to report.
func (c *Config) completeRanges() {
	usual := DefaultConfig()
	c.explicit = explicitRanges{
		subnet:    c.given("cluster-subnet") || c.ClusterSubnet != usual.ClusterSubnet,
		pods:      c.given("cluster-cidr") || c.ClusterCIDR != usual.ClusterCIDR,
		gateway:   c.given("cluster-gateway") || c.ClusterGateway != usual.ClusterGateway,
		services:  c.given("service-cluster-ip-range") || c.ServiceClusterIPRange != usual.ServiceClusterIPRange,
		advertise: c.AdvertiseAddress != "",
	}
	const smallest = 27 // each half must hold the cluster's own addresses
	if r := c.ranges(); r.Subnet.Addr().Is4() && r.Subnet.Bits() <= smallest && c.mayUseDocker() {
		c.splitSubnet(r)
	}
	r := c.ranges()
	if r.Pods.Addr().Is4() && !c.explicit.subnet && !r.Subnet.Overlaps(r.Pods) {
		c.ClusterSubnet = r.Pods.String()
	}
	if r.Pods.Addr().Is4() && !c.explicit.gateway && !r.Pods.Contains(r.Gateway) {
		c.ClusterGateway = r.Pods.Addr().Next().String()
	}
	c.AdvertiseAddress = cmp.Or(c.AdvertiseAddress, c.ClusterGateway)
}

// advertiseBindAddress replaces the default address, which only pods on Docker can reach.
func (c *Config) advertiseBindAddress() {
	if bind, _ := netip.ParseAddr(c.BindAddress); !c.explicit.advertise && bind.Is4() && bind.IsGlobalUnicast() {
		c.AdvertiseAddress, c.explicit.advertise = bind.String(), true
	}
}

// splitSubnet gives half of the subnet to each default range that does not fit in it.
func (c *Config) splitSubnet(r dockerhost.Ranges) {
	services, pods := dockerhost.Halves(r.Subnet)
	if c.explicit.services && pods.Overlaps(r.Services) || c.explicit.pods && services.Overlaps(r.Pods) {
		services, pods = pods, services
	}
	fits := func(p netip.Prefix) bool { return r.Subnet.Overlaps(p) && r.Subnet.Bits() < p.Bits() }
	if !c.explicit.pods && !fits(r.Pods) {
		c.ClusterCIDR = pods.String()
	}
	if !c.explicit.services && !fits(r.Services) {
		c.ServiceClusterIPRange = services.String()
	}
}

// ranges parses the settings. Invalid ones are zero.
func (c *Config) ranges() dockerhost.Ranges {
	return dockerhost.ParseRanges(c.ClusterSubnet, c.ClusterCIDR, c.ClusterGateway, c.ServiceClusterIPRange)
}

func (c *Config) setRanges(r dockerhost.Ranges) {
	c.ClusterSubnet, c.ClusterCIDR, c.ClusterGateway = r.Subnet.String(), r.Pods.String(), r.Gateway.String()
	if r.Services.IsValid() {
		c.ServiceClusterIPRange = r.Services.String()
	}
	if !c.explicit.advertise {
		c.AdvertiseAddress = c.ClusterGateway
	}
}

// reserveRanges adopts the ranges of the cluster's network, and creates the network if necessary.
func (p *podRuntime) reserveRanges(ctx context.Context, engine *dockerhost.Engine) error {
	if p.config.explicit.network() {
		return nil // the kubelet creates the network, and nodes are not ready until it can
	}
	var services netip.Prefix
	// Members may use different engines, so they could not agree on a picked range.
	if p.config.explicit.services || p.stored.serviceRange != "" || p.mode == replicated {
		services = p.config.ranges().Services
	}
	r, err := engine.Reserve(ctx, p.owner, services, p.hostRoutes())
	if err != nil {
		return fmt.Errorf("%w; to run without Docker, use --container-runtime=simulated", err)
	}
	p.config.setRanges(r)
	return p.keys.load(ctx) // again, because the serving certificate names addresses in these ranges
}

// recallRanges takes the place of reserveRanges while the engine is down.
func (p *podRuntime) recallRanges(ctx context.Context) error {
	if p.config.explicit.network() {
		return nil
	}
	r, usual := p.stored.runtime.Ranges, p.config.ranges()
	if !r.Subnet.IsValid() { // earlier releases stored only the gateway, as the nodes' address
		status, err := lastNodeStatus(ctx, p.store.Reader())
		if err != nil || len(status.Addresses) == 0 {
			return err
		}
		gateway, _ := netip.ParseAddr(status.Addresses[0].Address)
		if !gateway.Is4() || gateway == usual.Gateway {
			return nil
		}
		r = dockerhost.Guess(usual.Services, gateway)
	}
	p.config.setRanges(r)
	return p.keys.load(ctx)
}

func (p *podRuntime) hostRoutes() []netip.Prefix {
	routes, err := dockerhost.HostRoutes()
	if err != nil {
		p.log.Warn("cannot read the host's routes; the pod network may overlap one", "error", err)
	}
	return routes
}

// checkExplicitRanges compares the flags with the stored Service range and with the cluster's network.
func (p *podRuntime) checkExplicitRanges(ctx context.Context, engine *dockerhost.Engine) error {
	want := p.config.ranges()
	if want.Pods.Overlaps(want.Services) {
		return wrongFlag("--cluster-cidr=%s must not overlap the cluster's Service range %s", want.Pods, want.Services)
	}
	have, exists, err := engine.Ranges(ctx, datadir.DockerName(p.stored.clusterID))
	have.Services = want.Services
	switch {
	case err != nil:
		return err
	case exists && have != want:
		return wrongFlag("the cluster's network has --cluster-subnet=%s --cluster-cidr=%s --cluster-gateway=%s; "+
			"omit these flags, or remove the network first with %s",
			have.Subnet, have.Pods, have.Gateway, p.downCommand())
	case !exists && slices.ContainsFunc(p.hostRoutes(), want.Subnet.Overlaps):
		p.log.Warn("the pod network overlaps a route of this host", "subnet", want.Subnet)
	}
	return nil
}
