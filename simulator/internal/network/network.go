// Package network connects simulated pods with in-memory TCP connections. Package netmodel decides where a connection
// goes and whether policies allow it. Nothing leaves the process.
//
// A connection is a pair of kernel pipes. An idle server is only a Listener: each HTTP connection is served by a
// short-lived process outside the server's container. TLS is a mark on a connection, and nothing is encrypted.
//
// Methods that return a net.Conn are for use outside the kernel. Everything else must be called inside it.
package network

import (
	"context"
	"net/http"
	"net/netip"
	"slices"

	"kuberow/internal/model/imagemodel"
	"kuberow/internal/model/netmodel"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/vfs"
)

// The errors of sockets, with the C library's text. A timeout is kernel.ErrTimeout.
const (
	ErrRefused      vfs.Error = "Connection refused"
	ErrUnreachable  vfs.Error = "No route to host"
	ErrInUse        vfs.Error = "Address already in use"
	ErrNotAvailable vfs.Error = "Cannot assign requested address"
)

var loopback = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// Config configures a Network.
type Config struct {
	// Model returns the current model. It is called inside the kernel, and only when there is traffic.
	Model func() *netmodel.Model
	// OnFailure is told why a request to a proxy or a connection failed. It may be nil, and must not block.
	OnFailure func(imagemodel.Guess)
	// Pods is the range of pod addresses.
	Pods netip.Prefix
	// API serves the Service default/kubernetes. It is called outside the kernel, and must authenticate requests.
	API http.Handler
	// Kubelet returns the socket of a node's kubelet, or nil. It may be nil itself.
	Kubelet func(node netip.Addr, port uint16, loopback bool) *Listener
	// Outside runs each call of API while p waits. The default, Process.Outside, completes calls in no fixed order.
	Outside func(p *kernel.Process, deadline kernel.Instant, call func(context.Context)) error
	// Hints adds explanations for people, which recorded output must not have.
	Hints bool
}

// Network is the network of one cluster.
type Network struct {
	config   Config
	kernel   *kernel.Kernel
	hosts    map[netip.Addr][]*Host // hostNetwork pods share an address
	balancer netmodel.Balancer
	queries  int        // DNS pods take turns
	node     netip.Addr // cached, so that probes do not build a model

	api, dns, ingress, secureIngress *Listener
	downloads                        *Listener // nil until a download is assumed
}

// New returns a network without hosts. It may be called outside the kernel.
func New(k *kernel.Kernel, config Config) *Network {
	if config.Outside == nil {
		config.Outside = (*kernel.Process).Outside
	}
	n := &Network{config: config, kernel: k, hosts: map[netip.Addr][]*Host{}}
	if config.API != nil {
		n.api = &Listener{Certificate: ClusterCertificate, Accept: (&Server{Handler: n.serveAPI}).Accept}
	}
	n.dns = &Listener{Accept: (*Conn).Close} // only for port checks; lookups call Query
	n.ingress = &Listener{Accept: (&Server{Handler: n.serveIngress}).Accept}
	n.secureIngress = &Listener{Certificate: UntrustedCertificate, Accept: n.ingress.Accept}
	return n
}

// Pod identifies the pod of a Host. A hostNetwork pod has the node's address.
type Pod struct {
	UID, Name, Node string
	Addr            netip.Addr
	NodeAddr        netip.Addr // the source of probes; the default is the model's
}

// Host is a pod's network namespace. It is the value of kernel.ContainerConfig.Network.
type Host struct {
	Pod
	// OnChange is called when a probe may have a new result for a reason other than a changed file. It must not block.
	OnChange func()
	// OnAPIRequest is called before the API serves a request from this host. It may be nil, and must not block.
	OnAPIRequest func(*http.Request)
	// OnUnknownSetting is called by StartDespite, and reports whether the server must stop. It may be nil, and must not
	// block.
	OnUnknownSetting func(server *kernel.Process, setting string) (stops bool)

	network   *Network
	listeners []*Listener
	unknown   []*unknownPorts
}

// AddHost connects a pod to the network.
func (n *Network) AddHost(pod Pod) *Host {
	h := &Host{Pod: pod, network: n}
	n.hosts[pod.Addr] = append(n.hosts[pod.Addr], h)
	return h
}

// HostOf returns the host of a process.
func HostOf(p *kernel.Process) *Host {
	return p.Container.Network.(*Host)
}

// Hints returns Config.Hints.
func (h *Host) Hints() bool { return h.network.config.Hints }

// Close frees the host's address.
func (h *Host) Close() {
	hosts := h.network.hosts
	if hosts[h.Addr] = without(hosts[h.Addr], h); len(hosts[h.Addr]) == 0 {
		delete(hosts, h.Addr)
	}
	h.listeners = nil
}

// Changed reports that a server has started to respond differently.
func (h *Host) Changed() {
	if h.OnChange != nil {
		h.OnChange()
	}
}

// peer finds the pod by UID, because a container can start before the model has its address. A static pod has none.
func (h *Host) peer(m *netmodel.Model) netmodel.Peer {
	if h.UID == "" {
		return m.Peer(h.Addr)
	}
	return netmodel.Peer{Addr: h.Addr, Pod: m.Pod(h.UID)}
}

// spawn runs a program in a container of its own, which no pod can see or signal.
func (n *Network) spawn(program kernel.Program, onExit func()) error {
	_, err := n.kernel.NewContainer(kernel.ContainerConfig{}).Start(kernel.Command{
		Args: []string{"network"}, Program: program, OnExit: func(kernel.Exit) { onExit() },
	})
	return err
}

func without[T comparable](list []T, item T) []T {
	return slices.DeleteFunc(list, func(other T) bool { return other == item })
}
