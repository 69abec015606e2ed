package server

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"kuberow/internal/datadir"
	"kuberow/internal/dockerhost"
)

// Containers outlive the server, so that a restart does not disturb pods. This file makes sure that the user knows.

// clusterDir is the directory that stands for the whole cluster: for kuberow cluster up, the members' parent.
func (p *podRuntime) clusterDir() string {
	dir := filepath.Clean(p.config.DataDir)
	if p.mode == replicated {
		if members, err := datadir.MemberDirs(filepath.Dir(dir)); err == nil && slices.Contains(members, dir) {
			return filepath.Dir(dir)
		}
	}
	return dir
}

func (p *podRuntime) downCommand() string {
	if dir := p.clusterDir(); dir != DefaultConfig().DataDir {
		return "kuberow down --data-dir " + QuotePath(dir)
	}
	return "kuberow down"
}

// claim records the data directory on the engine, and warns about earlier clusters that used it. They are not
// removed, because their directory may only have been moved.
func (p *podRuntime) claim(ctx context.Context, engine *dockerhost.Engine) error {
	all, err := engine.Clusters(ctx)
	if err != nil {
		return err
	}
	own := &dockerhost.Cluster{Owner: p.owner}
	for _, c := range all {
		if c.ID == p.owner.ID {
			own = c
		} else if c.IsAt(p.owner.DataDir) && c.Active() {
			pods, _ := c.Running()
			p.log.Warn("an earlier cluster in this data directory is still on Docker; remove it with "+
				"kuberow down --cluster "+c.ID, "runningPods", pods)
		}
	}
	return datadir.Claim(ctx, engine, own, p.owner.DataDir)
}

// leave runs after the kubelet has stopped. An ephemeral cluster cannot be restarted, so it leaves nothing behind.
func (p *podRuntime) leave() error {
	engine := p.engine.Load()
	if engine == nil {
		return nil
	}
	if p.config.Ephemeral {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		return engine.Remove(ctx, p.owner, true)
	}
	ctx, cancel := context.WithTimeout(context.Background(), engineTimeout)
	defer cancel()
	left := "containers may still be running"
	if c, err := engine.Cluster(ctx, p.owner.ID); err == nil {
		left = describeRunning(c)
	}
	p.leftovers = fmt.Sprintf("kuberow: stopped; %s on %s. To remove the cluster's containers and network, run %s",
		left, engine.Product, p.downCommand())
	return nil
}

func describeRunning(c *dockerhost.Cluster) string {
	switch pods, containers := c.Running(); {
	case pods > 1:
		return fmt.Sprintf("%d pods are still running", pods)
	case pods == 1:
		return "1 pod is still running"
	case containers > 0:
		return "the network agent is still running"
	}
	return "nothing is running"
}

// Leftovers returns a line about what a stopped cluster has left on Docker, or "" if it has left nothing.
func Leftovers(c *Cluster) string { return c.manager.pods.leftovers }
