package docker

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"time"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/network"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/controllers/podsupport"
	"kuberow/docker/dockerhost"
	"kuberow/docker/internal/agent"
	"kuberow/docker/internal/agentlink"
	"kuberow/internal/model/netmodel"
	"kuberow/internal/model/netmodel/build"
)

var (
	_ netmodel.Runtime        = (*Runtime)(nil)
	_ netmodel.PolicyReporter = (*Runtime)(nil)
)

var errSandboxStopped = errors.New("the pod's sandbox is not running")

// AttachNetwork gives the runtime the server's network model and Ingress proxy.
func (r *Runtime) AttachNetwork(host netmodel.Host) { r.host.Store(&host) }

// PolicyError returns the reason why NetworkPolicies are not enforced, or nil.
func (r *Runtime) PolicyError() error {
	if gap, lacking := r.MissingAbilities().Find(podsupport.NetworkPolicy); lacking {
		return errors.New(gap.Advice())
	}
	return nil
}

func (r *Runtime) networkModel() *netmodel.Model {
	if host := r.host.Load(); host != nil {
		return host.Model()
	}
	if model := r.model.Load(); model != nil {
		return model
	}
	return r.buildModel(build.Objects{})
}

// buildModel is for programs that use this package without the server. The agent reports invalid addresses.
func (r *Runtime) buildModel(objects build.Objects) *netmodel.Model {
	services, _ := netip.ParsePrefix(r.ServiceCIDR)
	gateway, _ := netip.ParseAddr(r.Gateway)
	addresses := netmodel.NewAddresses(r.ClusterDomain, services, gateway)
	addresses.SeparateNodes = r.Nodes.Range
	if dns, err := netip.ParseAddr(r.ClusterDNS); err == nil {
		addresses.DNS = dns
	}
	return build.Model(addresses, objects)
}

// setUpNetwork installs the current Services and policies in a sandbox. No container may start before it succeeds.
func (r *Runtime) setUpNetwork(ctx context.Context, pod *corev1.Pod, id string) error {
	sandbox, err := r.inspectSandbox(ctx, id)
	if err != nil {
		return err
	}
	r.link.Sandboxes.Store(pod.UID, sandbox)
	c, err := r.link.Connect(ctx)
	if err == nil {
		err = r.link.Push(ctx, c)
	}
	if err == nil && sandbox.Addr.IsValid() {
		_, err = c.Session.Call(ctx, agent.Request{SetUp: &sandbox})
	}
	if err != nil && !errors.Is(err, agentlink.ErrNoAgent) {
		return fmt.Errorf("set up the network of pod %s/%s: %w", pod.Namespace, pod.Name, err)
	}
	return nil
}

// forgetNetwork makes the agent release a sandbox. If that fails, the agent does so at its next update.
func (r *Runtime) forgetNetwork(ctx context.Context, uid types.UID) {
	if _, known := r.link.Sandboxes.LoadAndDelete(uid); !known {
		return
	}
	if session, err := r.link.Session(ctx); err == nil {
		_, _ = session.Call(ctx, agent.Request{Forget: string(uid)})
	}
}

func (r *Runtime) runningSandbox(ctx context.Context, uid types.UID) (agent.Sandbox, error) {
	if known, ok := r.link.Sandboxes.Load(uid); ok {
		return known.(agent.Sandbox), nil
	}
	running, err := r.containers(ctx, container.ListOptions{Filters: r.mine(uid, labelRole+"="+roleSandbox)})
	if err != nil {
		return agent.Sandbox{}, fmt.Errorf("find the pod's sandbox: %w", err)
	}
	if len(running) == 0 {
		return agent.Sandbox{}, errSandboxStopped
	}
	sandbox, err := r.inspectSandbox(ctx, running[0].ID)
	if err == nil {
		r.link.Sandboxes.LoadOrStore(uid, sandbox)
	}
	return sandbox, err
}

