package nodes

import (
	"cmp"
	"context"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/authentication/user"

	"kuberow/api/kinds"
	"kuberow/controllers"
	"kuberow/controllers/kubelet"
	"kuberow/internal/model/netmodel"
	"kuberow/internal/model/nodeos"
	"kuberow/server/imported"
	"kuberow/server/settings"
)

// Virtual nodes are Node objects that one kubelet in this process serves. This file has what their two runtimes share.

// Names returns the nodes that the kubelet serves. baseline is nil unless the cluster is a fork of an import.
func Names(config *settings.Settings, baseline *imported.Baseline) []string {
	if baseline.HasNodes() {
		return baseline.Nodes
	}
	names := controllers.FleetNames(config.Nodes)
	if len(config.NodeNames) > 0 {
		copy(names, config.NodeNames[1:])
	}
	if config.SystemPods { // last, so that the others keep their capacities and zones
		names = append(names, config.ControlPlaneNode())
	}
	return names
}

// Address returns the IP address of a virtual node. Without --system-pods, every node is this host, which pods see as
// their gateway.
func Address(config *settings.Settings, node string) string {
	if len(config.NodeNames) > 0 {
		return nodeos.Address(Names(config, nil), node).String()
	}
	if config.SystemPods {
		return netmodel.NodeAddress(node).String()
	}
	return config.AdvertiseAddress
}

func (t *Term) addresses(node string) []corev1.NodeAddress {
	if own := t.Baseline.Addresses(node); len(own) > 0 {
		return own
	}
	address := Address(t.Config, node)
	if t.dockerNodes.Separate() {
		address = t.dockerNodes.Addr(node).String()
	}
	return []corev1.NodeAddress{
		{Type: corev1.NodeInternalIP, Address: address},
		{Type: corev1.NodeHostName, Address: node},
	}
}

// simulationMode returns the value of --pod-simulation, the stored mode or the default, and stores it.
func (t *Term) simulationMode(ctx context.Context) (string, error) {
	stored, err := t.Pods.Mode(ctx)
	if err != nil {
		return "", err
	}
	mode := t.Config.SimulationMode(stored)
	if mode != stored {
		if err := t.Pods.SetMode(ctx, mode); err != nil {
			t.Log.Warn("failed to store --pod-simulation; pass it again at the next start", "error", err)
		}
	}
	return cmp.Or(mode, settings.SimulateFull), nil
}

// startKubelet starts the one kubelet that serves all nodes.
func (t *Term) startKubelet(ctx context.Context, runtime kubelet.Runtime) (*kubelet.Kubelet, error) {
	fleet := sets.New(Names(t.Config, t.Baseline)...)
	t.warnOfSurplusNodes(ctx, fleet)
	k := kubelet.New(kubelet.Config{
		Runtime: runtime, Clock: t.Clock, Reader: t.API.Reader(), Cluster: t.Cluster, Logger: t.Log,
		History:      t.API.Reader().(kubelet.History),
		KeySeed:      t.KeySeed,
		NoProbeDelay: t.Config.NoProbeDelay,
		Wake:         func(k controllers.Key) { t.Leader.Wake(kubelet.Name, k) },
		NodesChanged: func() { t.Leader.Wake("node-fleet", controllers.Key{}) },
		NodeAddresses: func(node string) []corev1.NodeAddress {
			if !fleet.Has(node) {
				return nil
			}
			return t.addresses(node)
		},
		Tokens: t.issueToken,

		EarlyStartupProbes: t.Config.Deterministic != "" || t.Config.Ephemeral,
	})
	err := k.Start(ctx)
	t.Leader.Kubelet.Store(k) // after Start, so that no request sees a half-restored pod
	return k, err
}

// issueToken implements kubelet.TokenSource.
func (t *Term) issueToken(
	ctx context.Context, namespace, account string, request *authenticationv1.TokenRequest,
) (*authenticationv1.TokenRequest, error) {
	made, err := t.API.Client().Create(ctx, kinds.Write{
		User:  &user.DefaultInfo{Name: "system:apiserver", Groups: []string{user.SystemPrivilegedGroup}},
		Agent: "kubelet", Resource: schema.GroupResource{Resource: "serviceaccounts"}, Subresource: "token",
		Namespace: namespace, Name: account, Object: request,
	})
	if err != nil {
		return nil, err
	}
	return made.(*authenticationv1.TokenRequest), nil
}

// withFleet completes the options of the controllers with the nodes that a kubelet serves.
func (t *Term) withFleet(ctx context.Context, o controllers.Options, k *kubelet.Kubelet) controllers.Options {
	if keeper, ok := k.Runtime.(kubelet.VolumeKeeper); ok {
		o.RemoveVolume = func(handle string) error { return keeper.RemoveVolume(ctx, handle) }
	}
	o.Fleet = controllers.Fleet{
		Names: Names(t.Config, t.Baseline), Addresses: t.addresses, Imported: t.Baseline.HasNodes(),
		Capacity: t.Config.Capacities, Zones: t.Config.Zones, Deterministic: t.Config.Deterministic != "",
		Info: k.NodeInfo(ctx), Conditions: k.NodeConditions, Starting: k.Starting,
	}
	return o
}

// virtualControllers returns all controllers of a cluster with virtual nodes.
func (t *Term) virtualControllers(o controllers.Options, ofKubelet ...controllers.Controller) []controllers.Controller {
	return append(settings.ControllersFor(o, ofKubelet...), t.hostPorts())
}
