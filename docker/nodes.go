package docker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/events"
	"github.com/docker/docker/api/types/mount"
	"github.com/docker/docker/api/types/network"
	"github.com/docker/docker/client"
	"k8s.io/client-go/util/workqueue"

	"kuberow/controllers"
	"kuberow/docker/dockerhost"
	"kuberow/docker/internal/agent"
	"kuberow/docker/internal/agentlink"
)

// By default, each node is a pause container on the pod network. It holds the node's network namespace,
// which hostNetwork pods join, and mounts the volume that is the node's disk (nodedisk.go). The agent does the rest.

const (
	roleNode       = dockerhost.RoleNode
	labelNodeStart = "kuberow.dev/node-start" // on the sandbox of a hostNetwork pod: the namespace that it joined
	parallelNodes  = 8
)

// fleet is what the runtime knows about the containers of its nodes.
type fleet struct {
	mu      sync.Mutex                  // held while they are started or removed
	current atomic.Pointer[agent.Fleet] // never nil; replaced, never modified
	seeded  sync.Map                    // the set of agent.Process whose disk has its initial files
	started sync.Map                    // the set of names whose container has started since it was last inspected
}

func (r *Runtime) nodeNames() []string { return controllers.FleetNames(r.Nodes.Count) }

// sharedFleet returns the fleet before any separate node is known to run.
func (r *Runtime) sharedFleet() *agent.Fleet {
	f := &agent.Fleet{}
	for _, name := range r.nodeNames() {
		if kubelet := r.Nodes.Kubelet(name); kubelet.Port() != 0 && !r.Nodes.Separate() {
			f.Kubelets = append(f.Kubelets, kubelet)
		}
	}
	return f
}

// CheckSeparateNodes returns the reason why an engine cannot run separate nodes, or nil. It leaves only the agent's
// image behind.
func CheckSeparateNodes(ctx context.Context, engine *client.Client) error {
	r := New(engine, Config{Logger: slog.New(slog.DiscardHandler)})
	f, err := r.features(ctx)
	if err != nil {
		return err
	}
	if f.remapped {
		return errors.New(remapCause + "; " + remapFix)
	}
	err = r.link.CheckUnrestricted(ctx)
	if err != nil && !errors.Is(err, agentlink.ErrNoAgent) {
		err = fmt.Errorf("%w; %s", err, policyFix)
	}
	return err
}

// runningNode returns the process of a separate node.
func (r *Runtime) runningNode(name string) (agent.Process, error) {
	for _, node := range r.fleet.current.Load().Separate {
		if node.Name == name {
			return node.Process, nil
		}
	}
	return agent.Process{}, fmt.Errorf("the container of node %s is not running", name)
}

// ensureNodes starts the containers of separate nodes, and removes those beyond --nodes. Disks are never removed.
func (r *Runtime) ensureNodes(ctx context.Context) error {
	if !r.Nodes.Separate() {
		return nil
	}
	r.fleet.mu.Lock()
	defer r.fleet.mu.Unlock()
	all, err := r.containers(ctx, container.ListOptions{All: true, Filters: r.mine("", labelRole+"="+roleNode)})
	if err != nil {
		return fmt.Errorf("list the containers of the nodes: %w", err)
	}
	found := map[string]container.Summary{}
	for _, c := range all {
		found[c.Labels[labelNode]] = c
		if r.Nodes.Number(c.Labels[labelNode]) == 0 {
			_ = r.remove(ctx, c.ID) // Podman keeps it until its pods are gone
		}
	}
	names := r.nodeNames()
	nodes := make([]agent.SeparateNode, len(names))
	errs := make([]error, len(names))
	workqueue.ParallelizeUntil(ctx, parallelNodes, len(names), func(i int) {
		nodes[i] = agent.SeparateNode{Name: names[i], Kubelet: r.Nodes.Kubelet(names[i])}
		nodes[i].Process, errs[i] = r.ensureNode(ctx, names[i], found[names[i]])
	})
	if err := ctx.Err(); err != nil {
		return err
	}
	nodes = slices.DeleteFunc(nodes, func(node agent.SeparateNode) bool { return node.PID == 0 })
	if !slices.Equal(nodes, r.fleet.current.Load().Separate) {
		r.fleet.current.Store(&agent.Fleet{Separate: nodes})
		r.logs.wake()
	}
	return cmp.Or(errs...)
}

