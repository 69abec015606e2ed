package server

import (
	"context"
	"fmt"
	"runtime"
	"strings"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apiserver/pkg/authentication/user"

	"kuberow/api/admission/dynamic"
	"kuberow/api/auth/bootstrap"
	"kuberow/api/kinds"
	"kuberow/api/openapi"
	"kuberow/api/wire"
	"kuberow/controllers"
	"kuberow/controllers/kubelet"
	"kuberow/controllers/kubelet/simulated"
	"kuberow/controllers/scheduler"
	"kuberow/docker"
	"kuberow/internal/datadir"
)

// engineTimeout bounds the question whether a Docker engine is there. A missing
// socket answers at once; this is for an engine that hangs.
const engineTimeout = 2 * time.Second

// chooseRuntime finds out what runs pods, and why.
func (c *Cluster) chooseRuntime(ctx, _ context.Context) (err error) {
	connect := func() (version string, err error) {
		ctx, cancel := context.WithTimeout(ctx, engineTimeout)
		defer cancel()
		return c.connectDocker(ctx)
	}
	forked, err := c.store.Forked(ctx)
	onDocker := false
	switch {
	case err != nil:
	case c.turns != nil:
		c.chosen = "simulated, and the same for the same seed"
	case forked && c.config.ContainerRuntime == "auto": // it may be one of many, of a cluster with a thousand pods
		c.chosen = "simulated, as this is a fork; --container-runtime=docker makes containers"
	default:
		onDocker, c.chosen, err = whatRunsPods(c.config.ContainerRuntime, runtime.GOOS, connect)
	}
	if err != nil {
		return err
	}
	if onDocker {
		c.runtime = c.docker
		return nil
	}
	if c.docker != nil {
		c.docker.Close()
		c.docker = nil
	}
	return c.freshRuntime()
}

// freshRuntime forgets simulated pods, which another member may have had since: a kubelet that starts finds them in the file.
func (c *Cluster) freshRuntime() (err error) {
	if c.docker == nil {
		c.runtime, err = simulated.New(c.clock, c.config.ClusterCIDR, c.api.Reader())
	}
	return err
}

// whatRunsPods decides for a value of --container-runtime and a system. Docker's network is inside of a virtual machine on
// macOS and Windows: this process could not reach a pod, nor a pod this process.
func whatRunsPods(wish, system string, connect func() (version string, err error)) (onDocker bool, why string, err error) {
	switch {
	case wish == "simulated":
		return false, "simulated, as --container-runtime says", nil
	case system != "linux" && wish == "docker":
		return false, "", wrongFlag("--container-runtime=docker: pods run on Docker only where kuberow runs on Linux; choose simulated, or run kuberow in a Linux machine")
	case system != "linux":
		return false, "simulated, as containers need Linux", nil
	}
	version, err := connect()
	switch {
	case err == nil:
		return true, "containers of Docker " + version, nil
	case wish == "docker":
		return false, "", fmt.Errorf("%w; start the engine, or run with --container-runtime=simulated", err)
	}
	return false, "simulated, since no Docker engine answers", nil
}

func (c *Cluster) connectDocker(ctx context.Context) (version string, err error) {
	id, err := c.store.ClusterID(ctx)
	if err != nil {
		return "", err
	}
	c.docker, err = docker.Connect(ctx, docker.Config{
		Cluster: datadir.DockerName(id), Subnet: c.config.ClusterSubnet, Gateway: c.config.ClusterGateway, PodCIDR: c.config.ClusterCIDR,
		ServiceCIDR: c.config.ServiceClusterIPRange, ClusterDNS: c.settings.ClusterDNS, ClusterDomain: c.config.ClusterDomain,
		Clock: c.moving, Logger: c.log,
	})
	if err != nil {
		return "", err
	}
	return c.docker.Version(ctx)
}

// startNodes starts the one kubelet that serves the whole fleet. On Docker the
// network comes first; making it takes longer than a start should, so that
// and the listener for pods wait in the background.
func (c *Cluster) startNodes(ctx, background context.Context) error {
	fleet := map[string]bool{}
	for _, name := range controllers.FleetNames(c.config.Nodes) {
		fleet[name] = true
	}
	client := c.api.Client()
	k := kubelet.New(kubelet.Config{
		Runtime: c.runtime, Clock: c.clock, Reader: c.api.Reader(), Cluster: c.settings, Logger: c.log,
		Wake: func(k controllers.Key) {
			if runner := c.runner.Load(); runner != nil {
				runner.Wake(kubelet.Name, k)
			}
		},
		NodesChanged: func() {
			if runner := c.runner.Load(); runner != nil {
				runner.Wake("node-fleet", controllers.Key{})
			}
		},
		NodeAddresses: func(node string) []corev1.NodeAddress {
			if !fleet[node] {
				return nil
			}
			return c.addresses(node)
		},
		Tokens: func(ctx context.Context, namespace, account string, tr *authenticationv1.TokenRequest) (*authenticationv1.TokenRequest, error) {
			made, err := client.Create(ctx, kinds.Write{
				User: &user.DefaultInfo{Name: "system:apiserver", Groups: []string{user.SystemPrivilegedGroup}}, Agent: "kubelet",
				Resource: schema.GroupResource{Resource: "serviceaccounts"}, Subresource: "token", Namespace: namespace, Name: account, Object: tr,
			})
			if err != nil {
				return nil, err
			}
			return made.(*authenticationv1.TokenRequest), nil
		},
	})
	c.kubelet.Store(k)
	if c.docker == nil {
		return k.Start(background)
	}
	c.proxy = docker.NewServiceProxy(c.docker)
	c.reigning.Go(func() { c.doors.openToPods(background, c) })
	c.reigning.Go(func() { c.proxy.Run(background) })
	return k.Start(background)
}

