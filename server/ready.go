package server

import (
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"kuberow/api/simulate"
	"kuberow/controllers"
	"kuberow/internal/model/nodeos"
	"kuberow/server/datadir"
	"kuberow/server/settings"
)

const (
	readyTimeout  = 15 * time.Second // for one object, which a webhook or a full disk may keep from coming
	readyInterval = 5 * time.Millisecond
)

// becomeReady waits for what a first pod needs, unless waiting would not bring it. It runs once, so whatever happens
// to a node later does not affect /readyz.
func (c *Cluster) becomeReady(ctx context.Context) {
	if c.plane != nil && (c.plane.Health(nodeos.APIServer) != nil || c.plane.Health(nodeos.ControllerManager) != nil) {
		_ = c.nodesSettled(ctx) // pods without a current mirror start again; if one stays down, requests say why
	}
	c.awaitNodes(ctx)
	if !c.await(ctx, c.expectsServiceAccount) {
		c.log.Warn("the namespace default has no ServiceAccount default yet, so it accepts no pods")
	}
	if ctx.Err() == nil {
		c.setReady()
	}
}

// setReady makes /readyz succeed before Run announces the cluster.
func (c *Cluster) setReady() {
	c.api.server.SetReady()
	close(c.ready)
}

// await returns once nothing is pending, or the cluster cannot write. It returns false after a timeout.
func (c *Cluster) await(ctx context.Context, pending func(context.Context) bool) bool {
	done := func(context.Context) (bool, error) {
		leaderless := c.config.Mode == settings.Replicated && c.Member().Leader == 0
		return leaderless || !pending(ctx), nil
	}
	return wait.PollUntilContextTimeout(ctx, readyInterval, readyTimeout, true, done) == nil || ctx.Err() != nil
}

// awaitNodes waits until the virtual nodes are schedulable. Real nodes join later.
func (c *Cluster) awaitNodes(ctx context.Context) {
	if c.config.Runtime == settings.None { // a member that joins next must find the kind of nodes in its snapshot
		c.await(ctx, func(ctx context.Context) bool { return !datadir.HasRealNodes(ctx, c.store.TableReader()) })
		return
	}
	for _, name := range c.api.pods.Starting {
		if !c.await(ctx, func(ctx context.Context) bool { return c.expectsNode(ctx, name) }) {
			c.log.Warn("a node is not ready yet; see kubectl describe nodes", "node", name)
			return
		}
	}
}

// expectsNode reports whether a node is not schedulable, and will become so without the user's help.
func (c *Cluster) expectsNode(ctx context.Context, name string) bool {
	if simulator := c.leader.Simulator.Load(); simulator != nil {
		if kubelet, modelled := simulator.NodeKubelet(name); modelled && !kubelet.Connected {
			return false
		}
	}
	obj, _ := c.api.server.Reader().Get(ctx, controllers.Nodes, "", name) // fails until it registers
	node, _ := obj.(*corev1.Node)
	switch {
	case node == nil:
		return c.runs(ctx, "node-fleet")
	case node.Annotations[simulate.NodeFailure] != "":
		return false
	case !isReady(node.Status.Conditions):
		k := c.leader.Kubelet.Load() // nil on a follower
		recovers := k == nil || k.Starting() || isReady(k.NodeConditions(node.CreationTimestamp))
		return recovers && c.runs(ctx, "node-fleet")
	}
	tainted := slices.ContainsFunc(node.Spec.Taints, func(t corev1.Taint) bool {
		return t.Key == corev1.TaintNodeNotReady || t.Key == corev1.TaintNodeUnreachable
	})
	return tainted && c.runs(ctx, "node-lifecycle-controller")
}

func isReady(conditions []corev1.NodeCondition) bool {
	return slices.ContainsFunc(conditions, func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeReady && c.Status == corev1.ConditionTrue
	})
}

// expectsServiceAccount reports whether a controller has yet to create the default ServiceAccount.
func (c *Cluster) expectsServiceAccount(ctx context.Context) bool {
	_, found, _ := c.store.Get(ctx, "/registry/serviceaccounts/default/default", 0) // after an error, ask again
	return !found && c.runs(ctx, "serviceaccount-controller")
}

// runs reports whether a controller is enabled, and neither stopped nor part of a system pod that is down.
func (c *Cluster) runs(ctx context.Context, name string) bool {
	if !c.config.Enables(name) || c.plane.Stops(name) {
		return false
	}
	switches, _ := datadir.SwitchesIn(ctx, c.store.TableReader()) // without them, the flag decides
	running, listed := switches[name]
	leaderLacksIt := len(switches) > 0 && !c.member.node.Leader() && c.config.Mode == settings.Replicated
	return running || !listed && !leaderLacksIt
}
