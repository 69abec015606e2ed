package nodes

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"strings"
	"sync/atomic"
	"time"

	"kuberow/controllers"
	"kuberow/docker"
	"kuberow/docker/dockerhost"
	"kuberow/server/clock"
	"kuberow/server/datadir"
	"kuberow/server/settings"
	"kuberow/sqlstore"
)

// engineTimeout bounds a request to an engine that hangs; a missing socket fails at once. Docker Desktop may need
// several seconds to wake its virtual machine.
const engineTimeout = 10 * time.Second

// dockerNodes run their pods as containers of one Docker engine.
type dockerNodes struct {
	config *settings.Settings
	log    *slog.Logger

	engine atomic.Pointer[dockerhost.Engine] // nil until the cluster's engine is found
	absent error                             // why it was not found at the start

	// Set by Connect.
	owner   dockerhost.Owner
	runtime *docker.Runtime
}

// probe looks for the engine, and returns the settings with the runtime decided. Only a cluster that has never had a
// runtime falls back to the simulator.
func (d *dockerNodes) probe(ctx context.Context) (*settings.Settings, error) {
	last := d.config.Stored.Runtime
	engine, err := d.findEngine(ctx, last)
	switch {
	case err == nil:
		defer func() { _ = engine.Close() }() // closes only idle connections
		d.engine.Store(engine)
		if err := d.checkExplicitRanges(ctx, engine); err != nil {
			return nil, err
		}
		if err := d.checkSeparateNodes(ctx, engine); err != nil {
			return nil, err
		}
	case isCopy(err):
		return nil, err
	case last.Name == settings.Docker:
		d.absent = err
	case d.config.SeparateNodes:
		return nil, fmt.Errorf("separate nodes need Docker: %w", err)
	case d.config.Runtime == settings.Docker:
		return nil, fmt.Errorf("%w; start Docker, or use --container-runtime=simulated", err)
	default:
		return d.config.On(settings.Simulated, fmt.Sprintf("since no Docker engine is reachable (%v)", err))
	}
	return d.config.On(settings.Docker, "")
}

// checkSeparateNodes finds out whether an engine can run them, before the cluster has anything there. If not, a
// cluster that can do without them gets guarded nodes.
func (d *dockerNodes) checkSeparateNodes(ctx context.Context, engine *dockerhost.Engine) error {
	last := d.config.Stored.Runtime
	if d.config.Isolation != settings.Separate || last.Name == settings.Docker && last.Engine == engine.Identity {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	err := d.config.CheckNodeRange()
	if err == nil {
		err = docker.CheckSeparateNodes(ctx, engine.Client)
	}
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil: // the answer is unknown, and a cluster keeps its kind of nodes
		return fmt.Errorf("check whether %s can run separate nodes: %w", engine.Product, err)
	case !d.config.MayShareNodes():
		return fmt.Errorf("%s cannot run separate nodes, so nothing was started on it: %w; or use a new cluster with "+
			"--separate-nodes=false", engine.Product, err)
	}
	d.log.Warn("the nodes cannot be separate, so they share the engine's machine; pods get no writable hostPath "+
		"until you pass --separate-nodes=false", "cause", err)
	d.config = d.config.WithGuardedNodes()
	return nil
}

func (d *dockerNodes) Describe() string {
	if d.absent != nil {
		return fmt.Sprintf("waiting for Docker, and the nodes are NotReady (%v)", d.absent)
	}
	nodes := " on nodes that share its machine"
	if d.config.Isolation == settings.Separate {
		nodes = " on separate nodes"
	}
	return "containers of " + d.engine.Load().Product + nodes + d.describeGaps()
}

// describeGaps names the missing abilities that the runtime does not warn about.
func (d *dockerNodes) describeGaps() string {
	var names []string
	for _, gap := range d.runtime.MissingAbilities() {
		if gap.Optional() {
			names = append(names, string(gap.Ability))
		}
	}
	if names == nil {
		return ""
	}
	return " (without " + strings.Join(names, ", ") + "; see kubectl describe nodes)"
}

// Connect is separate from probe because containers are labeled with the cluster ID, which needs the store.
func (d *dockerNodes) Connect(
	ctx context.Context, store *sqlstore.Store, clock *clock.Stepped,
) (*settings.Settings, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	id, err := store.ClusterID(ctx)
	if err != nil {
		return nil, err
	}
	d.owner = dockerhost.Owner{ID: datadir.DockerName(id), DataDir: dockerhost.CanonicalDir(clusterDir(d.config))}
	if engine := d.engine.Load(); engine != nil {
		err = d.connectNow(ctx, engine, clock)
	} else {
		err = d.connectLater(ctx, store, clock)
	}
	return d.config, err
}

func (d *dockerNodes) connectNow(ctx context.Context, engine *dockerhost.Engine, clock *clock.Stepped) error {
	if err := d.reserveRanges(ctx, engine); err != nil {
		return err
	}
	if err := d.config.CheckNodeRange(); err != nil {
		return err
	}
	if err := d.claim(ctx, engine); err != nil {
		return err
	}
	d.runtime = docker.New(engine.Client, d.dockerConfig(clock))
	_ = d.runtime.Probe(ctx) // for the ready line; the kubelet tries again, and reports a failure
	return nil
}