// addresses of a node: every node is this host, which pods see as their gateway.
func (c *Cluster) addresses(node string) []corev1.NodeAddress {
	return []corev1.NodeAddress{
		{Type: corev1.NodeInternalIP, Address: c.config.AdvertiseAddress},
		{Type: corev1.NodeHostName, Address: node},
	}
}

// capacities are what --node-capacity gives the nodes.
func (c *Config) capacities() ([]corev1.ResourceList, error) {
	usual := corev1.ResourceList{
		corev1.ResourceCPU:              resource.MustParse("32"),
		corev1.ResourceMemory:           resource.MustParse("256Gi"),
		corev1.ResourceEphemeralStorage: resource.MustParse("100Gi"),
		corev1.ResourcePods:             *resource.NewQuantity(int64(c.NodePods), resource.DecimalSI),
	}
	var all []corev1.ResourceList
	for _, text := range c.NodeCapacity {
		one := usual.DeepCopy()
		for _, part := range strings.Split(text, ",") {
			name, value, _ := strings.Cut(part, "=")
			amount, err := wire.ParseQuantity(value)
			_, known := usual[corev1.ResourceName(name)]
			known = known || strings.Contains(name, "/") && len(validation.IsQualifiedName(name)) == 0 // such as example.com/gpu
			if err != nil || amount.Sign() < 0 || !known {
				return nil, wrongFlag("--node-capacity=%s: %q is no resource with its amount; give some of cpu=4,memory=8Gi,pods=20,example.com/gpu=1", text, part)
			}
			one[corev1.ResourceName(name)] = amount
		}
		all = append(all, one)
	}
	if all == nil {
		all = append(all, usual)
	}
	return all, nil
}

// makeRunner prepares the controllers that --controllers names, the scheduler
// and the kubelet's part.
func (c *Cluster) makeRunner(ctx, background context.Context) error {
	var remove controllers.RemoveVolume
	if keeper, ok := c.runtime.(kubelet.VolumeKeeper); ok {
		remove = func(handle string) error { return keeper.RemoveVolume(background, handle) }
	}
	capacity, err := c.config.capacities()
	if err != nil {
		return err
	}
	options := controllers.Options{Sign: c.pki.SignRequest, SignToken: c.accounts.IssueForSecret, RemoveVolume: remove, Others: c.others, CheckTypes: dynamic.TypeCheck(c.registry, openapi.Schema)}
	options.Fleet = controllers.Fleet{
		Names: controllers.FleetNames(c.config.Nodes), Addresses: c.addresses, Capacity: capacity, Zones: c.config.Zones,
		Info: c.kubelet.Load().NodeInfo(ctx), Conditions: c.kubelet.Load().NodeConditions, Starting: c.kubelet.Load().Starting,
	}
	if c.fixed.machine != nil {
		options.Fleet.Info = *c.fixed.machine
	}
	all := append(controllers.All(options), scheduler.New(), c.kubelet.Load().Controller())
	if c.proxy != nil {
		all = append(all, c.proxy.Controller())
	}
	chosen, err := controllers.Select(all, c.config.Controllers)
	if err != nil {
		return wrongFlag("%v", err)
	}
	own, err := c.serverOwn()
	if err != nil {
		return err
	}
	chosen = append(chosen, own...)
	runner, err := controllers.NewRunner(controllers.Config{
		Store: c.store, Client: c.api.Client(), Registry: c.registry, Cluster: c.settings, Controllers: chosen,
		Objects: c.api.Objects(), Clock: c.clock, Random: c.random, Logger: c.log, Parallel: c.fixed.writes,
	})
	if err == nil {
		c.runner.Store(runner)
	}
	return err
}

// startRunner has the controllers work in the background.
func (c *Cluster) startRunner(_, background context.Context) error {
	runner := c.runner.Load()
	c.reigning.Go(func() {
		if err := bootstrap.Reconcile(background, c.registry, c.api.Reader(), c.api.Client()); err != nil && background.Err() == nil {
			c.log.Warn("default roles are not as they should be", "error", err)
		}
	})
	c.reigning.Go(func() {
		if err := runner.Run(background); err != nil && background.Err() == nil {
			c.fail("the controllers stopped", err)
		}
	})
	return nil
}
