package server

import (
	"context"
	"fmt"
	"time"

	"kuberow/docker"
	"kuberow/internal/datadir"
	"kuberow/internal/dockerhost"
)

// engineTimeout bounds a request to an engine that hangs; a missing socket fails at once. Docker Desktop may need
// several seconds to wake its virtual machine.
const engineTimeout = 10 * time.Second

// podRuntime selects Docker or the simulator.
type podRuntime struct {
	*shared
	onDocker    bool
	description string // for the ready line
	docker      *docker.Runtime
	keys        *credentials
	engine      *dockerhost.Engine
	owner       dockerhost.Owner
	leftovers   string // for the line at exit
}

func (p *podRuntime) choose(ctx context.Context) (err error) {
	switch {
	case p.mode == deterministic:
		p.description = "simulated, and the same for the same seed"
	case p.stored.importedFrom != "":
		p.description = "simulated, as this is a fork of an imported cluster"
	case p.stored.forked && p.config.ContainerRuntime == "auto": // there may be many forks of a large cluster
		p.description = "simulated, as this is a fork; --container-runtime=docker makes containers"
	default:
		connect := func() (string, error) { return p.findEngine(ctx) }
		p.onDocker, p.description, err = whatRunsPods(p.config.ContainerRuntime, connect)
	}
	if err != nil {
		return err
	}
	if p.onDocker && p.config.explicit.network() {
		if err := p.checkExplicitRanges(ctx, datadir.DockerName(p.stored.clusterID)); err != nil {
			return err
		}
	}
	return p.config.validateControllers(p.onDocker)
}

func (p *podRuntime) findEngine(ctx context.Context) (product string, err error) {
	ctx, cancel := context.WithTimeout(ctx, engineTimeout)
	defer cancel()
	if p.engine, err = dockerhost.Connect(ctx); err != nil {
		return "", err
	}
	p.onStop(p.engine.Close)
	return p.engine.Product, nil
}

// whatRunsPods applies --container-runtime.
func whatRunsPods(choice string, connect func() (string, error)) (onDocker bool, why string, err error) {
	if choice == "simulated" {
		return false, "simulated, as --container-runtime says", nil
	}
	product, err := connect()
	switch {
	case err == nil:
		return true, "containers of " + product, nil
	case choice == "docker":
		return false, "", fmt.Errorf("%w; start Docker, or use --container-runtime=simulated", err)
	}
	return false, fmt.Sprintf("simulated, since no Docker engine is reachable (%v)", err), nil
}

// connect is separate from choose because containers are labeled with the cluster ID, which needs the store.
func (p *podRuntime) connect(ctx context.Context) error {
	if !p.onDocker {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute) // choose has found the engine
	defer cancel()
	id, err := p.store.ClusterID(ctx)
	if err != nil {
		return err
	}
	p.owner = dockerhost.Owner{ID: datadir.DockerName(id), DataDir: dockerhost.CanonicalDir(p.clusterDir())}
	p.onStop(p.leave)
	if err := p.reserveRanges(ctx); err != nil {
		return err
	}
	p.spawn(p.checkDataDir)
	p.docker, err = docker.Connect(ctx, docker.Config{
		Cluster: p.owner.ID, DataDir: p.owner.DataDir, Subnet: p.config.ClusterSubnet, Gateway: p.config.ClusterGateway,
		PodCIDR: p.config.ClusterCIDR, ServiceCIDR: p.config.ServiceClusterIPRange, ClusterDNS: p.config.serviceIP(10),
		ClusterDomain: p.config.ClusterDomain, Clock: p.moving, Logger: p.log,
	})
	if err != nil {
		return err
	}
	p.onStop(func() error { p.docker.Close(); return nil })
	return nil
}