// connectLater creates a runtime whose requests fail until awaitEngine succeeds.
func (d *dockerNodes) connectLater(ctx context.Context, store *sqlstore.Store, clock *clock.Stepped) error {
	if d.absent != nil {
		if err := d.recallRanges(ctx, store); err != nil {
			return err
		}
	}
	client, err := dockerhost.Deferred(d.engine.Load)
	if err == nil {
		d.runtime = docker.New(client, d.dockerConfig(clock))
	}
	return err
}

func (d *dockerNodes) dockerConfig(clock *clock.Stepped) docker.Config {
	return docker.Config{
		Archives: datadir.ArchiveDir(d.config.DataDir),
		Cluster:  d.owner.ID, DataDir: d.owner.DataDir, Subnet: d.config.ClusterSubnet, Gateway: d.config.ClusterGateway,
		PodCIDR: d.config.ClusterCIDR, ServiceCIDR: d.config.ServiceClusterIPRange, ClusterDNS: d.config.ServiceIP(10),
		ClusterDomain: d.config.ClusterDomain, Clock: clock, Logger: d.log,
		Nodes: d.config.DockerNodes(), KnownDisks: d.config.Stored.Runtime.Nodes.Count,
		Guarded: d.config.Isolation == settings.Guarded,
	}
}

func (d *dockerNodes) Access(r Routing) *Access {
	access := virtualAccess(d.config, r)
	access.PolicyError = d.runtime.PolicyError
	if d.absent != nil {
		access.Starting = nil // they stay NotReady
	}
	return access
}

// Lead also starts the Service proxy, and the listeners of the API and the kubelets for pods.
func (d *dockerNodes) Lead(ctx context.Context, t *Term, o controllers.Options) (*Running, error) {
	t.dockerNodes = d.runtime.Nodes
	if err := d.record(ctx, t); err != nil {
		return nil, err
	}
	if _, err := t.simulationMode(ctx); err != nil { // stored for the cluster's forks
		return nil, err
	}
	t.startGateway(ctx, d.runtime)
	proxy := docker.NewServiceProxy(d.runtime)
	d.openAPIToPods(ctx, t)
	d.serveKubelets(ctx, t)
	t.Go(func() { proxy.Run(ctx) })
	k, err := t.startKubelet(ctx, d.runtime)
	if err != nil {
		return nil, err
	}
	t.Go(func() { t.keepCrashLogs(ctx, d.runtime) })
	o = t.withFleet(ctx, o, k)
	o.Fleet.KubeletPort = func(node string) int32 { return int32(t.dockerNodes.Kubelet(node).Port()) }
	if d.engine.Load() == nil { // the nodes keep describing the engine that they wait for
		if last, err := lastNodeStatus(ctx, t.Store.Reader()); err == nil && last.NodeInfo.Architecture != "" {
			o.Fleet.Info = last.NodeInfo
		}
	}
	return &Running{Controllers: t.virtualControllers(o, k.Controller(), proxy.Controller()), OnlyLeader: true}, nil
}

// record stores that the pods run on this engine, as soon as it is reachable.
func (d *dockerNodes) record(ctx context.Context, t *Term) error {
	last, err := t.readRuntime(ctx)
	if err != nil {
		return err
	}
	if last.Name == settings.Docker && last.Nodes.Separate() != t.dockerNodes.Separate() {
		err := errors.New("the members disagree about --separate-nodes; restart this one without that flag")
		t.Fail("shutting down", err)
		return err
	}
	if last.Name != settings.Docker {
		t.warnOfSimulatedJobs(ctx)
	}
	isolation := d.config.Isolation
	if isolation == settings.Guarded && last.DockerIsolation() == settings.Shared {
		isolation = settings.Shared // another member was given the flag since this one started
	}
	save := func() {
		record := settings.RuntimeRecord{
			Name: settings.Docker, Cluster: d.owner.ID, Machine: d.config.Stored.Machine(),
			Engine: d.engine.Load().Identity, Ranges: d.config.Ranges(), Isolation: isolation,
		}
		if t.dockerNodes.Separate() {
			record.Nodes = t.dockerNodes
		}
		t.saveRuntime(ctx, record)
	}
	if d.engine.Load() != nil {
		save()
		return nil
	}
	t.Go(func() {
		if d.awaitEngine(ctx, last) == nil {
			save()
		}
	})
	return nil
}

// openAPIToPods serves the connections that pods make to the kubernetes Service, until ctx is done.
func (d *dockerNodes) openAPIToPods(ctx context.Context, t *Term) {
	addr, err := netip.ParseAddr(d.config.AdvertiseAddress)
	if err != nil {
		d.log.Warn("pods cannot reach the API server: --advertise-address is not an IP address", "error", err)
		return
	}
	listener := d.runtime.ListenAPI(netip.AddrPortFrom(addr, uint16(t.Port)))
	context.AfterFunc(ctx, func() { _ = listener.Close() })
	go t.ServeAPI(listener)
}

func (d *dockerNodes) Close() (leftovers string, err error) {
	if d.runtime != nil {
		err = d.runtime.Close()
	}
	if d.owner.ID == "" { // the start failed before Connect
		return "", err
	}
	leftovers, leaveErr := d.leave()
	if engine := d.engine.Load(); engine != nil {
		err = errors.Join(err, engine.Close())
	}
	return leftovers, errors.Join(err, leaveErr)
}
