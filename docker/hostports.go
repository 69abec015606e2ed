package docker

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/go-connections/nat"
	corev1 "k8s.io/api/core/v1"

	"kuberow/docker/dockerhost"
	"kuberow/docker/internal/agent"
	"kuberow/docker/internal/agentlink"
)

// Real nodes each have their own host ports, but virtual nodes share the engine's unless they are separate. So the
// first pod to ask for a port publishes it, and later pods start without it. A running container cannot publish more
// ports, so when the port becomes free, a forwarder container publishes it for one of the waiting pods.

const (
	roleForwarder     = "host-port"
	labelWaitingPorts = "kuberow.dev/waiting-ports" // on a sandbox: the []container.Port that it could not publish
	labelSandbox      = "kuberow.dev/sandbox"       // on a forwarder: the ID of its target
)

// hostPorts orders the decisions about who publishes a port.
type hostPorts struct {
	mu     sync.Mutex  // held from listing the published ports until the container that takes one has started
	synced atomic.Bool // no sandbox has started or stopped since the last syncForwarders
}

// enginePortsOf returns the host ports that the engine publishes. Those of a separate node are the agent's job.
func (r *Runtime) enginePortsOf(pod *corev1.Pod) (ports []container.Port) {
	if r.Nodes.Separate() {
		return nil
	}
	for _, p := range hostPortsOf(pod) {
		addresses := []string{p.IP}
		if p.IP == "" || r.Guarded && net.ParseIP(p.IP).IsUnspecified() {
			addresses = r.insideAddresses()
		}
		for _, p.IP = range addresses {
			ports = append(ports, p)
		}
	}
	return ports
}

// insideAddresses returns those of a shared node that the user's network cannot reach. An engine that is rootless or
// in a virtual machine publishes ports on the user's machine, which does not have the gateway's address.
func (r *Runtime) insideAddresses() []string {
	own, _ := net.InterfaceAddrs() // the loopback address is enough for a pod to start
	isGateway := func(a net.Addr) bool { return strings.HasPrefix(a.String(), r.Gateway+"/") }
	if slices.ContainsFunc(own, isGateway) {
		return []string{"127.0.0.1", r.Gateway}
	}
	return []string{"127.0.0.1"}
}

func hostPortsOf(pod *corev1.Pod) (ports []container.Port) {
	if pod.Spec.HostNetwork {
		return nil
	}
	for _, c := range pod.Spec.Containers {
		for _, p := range c.Ports {
			protocol := strings.ToLower(string(cmp.Or(p.Protocol, corev1.ProtocolTCP)))
			if p.HostPort != 0 {
				ports = append(ports, container.Port{
					IP: p.HostIP, PublicPort: uint16(p.HostPort), PrivatePort: uint16(p.ContainerPort), Type: protocol,
				})
			}
		}
	}
	return ports
}

func isTaken(p container.Port, running []container.Summary) bool {
	everywhere := func(ip string) bool { return ip == "" || net.ParseIP(ip).IsUnspecified() }
	return slices.ContainsFunc(running, func(c container.Summary) bool {
		return slices.ContainsFunc(c.Ports, func(q container.Port) bool {
			if q.PublicPort != p.PublicPort || q.Type != p.Type {
				return false
			}
			return q.IP == p.IP || everywhere(q.IP) || everywhere(p.IP)
		})
	})
}

func publish(p container.Port, config *container.Config, host *container.HostConfig) {
	port := nat.Port(fmt.Sprintf("%d/%s", p.PrivatePort, p.Type))
	config.ExposedPorts[port] = struct{}{}
	binding := nat.PortBinding{HostIP: p.IP, HostPort: strconv.Itoa(int(p.PublicPort))}
	host.PortBindings[port] = append(host.PortBindings[port], binding)
}

// publishFree publishes the ports that no other pod of this cluster has. A port of any other program is an error when
// the sandbox starts.
func (r *Runtime) publishFree(
	ctx context.Context, ports []container.Port, config *container.Config, host *container.HostConfig,
) error {
	if len(ports) == 0 {
		return nil
	}
	running, err := r.containers(ctx, container.ListOptions{Filters: r.mine("")})
	if err != nil {
		return fmt.Errorf("list the published ports: %w", err)
	}
	var waiting []container.Port
	for _, p := range ports {
		if isTaken(p, running) {
			waiting = append(waiting, p)
		} else {
			publish(p, config, host)
		}
	}
	text, err := json.Marshal(waiting)
	config.Labels[labelWaitingPorts] = string(text)
	return err
}

// syncForwarders removes the forwarders of stopped pods, and gives each free port to the newest pod that waits for it.
func (r *Runtime) syncForwarders(ctx context.Context) (err error) {
	if r.ports.synced.Swap(true) {
		return nil
	}
	r.ports.mu.Lock()
	defer r.ports.mu.Unlock()
	defer func() {
		if err != nil {
			r.ports.synced.Store(false)
		}
	}()
	all, err := r.containers(ctx, container.ListOptions{All: true, Filters: r.mine("")})
	isRunning := func(id string) bool {
		return slices.ContainsFunc(all, func(c container.Summary) bool {
			return c.ID == id && c.State == container.StateRunning
		})
	}
	var running []container.Summary
	for _, c := range all {
		if c.Labels[labelRole] == roleForwarder && (!isRunning(c.ID) || !isRunning(c.Labels[labelSandbox])) {
			err = errors.Join(err, r.remove(ctx, c.ID))
		} else if c.State == container.StateRunning {
			running = append(running, c)
		}
	}
	for _, c := range running {
		var waiting []container.Port
		_ = json.Unmarshal([]byte(c.Labels[labelWaitingPorts]), &waiting) // most containers have no such label
		for i, p := range waiting {
			if !isTaken(p, running) {
				err = errors.Join(err, r.startForwarder(ctx, c.ID, i, p))
				running = append(running, container.Summary{Ports: []container.Port{p}})
			}
		}
	}
	return err
}

func (r *Runtime) startForwarder(ctx context.Context, id string, index int, p container.Port) error {
	sandbox, err := r.inspectSandbox(ctx, id)
	if err != nil {
		return err
	}
	image, err := r.link.EnsureImage(ctx)
	if err != nil {
		return err
	}
	target := fmt.Sprintf("%s:%d", sandbox.Addr, p.PrivatePort)
	config := &container.Config{
		Image: image, Cmd: []string{strings.ToUpper(p.Type), target, agent.CommandForward}, StopSignal: "SIGKILL",
		Labels: r.owner().Labels(roleForwarder), ExposedPorts: nat.PortSet{},
	}
	config.Labels[labelSandbox] = id
	host := agentlink.Confined(r.NetworkName(), "NET_BIND_SERVICE")
	host.PortBindings = nat.PortMap{}
	publish(p, config, host)
	name := fmt.Sprintf("%s-port-%.12s-%d", r.NetworkName(), id, index)
	created, err := dockerhost.CreateContainer(ctx, r.engine, config, host, nil, name)
	if err == nil {
		err = r.engine.ContainerStart(ctx, created.ID, container.StartOptions{})
	}
	if err != nil {
		return fmt.Errorf("publish host port %d: %w", p.PublicPort, err)
	}
	return nil
}
