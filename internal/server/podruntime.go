package server

import (
	"context"
	"fmt"
	"sync/atomic"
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
	engine      atomic.Pointer[dockerhost.Engine] // nil until the cluster's engine is found
	absent      error                             // why it was not found at the start
	owner       dockerhost.Owner
	leftovers   string // for the line at exit
}

// choose applies --container-runtime, and otherwise keeps the cluster's runtime.
func (p *podRuntime) choose(ctx context.Context) error {
	p.onDocker, p.absent = false, nil
	switch flag, last := p.config.ContainerRuntime, p.stored.runtime.Name; {
	case p.realNodes:
		p.description = p.describeRealNodes()
		return p.config.validateControllers(runtimeNone)
	case p.mode == deterministic:
		p.description = "simulated, and the same for the same seed"
	case p.stored.importedFrom != "":
		p.description = "simulated, as this is a fork of " + p.describeSource()
	case p.systemPods.Load():
		p.description = "simulated, with system pods"
	case flag == runtimeSimulated:
		p.description = "simulated, as --container-runtime says"
	case flag == runtimeAuto && p.stored.forked && last != runtimeDocker: // there may be many forks of a large cluster
		p.description = "simulated, as this is a fork; --container-runtime=docker makes containers"
	case flag == runtimeAuto && last == runtimeSimulated:
		p.description = "simulated, as before; --container-runtime=docker makes containers"
	default:
		if err := p.chooseDocker(ctx); err != nil {
			return err
		}
	}
	if p.onDocker {
		return p.config.validateControllers(runtimeDocker)
	}
	if p.mode != deterministic { // whose rows must not depend on the host
		p.config.advertiseBindAddress()
	}
	return p.config.validateControllers(runtimeSimulated)
}

// chooseDocker falls back to the simulator only for a cluster that has never had a runtime.
func (p *podRuntime) chooseDocker(ctx context.Context) error {
	engine, err := p.findEngine(ctx, p.stored.runtime)
	switch {
	case err == nil:
		p.onStop(engine.Close)
		p.engine.Store(engine)
		p.onDocker, p.description = true, "containers of "+engine.Product
		if p.config.explicit.network() {
			return p.checkExplicitRanges(ctx, engine)
		}
	case isCopy(err):
		return err
	case p.stored.runtime.Name == runtimeDocker:
		p.onDocker, p.absent = true, err
		p.description = fmt.Sprintf("waiting for Docker, and the nodes are NotReady (%v)", err)
	case p.config.ContainerRuntime == runtimeDocker:
		return fmt.Errorf("%w; start Docker, or use --container-runtime=simulated", err)
	default:
		p.description = fmt.Sprintf("simulated, since no Docker engine is reachable (%v)", err)
	}
	return nil
}

// connect is separate from choose because containers are labeled with the cluster ID, which needs the store.
func (p *podRuntime) connect(ctx context.Context) error {
	if p.config.Join != "" { // a new member has only now received the cluster's record
		p.engine.Store(nil)
		if err := p.choose(ctx); err != nil {
			return err
		}
	}
	// Another member may move the cluster to Docker before this one leads.
	if p.realNodes || !p.onDocker && (p.mode != replicated || p.config.ContainerRuntime != runtimeAuto) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	id, err := p.store.ClusterID(ctx)
	if err != nil {
		return err
	}
	p.owner = dockerhost.Owner{ID: datadir.DockerName(id), DataDir: dockerhost.CanonicalDir(p.clusterDir())}
	p.onStop(p.leave)
	if engine := p.engine.Load(); engine != nil {
		if err := p.reserveRanges(ctx, engine); err != nil {
			return err
		}
		if err := p.claim(ctx, engine); err != nil {
			return err
		}
		p.docker = docker.New(engine.Client, p.dockerConfig())
	} else if err := p.connectLater(ctx); err != nil {
		return err
	}
	p.onStop(p.docker.Close)
	return nil
}

// connectLater creates a runtime whose requests fail until awaitEngine succeeds.
func (p *podRuntime) connectLater(ctx context.Context) error {
	if p.onDocker {
		if err := p.recallRanges(ctx); err != nil {
			return err
		}
	}
	client, err := dockerhost.Deferred(p.engine.Load)
	if err == nil {
		p.docker = docker.New(client, p.dockerConfig())
	}
	return err
}

func (p *podRuntime) dockerConfig() docker.Config {
	return docker.Config{
		Cluster: p.owner.ID, DataDir: p.owner.DataDir, Subnet: p.config.ClusterSubnet, Gateway: p.config.ClusterGateway,
		PodCIDR: p.config.ClusterCIDR, ServiceCIDR: p.config.ServiceClusterIPRange, ClusterDNS: p.config.serviceIP(10),
		ClusterDomain: p.config.ClusterDomain, Clock: p.moving, Logger: p.log,
	}
}

// selectRuntime reports whether the pods of a new term run on Docker, and records the choice. It reads the record
// again, because another leader may have written it since this member started.
func (c *controllerManager) selectRuntime(ctx context.Context) (onDocker bool, err error) {
	p := c.pods
	if c.mode == deterministic || c.stored.importedFrom != "" { // never on Docker, so there is nothing to record
		return false, nil
	}
	last, onDocker := c.stored.runtime, p.onDocker
	if c.mode == replicated {
		if last, err = readRuntime(ctx, c.store.Reader(), true, c.stored.forked); err != nil {
			return false, err
		}
		if last.Name == runtimeNone {
			return false, c.mixedNodes()
		}
		if c.config.ContainerRuntime == runtimeAuto && last.Name != "" {
			onDocker = last.Name == runtimeDocker
		}
	}
	switch {
	case !onDocker:
		c.saveRuntime(ctx, runtimeRecord{Name: runtimeSimulated})
	case p.engine.Load() != nil:
		c.saveRuntime(ctx, p.dockerRecord())
	default:
		c.work.Go(func() {
			if p.awaitEngine(ctx, last) == nil {
				c.saveRuntime(ctx, p.dockerRecord())
			}
		})
	}
	return onDocker, nil
}

func (p *podRuntime) dockerRecord() runtimeRecord {
	return runtimeRecord{
		Name: runtimeDocker, Cluster: p.owner.ID, Machine: p.stored.machine(),
		Engine: p.engine.Load().Identity, Ranges: p.config.ranges(),
	}
}