// ensureNode returns the process of a node. c is its container, or the zero value if it has none.
func (r *Runtime) ensureNode(ctx context.Context, name string, c container.Summary) (agent.Process, error) {
	running := dockerhost.HasProcess(c.State)
	known, err := r.runningNode(name)
	_, hasStarted := r.fleet.started.LoadAndDelete(name)
	if err == nil && running && known.Container == c.ID && !hasStarted {
		return known, nil
	}
	if !running {
		if c.ID, err = r.startNode(ctx, name, c.ID); err != nil {
			return agent.Process{}, fmt.Errorf("start the container of node %s: %w", name, err)
		}
	}
	found, err := r.engine.ContainerInspect(ctx, c.ID)
	if err != nil {
		return agent.Process{}, fmt.Errorf("inspect the container of node %s: %w", name, err)
	}
	if err := r.killStrandedPods(ctx, name, found); err != nil {
		return agent.Process{}, fmt.Errorf("restart the hostNetwork pods of node %s: %w", name, err)
	}
	return agentlink.ProcessOf(found), nil
}

// startNode starts a node's container, which it creates if id is empty. Podman could not replace an existing one,
// because pods refer to it.
func (r *Runtime) startNode(ctx context.Context, name, id string) (_ string, err error) {
	if id == "" {
		if id, err = r.createNode(ctx, name); err != nil {
			return "", err
		}
	}
	return id, r.engine.ContainerStart(ctx, id, container.StartOptions{})
}

func (r *Runtime) createNode(ctx context.Context, name string) (string, error) {
	image, err := r.ensurePause(ctx)
	if err != nil {
		return "", err
	}
	if err := r.ensureDisk(ctx, name); err != nil {
		return "", err
	}
	config := &container.Config{
		Image: image, Hostname: name, Labels: r.owner().Labels(roleNode),
		StopSignal: "SIGKILL", // pause ignores SIGTERM
	}
	config.Labels[labelNode] = name
	host := &container.HostConfig{
		NetworkMode: container.NetworkMode(r.NetworkName()), CapDrop: []string{"ALL"}, Init: new(false),
		LogConfig: container.LogConfig{Type: "none"},
		Mounts: []mount.Mount{{
			Type: mount.TypeVolume, Source: r.diskName(name), Target: diskDir,
			VolumeOptions: &mount.VolumeOptions{NoCopy: true},
		}},
	}
	endpoint := &network.EndpointSettings{
		IPAMConfig: &network.EndpointIPAMConfig{IPv4Address: r.Nodes.Addr(name).String()},
	}
	join := &network.NetworkingConfig{EndpointsConfig: map[string]*network.EndpointSettings{r.NetworkName(): endpoint}}
	created, err := dockerhost.CreateContainer(ctx, r.engine, config, host, join, r.NetworkName()+"-"+name)
	return created.ID, err
}

// killStrandedPods kills the sandboxes that joined an earlier network namespace of a node, which has no interface any
// more. The kubelet replaces them.
func (r *Runtime) killStrandedPods(ctx context.Context, name string, node container.InspectResponse) error {
	sandboxes := r.mine("", labelRole+"="+roleSandbox, labelNode+"="+name, labelNodeStart)
	running, err := r.containers(ctx, container.ListOptions{Filters: sandboxes})
	for _, c := range running {
		if c.Labels[labelNodeStart] != startOf(agentlink.ProcessOf(node)) {
			err = errors.Join(err, r.kill(ctx, c.ID))
		}
	}
	return err
}

// startOf identifies one start of a node's container.
func startOf(node agent.Process) string { return fmt.Sprintf("%.12s/%d", node.Container, node.PID) }

// joinNode puts the sandbox of a hostNetwork pod in the namespaces of its separate node.
func (r *Runtime) joinNode(name string, config *container.Config, host *container.HostConfig) error {
	node, err := r.runningNode(name)
	if err != nil {
		return err
	}
	config.Labels[labelNodeStart] = startOf(node)
	host.NetworkMode = container.NetworkMode("container:" + node.Container)
	host.UTSMode = r.utsMode(node.Container)
	return nil
}

// forgetNodeStarts makes up for the events that were missed while the engine was unreachable.
func (r *Runtime) forgetNodeStarts() {
	for _, node := range r.fleet.current.Load().Separate {
		r.fleet.started.Store(node.Name, true)
	}
	r.logs.wake()
}

// noteEvent passes on what an event of the engine means for the nodes.
func (r *Runtime) noteEvent(m events.Message) {
	labels := m.Actor.Attributes
	if labels[labelRole] == roleNode && m.Action == events.ActionStart {
		r.fleet.started.Store(labels[labelNode], true)
	}
	if r.logs.inUse.Load() || labels[labelNodePaths] != "" {
		r.logs.wake()
	}
}
