package nodes

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"kuberow/docker/dockerhost"
	"kuberow/internal/base/screen"
	"kuberow/server/datadir"
	"kuberow/server/settings"
)

// Containers outlive the server, so that a restart does not disturb pods. This file makes sure that the user knows.

// clusterDir is the directory that stands for the whole cluster: for kuberow cluster up, the members' parent.
func clusterDir(config *settings.Settings) string {
	dir := filepath.Clean(config.DataDir)
	if config.Mode == settings.Replicated {
		if members, err := datadir.MemberDirs(filepath.Dir(dir)); err == nil && slices.Contains(members, dir) {
			return filepath.Dir(dir)
		}
	}
	return dir
}

func downCommand(config *settings.Settings) string { return "kuberow down" + dataDirFlag(config) }

func dataDirFlag(config *settings.Settings) string {
	if dir := clusterDir(config); dir != datadir.Default() {
		return " --data-dir " + screen.QuotePath(dir)
	}
	return ""
}

// claim records the data directory on the engine, and warns about earlier clusters that used it. They are not
// removed, because their directory may only have been moved.
func (d *dockerNodes) claim(ctx context.Context, engine *dockerhost.Engine) error {
	all, err := engine.Clusters(ctx)
	if err != nil {
		return err
	}
	own := &dockerhost.Cluster{Owner: d.owner}
	for _, c := range all {
		if c.ID == d.owner.ID {
			own = c
		} else if c.IsAt(d.owner.DataDir) && c.Active() {
			pods, _ := c.Running()
			d.log.Warn("an earlier cluster in this data directory is still on Docker; remove it with "+
				"kuberow down --cluster "+c.ID, "runningPods", pods)
		}
	}
	return datadir.Claim(ctx, engine, own, d.owner.DataDir)
}

// leave runs after the kubelet has stopped. An ephemeral cluster cannot be restarted, so it leaves nothing behind.
func (d *dockerNodes) leave() (leftovers string, err error) {
	engine := d.engine.Load()
	if engine == nil {
		return "", nil
	}
	if d.config.Ephemeral {
		ctx, cancel := context.WithTimeout(context.Background(), dockerhost.MaxGrace+time.Minute)
		defer cancel()
		return "", engine.Remove(ctx, d.owner, true, dockerhost.LogStops(d.log))
	}
	ctx, cancel := context.WithTimeout(context.Background(), engineTimeout)
	defer cancel()
	left := "containers may still be running"
	if c, err := engine.Cluster(ctx, d.owner.ID); err == nil {
		left = describeRunning(c)
	}
	return fmt.Sprintf("kuberow: stopped; %s on %s.\n"+
		"To stop the cluster's containers and keep their logs and files, run kuberow stop%s\n"+
		"To remove its containers and network, run %s",
		left, engine.Product, dataDirFlag(d.config), downCommand(d.config)), nil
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
