package server

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"kuberow/internal/datadir"
	"kuberow/internal/dockerhost"
)

// engineInterval is how often a server that started without its Docker engine looks for it.
const engineInterval = time.Second

// copyError reports that the cluster's containers and volumes belong to another data directory.
type copyError struct{ error }

func isCopy(err error) bool { return errors.As(err, new(copyError)) }

// findEngine connects to the current Docker engine, provided that this directory may use it. It changes nothing.
func (p *podRuntime) findEngine(ctx context.Context, last runtimeRecord) (*dockerhost.Engine, error) {
	ctx, cancel := context.WithTimeout(ctx, engineTimeout)
	defer cancel()
	engine, err := dockerhost.Connect(ctx)
	if err != nil {
		return nil, err
	}
	if err = engine.Identify(ctx); err == nil && p.stored.clusterID != 0 {
		err = p.checkEngine(ctx, engine, last)
	}
	if err != nil {
		_ = engine.Close()
		return nil, err
	}
	return engine, nil
}

func (p *podRuntime) checkEngine(ctx context.Context, engine *dockerhost.Engine, last runtimeRecord) error {
	c, err := engine.Cluster(ctx, datadir.DockerName(p.stored.clusterID))
	if err != nil {
		return err
	}
	explicit := p.config.ContainerRuntime == runtimeDocker
	// An engine can have several addresses, so one that holds anything of the cluster counts as the same.
	if !c.Exists() && last.Cluster == c.ID && last.Machine == p.stored.machine() && last.Engine != engine.Identity {
		if !explicit {
			return fmt.Errorf("the engine at %s is not the one that ran this cluster at %s; switch back, or pass "+
				"--container-runtime=docker to restart the pods with empty volumes", engine.Host, last.Engine.Host)
		}
		p.log.Warn("moving the cluster to another Docker engine; its volumes stay behind", "from", last.Engine.Host)
	}
	dir, name := dockerhost.CanonicalDir(p.clusterDir()), QuotePath(p.clusterDir())
	if c.IsAt(dir) {
		return nil
	}
	ownership, recorded := datadir.OwnershipOf(ctx, dir, c)
	switch recorded = QuotePath(recorded); {
	case ownership == datadir.Copied:
		return copyError{fmt.Errorf("%s is a copy of %s, which owns the cluster's containers and volumes on Docker; "+
			"make an independent cluster with kuberow fork --data-dir %s NEW-DIR", name, recorded, name)}
	case p.mode == single && engine.HasServer(ctx, c):
		return copyError{fmt.Errorf("another server is running this cluster on Docker; stop it, or make an "+
			"independent cluster with kuberow fork --data-dir %s NEW-DIR", name)}
	case ownership == datadir.Displaced && !explicit:
		return copyError{fmt.Errorf("this cluster last ran in %s, and %s may be a copy; if it replaces the original, "+
			"start it once with --container-runtime=docker, and otherwise use kuberow fork", recorded, name)}
	}
	return nil
}

// awaitEngine returns once the cluster's engine is in use, or ctx is done. The kubelet retries on its own.
func (p *podRuntime) awaitEngine(ctx context.Context, last runtimeRecord) error {
	reason := fmt.Sprint(p.absent) // the ready line has reported it
	return wait.PollUntilContextCancel(ctx, engineInterval, true, func(ctx context.Context) (bool, error) {
		err := p.attach(ctx, last)
		if err != nil && ctx.Err() == nil && err.Error() != reason {
			reason = err.Error()
			p.log.Warn("waiting for Docker; the nodes are not ready", "error", err)
		}
		return err == nil, nil
	})
}

// attach lets the runtime use the engine. By now the address ranges are in certificates and objects, so they are fixed.
func (p *podRuntime) attach(ctx context.Context, last runtimeRecord) error {
	engine, err := p.findEngine(ctx, last)
	if err != nil {
		return err
	}
	defer func() { _ = engine.Close() }() // closes only idle connections
	ctx, cancel := context.WithTimeout(ctx, engineTimeout)
	defer cancel()
	want := p.config.ranges()
	have, exists, err := engine.Ranges(ctx, p.owner.ID)
	if have.Services = want.Services; err == nil && exists && have != want {
		err = fmt.Errorf("the cluster's network has the pod range %s, not %s; restart the server", have.Pods, want.Pods)
	}
	if err == nil {
		err = p.claim(ctx, engine)
	}
	if err == nil {
		p.engine.Store(engine)
	}
	return err
}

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
