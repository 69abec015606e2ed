package server

import (
	"context"
	"fmt"
	"runtime"
	"time"

	"kuberow/api/kinds"
	"kuberow/controllers/kubelet"
	"kuberow/controllers/kubelet/simulated"
	"kuberow/docker"
	"kuberow/internal/datadir"
)

// engineTimeout bounds the question whether a Docker engine is there. A missing
// socket answers at once; this is for an engine that hangs.
const engineTimeout = 2 * time.Second

// podRuntime selects Docker or the simulator.
type podRuntime struct {
	*shared
	onDocker    bool
	description string // for the ready line
	docker      *docker.Runtime
}

func (p *podRuntime) choose(ctx context.Context) (err error) {
	switch {
	case p.mode == deterministic:
		p.description = "simulated, and the same for the same seed"
	case p.stored.forked && p.config.ContainerRuntime == "auto": // there may be many forks of a large cluster
		p.description = "simulated, as this is a fork; --container-runtime=docker makes containers"
	default:
		connect := func() (string, error) { return dockerVersion(ctx) }
		p.onDocker, p.description, err = whatRunsPods(p.config.ContainerRuntime, runtime.GOOS, connect)
	}
	if err != nil {
		return err
	}
	if p.onDocker {
		if err := p.config.validateNetwork(); err != nil { // the service range may now be the stored one
			return fmt.Errorf("%w; a cluster keeps its first Service range, so use the subnet it was created with, "+
				"--container-runtime=simulated, or a new --data-dir", err)
		}
	}
	return p.config.validateControllers(p.onDocker)
}

func dockerVersion(ctx context.Context) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, engineTimeout)
	defer cancel()
	engine, err := docker.Connect(ctx, docker.Config{})
	if err != nil {
		return "", err
	}
	defer engine.Close()
	return engine.Version(ctx)
}

// whatRunsPods applies --container-runtime. On macOS and Windows, Docker's network is inside a virtual machine,
// so the server and its pods could not reach each other.
func whatRunsPods(choice, system string, connect func() (string, error)) (onDocker bool, why string, err error) {
	switch {
	case choice == "simulated":
		return false, "simulated, as --container-runtime says", nil
	case system != "linux" && choice == "docker":
		return false, "", wrongFlag("--container-runtime=docker requires Linux; choose simulated, or use a Linux VM")
	case system != "linux":
		return false, "simulated, as containers need Linux", nil
	}
	version, err := connect()
	switch {
	case err == nil:
		return true, "containers of Docker " + version, nil
	case choice == "docker":
		return false, "", fmt.Errorf("%w; start Docker, or use --container-runtime=simulated", err)
	}
	return false, "simulated, since no Docker engine answers", nil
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
	p.docker, err = docker.Connect(ctx, docker.Config{
		Cluster: datadir.DockerName(id), Subnet: p.config.ClusterSubnet, Gateway: p.config.ClusterGateway,
		PodCIDR: p.config.ClusterCIDR, ServiceCIDR: p.config.ServiceClusterIPRange, ClusterDNS: p.config.serviceIP(10),
		ClusterDomain: p.config.ClusterDomain, Clock: p.moving, Logger: p.log,
	})
	if err != nil {
		return err
	}
	p.onStop(func() error { p.docker.Close(); return nil })
	return nil
}

// forKubelet returns the runtime for a new kubelet. A simulator starts empty, because another leader may have
// changed the pods since; the kubelet restores them from the store.
func (p *podRuntime) forKubelet(reader kinds.Reader) (kubelet.Runtime, error) {
	if p.onDocker {
		return p.docker, nil
	}
	return simulated.New(p.clock, p.config.ClusterCIDR, reader)
}
