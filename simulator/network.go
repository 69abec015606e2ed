package simulator

import (
	"context"
	"errors"
	"io"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"
	"unicode"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/controllers/kubelet"
	"kuberow/internal/model/addons"
	"kuberow/internal/model/imagemodel"
	"kuberow/internal/model/netmodel"
	"kuberow/internal/model/nodeos"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
	"kuberow/simulator/internal/servers"
)

var _ netmodel.Runtime = (*Runtime)(nil)

// AttachNetwork gives pods their Services, DNS and policies. It must be called before any pod starts.
func (r *Runtime) AttachNetwork(host netmodel.Host) {
	config := network.Config{
		Model: host.Model, Pods: r.ips, API: r.config.API, Kubelet: r.kubeletListener, Hints: r.config.Hints,
		OnFailure: r.config.Guessed,
	}
	if r.config.Turn != nil {
		config.Outside = r.queueCall
	}
	r.network = network.New(r.kernel, config)
}

func (r *Runtime) kubeletListener(node netip.Addr, port uint16, loopback bool) *network.Listener {
	for _, m := range r.machines {
		if m.Address == node.String() {
			return m.Listener(port, loopback)
		}
	}
	return nil
}

// nodeAddress returns a node's own address, or the one that all nodes share.
func (r *Runtime) nodeAddress(node string) netip.Addr {
	if r.config.Nodes != nil {
		return nodeos.Address(r.config.Nodes.Names, node)
	}
	if addr, err := netip.ParseAddr(r.config.Cluster.AdvertiseAddress); err == nil {
		return addr
	}
	return r.ips.Addr().Next()
}

func (p *pod) address() netip.Addr {
	if p.ip.IsValid() {
		return p.ip
	}
	return p.runtime.nodeAddress(p.spec.Spec.NodeName)
}

func (p *pod) connect() {
	node := p.spec.Spec.NodeName
	p.host = p.runtime.network.AddHost(network.Pod{
		UID: string(p.spec.UID), Name: p.spec.Name, Node: node, Addr: p.address(), NodeAddr: p.runtime.nodeAddress(node),
	})
	if m := p.machine(); m != nil {
		p.dns = &nodeDNS{}
		p.dns.servers, p.dns.domain = m.DNS()
	}
	if p.isStatic() { // the network model has the UID of its mirror pod
		p.host.UID = ""
	}
	p.host.OnAPIRequest = p.noteAPIRequest
	p.host.OnUnknownSetting = func(server *kernel.Process, setting string) bool {
		c := p.runtime.containers[server.Container.ID]
		return c == nil || c.stopsAtSetting(setting)
	}
	p.host.OnChange = func() {
		p.serverChanges++
		p.disturb()
		p.reportLoopback()
		p.reportUnexpectedPort()
	}
}

// unansweredRequests is the outcome of a part that a running server lacks.
const unansweredRequests = "requests that depend on it get an error"

// stopsAtSetting reports whether a server must give up at a setting that is not simulated: in favor of the image's
// description, or because a grader supposes that it does not start. Otherwise, it records an event.
func (c *container) stopsAtSetting(setting string) bool {
	if c.image.Description != nil {
		return true
	}
	if assume := c.pod.runtime.config.AssumeExit; assume != nil {
		if _, exits := assume(c.identified(imagemodel.Guess{Kind: imagemodel.GuessedSetting, What: setting})); exits {
			return true
		}
	}
	c.notSimulated(setting, unansweredRequests)
	return false
}

// placeholderPorts returns the TCP ports that a container declares.
func placeholderPorts(c *corev1.Container) (ports []uint16) {
	for _, port := range c.Ports {
		if port.Protocol == "" || port.Protocol == corev1.ProtocolTCP {
			ports = append(ports, uint16(port.ContainerPort))
		}
	}
	return ports
}

// namedPorts returns the numbers that a container's command may use as ports: those in the command and its variables.
// A program can also read a variable that the command does not mention, unless the container declares its ports.
func namedPorts(config kubelet.ContainerConfig) (ports []uint16) {
	spec := config.Container
	command := strings.Join(slices.Concat(spec.Command, spec.Args), " ")
	if command == "" {
		return nil
	}
	texts := []string{command}
	declaresPorts := placeholderPorts(spec) != nil
	for name, value := range config.DeclaredEnv {
		if !declaresPorts || strings.Contains(command, name) {
			texts = append(texts, value)
		}
	}
	isSeparator := func(r rune) bool { return !unicode.IsDigit(r) }
	for number := range strings.FieldsFuncSeq(strings.Join(texts, " "), isSeparator) {
		if port, err := network.ParsePort(number); err == nil {
			ports = append(ports, port)
		}
	}
	slices.Sort(ports)
	return slices.Compact(ports)
}

