package server

import (
	"context"
	"strings"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apiserver/pkg/authentication/user"

	"kuberow/api/admission/dynamic"
	"kuberow/api/kinds"
	"kuberow/api/openapi"
	"kuberow/api/wire"
	"kuberow/controllers"
	"kuberow/controllers/kubelet"
	"kuberow/controllers/scheduler"
	"kuberow/docker"
	"kuberow/internal/metrics"
	"kuberow/internal/metrics/metricsclient"
	"kuberow/internal/network/netmodel"
	"kuberow/internal/server/internal/plane"
)

// startNodes starts the container runtime, the gateway and the one kubelet that serves all nodes. On Docker, it also
// starts the Service proxy and the API listener for pods.
func (c *controllerManager) startNodes(ctx context.Context) (err error) {
	if c.realNodes {
		return nil
	}
	if c.runtime, err = c.openRuntime(ctx); err != nil {
		return err
	}
	c.startGateway(ctx)
	fleet := map[string]bool{}
	for _, name := range c.nodes.nodeNames() {
		fleet[name] = true
	}
	k := kubelet.New(kubelet.Config{
		Runtime: c.runtime, Clock: c.clock, Reader: c.api.server.Reader(), Cluster: c.api.settings, Logger: c.log,
		KeySeed:      c.fixed.keys,
		NoProbeDelay: c.config.NoProbeDelay,
		Wake:         func(k controllers.Key) { c.leader.wakeController(kubelet.Name, k) },
		NodesChanged: func() { c.leader.wakeController("node-fleet", controllers.Key{}) },
		NodeAddresses: func(node string) []corev1.NodeAddress {
			if !fleet[node] {
				return nil
			}
			return c.addresses(node)
		},
		Tokens: c.issueToken,
	})
	defer c.leader.kubelet.Store(k) // after Start, so that no request sees a half-restored pod
	if !c.onDocker {
		return k.Start(ctx)
	}
	c.proxy = docker.NewServiceProxy(c.pods.docker)
	c.listeners.openToPods(ctx, c.pods.docker)
	c.work.Go(func() { c.proxy.Run(ctx) })
	return k.Start(ctx)
}

// issueToken implements kubelet.TokenSource.
func (c *controllerManager) issueToken(
	ctx context.Context, namespace, account string, request *authenticationv1.TokenRequest,
) (*authenticationv1.TokenRequest, error) {
	made, err := c.api.server.Client().Create(ctx, kinds.Write{
		User:  &user.DefaultInfo{Name: "system:apiserver", Groups: []string{user.SystemPrivilegedGroup}},
		Agent: "kubelet", Resource: schema.GroupResource{Resource: "serviceaccounts"}, Subresource: "token",
		Namespace: namespace, Name: account, Object: request,
	})
	if err != nil {
		return nil, err
	}
	return made.(*authenticationv1.TokenRequest), nil
}

// addresses of a node: without --system-pods, every node is this host, which pods see as their gateway.
func (c *controllerManager) addresses(node string) []corev1.NodeAddress {
	if c.nodes.baseline != nil && len(c.nodes.baseline.addresses[node]) > 0 {
		return c.nodes.baseline.addresses[node]
	}
	address := c.config.AdvertiseAddress
	if c.systemPods.Load() {
		address = netmodel.NodeAddress(node).String()
	}
	return []corev1.NodeAddress{
		{Type: corev1.NodeInternalIP, Address: address},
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
				return nil, wrongFlag(
					"--node-capacity=%s: invalid entry %q; use the form cpu=4,memory=8Gi,pods=20,example.com/gpu=1",
					text, part)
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

// controllersFor returns the controllers that every kind of node needs, with those of the kubelet in their place.
func controllersFor(options controllers.Options, ofKubelet ...controllers.Controller) []controllers.Controller {
	all := append(append(controllers.All(options), scheduler.New()), ofKubelet...)
	return append(all, metrics.Controller(options.Fleet.Kubelet != nil)) // with --system-pods
}

// virtualControllers returns all controllers of a cluster with virtual nodes.
func (c *controllerManager) virtualControllers(
	ctx context.Context, options controllers.Options,
) ([]controllers.Controller, error) {
	if keeper, ok := c.runtime.(kubelet.VolumeKeeper); ok {
		options.RemoveVolume = func(handle string) error { return keeper.RemoveVolume(ctx, handle) }
	}
	capacity, err := c.config.capacities()
	if err != nil {
		return nil, err
	}
	k := c.leader.kubelet.Load()
	options.Fleet = controllers.Fleet{
		Names: c.nodes.nodeNames(), Addresses: c.addresses, Capacity: capacity, Zones: c.config.Zones,
		Info: k.NodeInfo(ctx), Conditions: k.NodeConditions, Starting: k.Starting, Imported: c.nodes.hasImportedNodes(),
	}
	if c.onDocker && c.pods.engine.Load() == nil { // the nodes keep describing the engine that they wait for
		if last, err := lastNodeStatus(ctx, c.store.Reader()); err == nil && last.NodeInfo.Architecture != "" {
			options.Fleet.Info = last.NodeInfo
		}
	}
	if c.systemPods.Load() {
		options.Fleet.Kubelet = c.leader.simulator.Load().NodeKubelet
	}
	if c.mode == deterministic {
		options.Fleet.Info = *c.fixed.machine
	}
	ofKubelet := []controllers.Controller{k.Controller()}
	if c.onDocker {
		ofKubelet = append(ofKubelet, c.proxy.Controller())
	}
	if c.plane != nil {
		ofKubelet = append(ofKubelet, plane.DNS())
	}
	return append(controllersFor(options, ofKubelet...), c.hostPorts()), nil
}

// makeRunner prepares the controllers that --controllers names, the scheduler
// and the kubelet's part.
func (c *controllerManager) makeRunner(ctx context.Context) error {
	options := controllers.Options{
		Sign: c.keys.pki.SignRequest, SignToken: c.keys.accounts.IssueForSecret,
		Others: c.api.aggregator, CheckTypes: dynamic.TypeCheck(c.api.registry, openapi.Schema),
	}
	options.Autoscaler.Metrics = metricsclient.Client{Builtin: c.api.metrics, Aggregated: c.api.aggregator}
	if c.mode != deterministic {
		options.Autoscaler.Wake = c.leader.wakeController
		options.NamespaceDelay = 5 * time.Second // as in kube-controller-manager; see openTurn for deterministic mode
	}
	list := c.virtualControllers
	if c.realNodes {
		list = c.realControllers
	}
	all, err := list(ctx, options)
	if err != nil {
		return err
	}
	chosen, err := controllers.Select(all, c.config.Controllers)
	if err != nil {
		return err
	}
	own, err := c.api.serverOwn()
	if err != nil {
		return err
	}
	chosen = append(chosen, own...)
	if c.nodes.baseline != nil {
		c.nodes.baseline.restrain(chosen)
	}
	runner, err := controllers.NewRunner(controllers.Config{
		Store: c.store, Client: c.api.server.Client(), Registry: c.api.registry, Cluster: c.api.settings,
		Controllers: chosen, Objects: c.api.server.Objects(), Clock: c.clock, Random: c.random,
		Logger: c.plane.Logger("", c.log), Parallel: c.fixed.writes,
	})
	if err == nil {
		c.leader.runner.Store(runner)
	}
	return err
}