func (r *Runtime) inspectSandbox(ctx context.Context, id string) (agent.Sandbox, error) {
	c, err := r.engine.ContainerInspect(ctx, id)
	if cerrdefs.IsNotFound(err) || err == nil && !c.State.Running {
		return agent.Sandbox{}, errSandboxStopped
	}
	if err != nil {
		return agent.Sandbox{}, fmt.Errorf("inspect the pod's sandbox: %w", err)
	}
	labels := c.Config.Labels
	sandbox := agent.Sandbox{Process: agentlink.ProcessOf(c), PodUID: labels[labelPodUID], Node: labels[labelNode]}
	if endpoint := r.ownEndpoint(c); endpoint != nil {
		if sandbox.Addr, err = netip.ParseAddr(endpoint.IPAddress); err != nil {
			return agent.Sandbox{}, errSandboxStopped // the engine has released its address
		}
	}
	return sandbox, nil
}

// ownEndpoint returns nil for a hostNetwork pod. On a separate node, Podman reports the node's endpoint for it.
func (r *Runtime) ownEndpoint(sandbox container.InspectResponse) *network.EndpointSettings {
	if sandbox.Config.Labels[labelNodeStart] != "" {
		return nil
	}
	return sandbox.NetworkSettings.Networks[r.NetworkName()]
}

// reportAgent records what the agent can do. The pods of separate nodes do not need the engine's network namespace.
func (r *Runtime) reportAgent(s agentlink.Support) {
	if r.Nodes.Separate() {
		s.Node = nil
	}
	r.abilities.setAgent(s)
}

func (r *Runtime) agentState() agent.Network {
	state := agent.Network{Model: r.networkModel(), Fleet: r.fleet.current.Load()}
	state.Gateway, _ = netip.ParseAddr(r.Gateway) // the engine has accepted it
	if api := r.api.Load(); api != nil {
		state.API = api.addr
	}
	return state
}

// adoptSandboxes tells a new agent about the pods that are already running.
func (r *Runtime) adoptSandboxes(ctx context.Context, session *agent.Session) error {
	running, err := r.containers(ctx, container.ListOptions{Filters: r.mine("", labelRole+"="+roleSandbox)})
	if err != nil {
		return fmt.Errorf("list sandboxes: %w", err)
	}
	for _, c := range running {
		sandbox, err := r.inspectSandbox(ctx, c.ID)
		if err == nil && sandbox.Addr.IsValid() {
			_, err = session.Call(ctx, agent.Request{SetUp: &sandbox})
		}
		if errors.Is(err, errSandboxStopped) || errors.Is(err, agent.ErrNoAccess) {
			continue
		}
		if _, fromAgent := errors.AsType[*agent.Error](err); fromAgent {
			r.Logger.Warn("cannot set up the network of a running pod", "pod", c.Labels[labelPod], "error", err)
		} else if err != nil {
			return err
		}
	}
	return nil
}

// pingTimeout is how long upstream's kubelet waits for a runtime that hangs.
const pingTimeout = 30 * time.Second

// EnsureNetwork creates the cluster's network unless it exists, and starts the containers of separate nodes.
func (r *Runtime) EnsureNetwork(ctx context.Context) error {
	limited, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	if _, err := r.engine.Ping(limited); err != nil {
		return fmt.Errorf("the engine does not respond: %w", err)
	}
	r.reviewPauses(limited)
	return r.ensureNetwork(ctx)
}

// ensureNetwork precedes each connection to the agent, which would otherwise be told that no node is running.
func (r *Runtime) ensureNetwork(ctx context.Context) error {
	if err := r.restoreVolumes(ctx); err != nil {
		return err
	}
	r.mu.Lock()
	host := dockerhost.Engine{Client: r.engine}
	err := host.EnsureNetwork(ctx, r.owner(), r.ranges())
	r.mu.Unlock()
	if err != nil {
		return err
	}
	return r.ensureNodes(ctx)
}

func (r *Runtime) ranges() dockerhost.Ranges {
	return dockerhost.ParseRanges(r.Subnet, r.PodCIDR, r.Gateway, r.ServiceCIDR)
}

func (r *Runtime) owner() dockerhost.Owner {
	return dockerhost.Owner{ID: r.Cluster, DataDir: r.DataDir}
}

// NetworkName is what docker network ls shows.
func (r *Runtime) NetworkName() string { return r.owner().Name() }
