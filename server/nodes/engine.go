package nodes

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"kuberow/docker/dockerhost"
	"kuberow/internal/base/screen"
	"kuberow/server/datadir"
	"kuberow/server/settings"
)

// engineInterval is how often a server that started without its Docker engine looks for it.
const engineInterval = time.Second

// copyError reports that the cluster's containers and volumes belong to another data directory.
type copyError struct{ error }

func isCopy(err error) bool { return errors.As(err, new(copyError)) }

// findEngine connects to the current Docker engine, provided that this directory may use it. It changes nothing.
func (d *dockerNodes) findEngine(ctx context.Context, last settings.RuntimeRecord) (*dockerhost.Engine, error) {
	ctx, cancel := context.WithTimeout(ctx, engineTimeout)
	defer cancel()
	engine, err := dockerhost.Connect(ctx)
	if err != nil {
		return nil, err
	}
	if err = engine.Identify(ctx); err == nil && d.config.Stored.ClusterID != 0 {
		err = d.checkEngine(ctx, engine, last)
	}
	if err != nil {
		_ = engine.Close()
		return nil, err
	}
	return engine, nil
}

func (d *dockerNodes) checkEngine(ctx context.Context, engine *dockerhost.Engine, last settings.RuntimeRecord) error {
	c, err := engine.Cluster(ctx, datadir.DockerName(d.config.Stored.ClusterID))
	if err != nil {
		return err
	}
	explicit := d.config.ContainerRuntime == settings.Docker
	// An engine can have several addresses, so one that holds anything of the cluster counts as the same.
	if !c.Exists() && last.Cluster == c.ID && last.Machine == d.config.Stored.Machine() && last.Engine != engine.Identity {
		if !explicit {
			return fmt.Errorf("the engine at %s is not the one that ran this cluster at %s; switch back, or pass "+
				"--container-runtime=docker to restart the pods with empty volumes", engine.Host, last.Engine.Host)
		}
		d.log.Warn("moving the cluster to another Docker engine; its volumes stay behind, and so do its containers "+
			"until you run kuberow down on the old engine", "from", last.Engine.Host)
	}
	dir := dockerhost.CanonicalDir(clusterDir(d.config))
	name := screen.QuotePath(clusterDir(d.config))
	if c.IsAt(dir) {
		return nil
	}
	ownership, recorded := datadir.OwnershipOf(ctx, dir, c)
	recorded = screen.QuotePath(recorded)
	switch {
	case ownership == datadir.Copied:
		return copyError{fmt.Errorf("%s is a copy of %s, which owns the cluster's containers and volumes on Docker; "+
			"make an independent cluster with kuberow fork --data-dir %s NEW-DIR", name, recorded, name)}
	case d.config.Mode == settings.Single && engine.HasServer(ctx, c):
		return copyError{fmt.Errorf("another server is running this cluster on Docker; stop it, or make an "+
			"independent cluster with kuberow fork --data-dir %s NEW-DIR", name)}
	case ownership == datadir.Displaced && !explicit:
		return copyError{fmt.Errorf("this cluster last ran in %s, and %s may be a copy; if it replaces the original, "+
			"start it once with --container-runtime=docker, and otherwise use kuberow fork", recorded, name)}
	}
	return nil
}

// awaitEngine returns once the cluster's engine is in use, or ctx is done. The kubelet retries on its own.
func (d *dockerNodes) awaitEngine(ctx context.Context, last settings.RuntimeRecord) error {
	reason := fmt.Sprint(d.absent) // the ready line has reported it
	return wait.PollUntilContextCancel(ctx, engineInterval, true, func(ctx context.Context) (bool, error) {
		err := d.attach(ctx, last)
		if err != nil && ctx.Err() == nil && err.Error() != reason {
			reason = err.Error()
			d.log.Warn("waiting for Docker; the nodes are not ready", "error", err)
		}
		return err == nil, nil
	})
}

// attach lets the runtime use the engine. By now the address ranges are in certificates and objects, so they are fixed.
func (d *dockerNodes) attach(ctx context.Context, last settings.RuntimeRecord) error {
	engine, err := d.findEngine(ctx, last)
	if err != nil {
		return err
	}
	defer func() { _ = engine.Close() }() // closes only idle connections
	ctx, cancel := context.WithTimeout(ctx, engineTimeout)
	defer cancel()
	want := d.config.Ranges()
	have, exists, err := engine.Ranges(ctx, d.owner.ID)
	have.Services = want.Services
	if err == nil && exists && have != want {
		err = fmt.Errorf("the cluster's network has the pod range %s, not %s; restart the server", have.Pods, want.Pods)
	}
	if err == nil {
		err = d.claim(ctx, engine)
	}
	if err == nil {
		d.engine.Store(engine)
	}
	return err
}
