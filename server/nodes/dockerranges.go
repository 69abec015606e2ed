package nodes

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"

	"github.com/jmoiron/sqlx"
	corev1 "k8s.io/api/core/v1"

	"kuberow/docker/dockerhost"
	"kuberow/server/datadir"
	"kuberow/server/settings"
	"kuberow/sqlstore"
)

// reserveRanges adopts the ranges of the cluster's network, and creates the network if necessary.
func (d *dockerNodes) reserveRanges(ctx context.Context, engine *dockerhost.Engine) error {
	if d.config.Explicit.Network() {
		return nil // the kubelet creates the network, and nodes are not ready until it can
	}
	var services netip.Prefix
	// Members may use different engines, so they could not agree on a picked range.
	if d.config.Explicit.Services || d.config.Stored.ServiceRange != "" || d.config.Mode == settings.Replicated {
		services = d.config.Ranges().Services
	}
	r, err := engine.Reserve(ctx, d.owner, services, d.hostRoutes())
	if err != nil {
		return fmt.Errorf("%w; to run without Docker, use --container-runtime=simulated", err)
	}
	d.config = d.config.WithRanges(r)
	return nil
}

// recallRanges takes the place of reserveRanges while the engine is down.
func (d *dockerNodes) recallRanges(ctx context.Context, store *sqlstore.Store) error {
	if d.config.Explicit.Network() {
		return nil
	}
	r := d.config.Stored.Runtime.Ranges
	if !r.Subnet.IsValid() { // earlier releases stored only the gateway, as the nodes' address
		status, err := lastNodeStatus(ctx, store.Reader())
		if err != nil || len(status.Addresses) == 0 {
			return err
		}
		usual := d.config.Ranges()
		gateway, _ := netip.ParseAddr(status.Addresses[0].Address)
		if !gateway.Is4() || gateway == usual.Gateway {
			return nil
		}
		r = dockerhost.Guess(usual.Services, gateway)
	}
	d.config = d.config.WithRanges(r)
	return nil
}

func (d *dockerNodes) hostRoutes() []netip.Prefix {
	routes, err := dockerhost.HostRoutes()
	if err != nil {
		d.log.Warn("cannot read the host's routes; the pod network may overlap one", "error", err)
	}
	return routes
}

// checkExplicitRanges compares the flags with the stored Service range and with the cluster's network.
func (d *dockerNodes) checkExplicitRanges(ctx context.Context, engine *dockerhost.Engine) error {
	if !d.config.Explicit.Network() {
		return nil
	}
	want := d.config.Ranges()
	if want.Pods.Overlaps(want.Services) {
		return settings.WrongFlag("--cluster-cidr=%s must not overlap the cluster's Service range %s",
			want.Pods, want.Services)
	}
	have, exists, err := engine.Ranges(ctx, datadir.DockerName(d.config.Stored.ClusterID))
	have.Services = want.Services
	switch {
	case err != nil:
		return err
	case exists && have != want:
		return settings.WrongFlag(
			"the cluster's network has --cluster-subnet=%s --cluster-cidr=%s --cluster-gateway=%s; "+
				"omit these flags, or remove the network first with %s",
			have.Subnet, have.Pods, have.Gateway, downCommand(d.config))
	case !exists && slices.ContainsFunc(d.hostRoutes(), want.Subnet.Overlaps):
		d.log.Warn("the pod network overlaps a route of this host", "subnet", want.Subnet)
	}
	return nil
}

// lastNodeStatus returns what a node last reported while it ran on Docker, or a zero value.
func lastNodeStatus(ctx context.Context, db *sqlx.DB) (status corev1.NodeStatus, err error) {
	const query = `SELECT coalesce(max(json_extract(value, '$.status')), '{}') FROM live JOIN kv USING (id)
		WHERE live.key = '/registry/minions/node-1' AND json_valid(value)
			AND json_extract(value, '$.status.nodeInfo.containerRuntimeVersion') GLOB 'docker:*'`
	var text []byte
	if err = db.GetContext(ctx, &text, query); err == nil {
		err = json.Unmarshal(text, &status)
	}
	if err != nil {
		return status, fmt.Errorf("read the status of node-1: %w", err)
	}
	return status, nil
}
