package dockerhost

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/docker/docker/api/types/network"
)

// retryInterval is the pause before looking again at something that another client is changing.
const retryInterval = 200 * time.Millisecond

func pause(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(retryInterval):
		return nil
	}
}

// Reserve returns the ranges of the cluster's network. If there is none, it creates one that overlaps neither routes
// nor another network, keeping services if that is valid. Creating the network is the reservation: the engine rejects
// overlapping subnets, so clusters that start together cannot get the same one.
func (e *Engine) Reserve(ctx context.Context, o Owner, services netip.Prefix, routes []netip.Prefix) (Ranges, error) {
	avoid := slices.Clone(routes)
	for {
		all, err := e.networks(ctx, "")
		if err != nil {
			return Ranges{}, err
		}
		if r, ok := rangesOf(all, o.ID); ok {
			r.Services = cmp.Or(services, r.Services)
			return r, nil
		}
		r, err := pick(services, append(subnets(all...), avoid...))
		if err != nil {
			return Ranges{}, err
		}
		if err = e.createNetwork(ctx, o, r); isOverlap(err) {
			avoid = append(avoid, r.Subnet)
			err = pause(ctx) // the winner may be another member of this cluster
		}
		if err != nil {
			return Ranges{}, fmt.Errorf("create the network %s: %w", o.Name(), err)
		}
	}
}

// Ranges returns the ranges of the cluster's network, if it has one.
func (e *Engine) Ranges(ctx context.Context, id string) (Ranges, bool, error) {
	own, err := e.networks(ctx, id)
	r, ok := rangesOf(own, id)
	return r, ok, err
}

// EnsureNetwork creates the cluster's network with exactly these ranges, unless it has one.
func (e *Engine) EnsureNetwork(ctx context.Context, o Owner, r Ranges) error {
	if _, ok, err := e.Ranges(ctx, o.ID); ok || err != nil {
		return err
	}
	err := e.createNetwork(ctx, o, r)
	if isOverlap(err) {
		err = e.explainOverlap(ctx, r.Subnet, err)
	}
	if err != nil {
		return fmt.Errorf("create the network %s with subnet %s: %w", o.Name(), r.Subnet, err)
	}
	return nil
}

func (e *Engine) explainOverlap(ctx context.Context, subnet netip.Prefix, cause error) error {
	all, _ := e.networks(ctx, "") // without the list, cause is the best explanation
	var names []string
	for _, n := range all {
		switch id := n.Labels[LabelCluster]; {
		case !slices.ContainsFunc(subnets(n), subnet.Overlaps):
		case id == "":
			names = append(names, n.Name)
		default:
			names = append(names, fmt.Sprintf("%s (kuberow down --cluster %s removes it)", n.Name, id))
		}
	}
	if len(names) > 0 {
		cause = fmt.Errorf("it overlaps the network %s", strings.Join(names, " and "))
	}
	return fmt.Errorf("%w; to get a free range, restart without --cluster-subnet, --cluster-cidr and "+
		"--cluster-gateway", cause)
}

// createNetwork succeeds if the cluster has a network afterwards, even one that another member created.
func (e *Engine) createNetwork(ctx context.Context, o Owner, r Ranges) error {
	created, failure := e.NetworkCreate(ctx, o.Name(), network.CreateOptions{
		// Since Docker 27, default-network-opts can enable IPv6. Services and policies know only IPv4 addresses.
		EnableIPv6: new(false),
		Driver:     "bridge",
		IPAM:       &network.IPAM{Driver: "default", Config: []network.IPAMConfig{r.ipam()}},
		Labels: map[string]string{
			LabelCluster: o.ID, labelDataDir: o.DataDir, labelPods: r.Pods.String(), labelServices: r.Services.String(),
		},
	})
	own, err := e.networks(ctx, o.ID)
	if len(own) == 0 {
		return cmp.Or(failure, err)
	}
	if failure == nil && own[0].ID != created.ID { // Docker before 25 allows duplicate names; the oldest wins
		return e.NetworkRemove(ctx, created.ID)
	}
	return nil
}

func (r Ranges) ipam() network.IPAMConfig {
	config := network.IPAMConfig{Subnet: r.Subnet.String(), IPRange: r.Pods.String(), Gateway: r.Gateway.String()}
	if r.Pods.Addr() != r.Subnet.Addr() { // otherwise a pod would get this address, which looks like a range
		config.AuxAddress = map[string]string{"range": r.Pods.Addr().String()}
	}
	return config
}

// isOverlap recognizes Docker's and Podman's messages; their status codes vary.
func isOverlap(err error) bool {
	return err != nil && (strings.Contains(err.Error(), "overlap") ||
		strings.Contains(err.Error(), "already used on the host"))
}

// networks lists a cluster's networks, or all of the engine's if id is empty, oldest first.
func (e *Engine) networks(ctx context.Context, id string) ([]network.Summary, error) {
	var options network.ListOptions
	if id != "" {
		options.Filters = OwnedBy(id)
	}
	all, err := e.NetworkList(ctx, options)
	if err != nil {
		return nil, fmt.Errorf("list Docker networks: %w", err)
	}
	slices.SortFunc(all, func(a, b network.Summary) int { return a.Created.Compare(b.Created) })
	return all, nil
}

func subnets(networks ...network.Summary) (all []netip.Prefix) {
	for _, n := range networks {
		for _, config := range n.IPAM.Config {
			if subnet, err := netip.ParsePrefix(config.Subnet); err == nil {
				all = append(all, subnet)
			}
		}
	}
	return all
}

// rangesOf reads the ranges of a cluster's network. Networks of earlier releases do not record Services.
func rangesOf(networks []network.Summary, id string) (r Ranges, found bool) {
	i := slices.IndexFunc(networks, func(n network.Summary) bool { return n.Labels[LabelCluster] == id })
	if i < 0 {
		return r, false
	}
	n := networks[i]
	for _, config := range n.IPAM.Config {
		if subnet, err := netip.ParsePrefix(config.Subnet); err == nil && subnet.Addr().Is4() {
			pods := cmp.Or(n.Labels[labelPods], config.IPRange, config.Subnet)
			r = ParseRanges(config.Subnet, pods, config.Gateway, n.Labels[labelServices])
		}
	}
	return r, true
}
