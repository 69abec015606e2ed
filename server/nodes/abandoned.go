package nodes

import (
	"context"
	"fmt"

	"kuberow/docker/dockerhost"
	"kuberow/server/datadir"
	"kuberow/server/settings"
)

// A cluster that moves from Docker to the simulator leaves its containers running. They are only reported, because
// they hold emptyDir volumes and logs, and because this directory may be a copy of the one that owns them.

// recordSimulated stores that pods are simulated. The record keeps the former engine while containers may be there.
func (t *Term) recordSimulated(ctx context.Context, last settings.RuntimeRecord) error {
	done := settings.RuntimeRecord{Name: settings.Simulated, Isolation: last.DockerIsolation()}
	switching := last.Name == settings.Docker
	if !switching && last.Cluster == "" {
		t.saveRuntime(ctx, done)
		return nil
	}
	id, err := t.Store.ClusterID(ctx)
	if err != nil {
		return err
	}
	left := settings.RuntimeRecord{
		Name: settings.Simulated, Cluster: datadir.DockerName(id), Machine: last.Machine, Engine: last.Engine,
		Isolation: done.Isolation,
	}
	if restored := last.Cluster != "" && last.Cluster != left.Cluster; restored {
		t.saveRuntime(ctx, done)
		return nil
	}
	t.saveRuntime(ctx, left)
	t.Go(func() { // an engine that hangs must not delay the simulator
		advice := "; to remove them, stop the server and run " + downCommand(t.Config)
		switch c, err := findAbandoned(ctx, left, clusterDir(t.Config)); {
		case ctx.Err() != nil:
		case err != nil && switching:
			t.Log.Warn("pods are simulated, but their containers may still be running on Docker"+advice, "error", err)
		case err != nil: // reported at the switch; Docker may have been uninstalled since
		case c != nil:
			pods, _ := c.Running()
			t.Log.Warn("pods are simulated, but the cluster's containers and network are still on Docker"+advice,
				"runningPods", pods)
		default:
			t.saveRuntime(ctx, done)
		}
	})
	return nil
}

// findAbandoned returns what the cluster in dir has left on its engine, or nil if that is at most persistent data. It
// changes nothing.
func findAbandoned(ctx context.Context, left settings.RuntimeRecord, dir string) (*dockerhost.Cluster, error) {
	ctx, cancel := context.WithTimeout(ctx, engineTimeout)
	defer cancel()
	engine, err := dockerhost.Connect(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { _ = engine.Close() }()
	if err := engine.Identify(ctx); err != nil {
		return nil, err
	}
	c, err := engine.Cluster(ctx, left.Cluster)
	if err != nil {
		return nil, err
	}
	if !c.Exists() && left.Engine.Host != "" && left.Engine != engine.Identity {
		return nil, fmt.Errorf("the engine at %s is not the one that ran them at %s", engine.Host, left.Engine.Host)
	}
	ownership, _ := datadir.OwnershipOf(ctx, dockerhost.CanonicalDir(dir), c)
	if ownership == datadir.Copied || !c.Active() {
		return nil, nil
	}
	return c, nil
}