// placeholder returns a program that answers on the container's declared ports, or on all if it declares none.
// A described image has its described ports, and perhaps those that the container declares or names.
// A modelled server gets no such answers, except in an import, whose Services should respond without their inputs.
func (c *container) placeholder() kernel.Program {
	ports := append(placeholderPorts(c.spec()), c.namedPorts...)
	return func(p *kernel.Process) int {
		if d := c.image.Description; d != nil {
			servers.ListenAsDescribed(p, d, true)
			if ports == nil {
				return p.Linger(kernel.Forever)
			}
		}
		if (c.image.HasServer || c.stoppedAtSetting) && !c.suspended {
			if c.image.Description == nil {
				ports = nil
			}
			network.MayListen(p, ports)
			return p.Linger(kernel.Forever)
		}
		if addons.Of(c.Image) == addons.IngressNginx {
			network.ListenAsIngress(p)
		}
		servers.Placeholder(p, c.Image, ports)
		return p.Linger(kernel.Forever)
	}
}

// DialFrom connects to a pod from outside the cluster, subject to its policies.
func (r *Runtime) DialFrom(
	ctx context.Context, source netip.Addr, protocol netmodel.Protocol, to netip.AddrPort,
) (net.Conn, error) {
	return r.network.DialFrom(ctx, source, protocol, to)
}

// Dial connects from the node to a port on the pod's address.
func (r *Runtime) Dial(ctx context.Context, uid types.UID, protocol string, port int32) (io.ReadWriteCloser, error) {
	if protocol != "tcp" {
		return nil, &kernel.NotSimulatedError{What: strings.ToUpper(protocol)}
	}
	return r.dial(ctx, uid, uint16(port), (*network.Host).DialAsNode)
}

// DialLoopback connects to a TCP port on the pod's loopback interface.
func (r *Runtime) DialLoopback(ctx context.Context, uid types.UID, port int32) (net.Conn, error) {
	return r.dial(ctx, uid, uint16(port), (*network.Host).DialLoopback)
}

func (r *Runtime) dial(
	ctx context.Context, uid types.UID, port uint16, simulate func(*network.Host, uint16) (net.Conn, error),
) (net.Conn, error) {
	var ip netip.Addr
	var host *network.Host
	r.withPod(uid, func(p *pod) {
		ip = p.ip
		host = p.host
	})
	if host == nil {
		return nil, errors.New("pod has no network: it is not running")
	}
	// A user can give the pod's address to this machine and run the real program there, such as a webhook server.
	// Binding to that address first keeps the connection from leaving the machine.
	if ip.IsValid() && !r.config.Imported && !r.config.Isolated {
		dialer := net.Dialer{LocalAddr: net.TCPAddrFromAddrPort(netip.AddrPortFrom(ip, 0))}
		if conn, err := dialer.DialContext(ctx, "tcp", netip.AddrPortFrom(ip, port).String()); err == nil {
			return conn, nil
		}
	}
	return simulate(host, port)
}

// queuedCallTimeout bounds, in real time, a request that waits for the standing clock or for the turn it is a part of.
const queuedCallTimeout = 10 * time.Second

// queueCall has the next report serve a pod's API request, so that requests are served in order and within a turn.
func (r *Runtime) queueCall(p *kernel.Process, deadline kernel.Instant, call func(context.Context)) error {
	var served kernel.WaitQueue
	var done bool
	r.apiCalls = append(r.apiCalls, func() {
		ctx, cancel := context.WithTimeout(r.ctx, queuedCallTimeout)
		defer cancel()
		call(ctx)
		r.kernel.Do(func() { done = true; served.Wake() })
	})
	r.requestReport()
	return p.Wait(&served, deadline, func() bool { return done })
}

// serveQueuedCalls terminates because scripts are throttled and the clock stands still.
func (r *Runtime) serveQueuedCalls() {
	for {
		var calls []func()
		r.kernel.Do(func() {
			calls = r.apiCalls
			r.apiCalls = nil
		})
		if len(calls) == 0 {
			return
		}
		for _, call := range calls {
			call()
		}
	}
}
