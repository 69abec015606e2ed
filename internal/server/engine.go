package server

import (
	"context"
	"errors"
	"fmt"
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
