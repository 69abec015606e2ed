package simulator

import (
	"context"
	"net/netip"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/controllers/kubelet"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
	"kuberow/simulator/internal/vfs"
)

// pod is one sandbox.
type pod struct {
	runtime    *Runtime
	spec       *corev1.Pod // as last seen
	ready      bool
	ip         netip.Addr // invalid with hostNetwork
	created    time.Time
	containers []*container // in start order

	host    *network.Host
	dns     *nodeDNS               // nil for the cluster's
	pause   *kernel.Container      // process 1 with shareProcessNamespace
	etc     *vfs.Volume            // hosts, hostname and resolv.conf
	volumes map[string]*vfs.Volume // those that end with the pod, by name
	scratch map[string]*scratchVolume

	loopbackPorts     []uint16 // see reportLoopback
	hasUnexpectedPort bool     // see reportUnexpectedPort

	role          podRole
	skippedInit   bool // an init container of a test pod did not run
	readSecrets   bool // a program has requested Secrets from the API
	changed       bool // the next report names the pod
	steady        bool // a probe is resting
	serverChanges int  // a probe can cause one, and must not rest then
}

// running iterates over the running containers.
func (p *pod) running(yield func(*container) bool) {
	for _, c := range p.containers {
		if c.running() && !yield(c) {
			return
		}
	}
}

// List returns all sandboxes.
func (r *Runtime) List(context.Context) (all []kubelet.Sandbox, _ error) {
	r.kernel.Do(func() {
		for _, p := range r.pods {
			all = append(all, p.sandbox())
		}
	})
	return all, nil
}

// Sandbox returns one pod's sandbox.
func (r *Runtime) Sandbox(_ context.Context, uid types.UID) (s kubelet.Sandbox, found bool, _ error) {
	found = r.withPod(uid, func(p *pod) { s = p.sandbox() })
	return s, found, nil
}

func (p *pod) sandbox() kubelet.Sandbox {
	s := kubelet.Sandbox{
		PodUID: p.spec.UID, Namespace: p.spec.Namespace, Name: p.spec.Name, Node: p.spec.Spec.NodeName,
		ID: Name + "://" + string(p.spec.UID), Ready: p.ready, Created: p.created,
	}
	if p.ip.IsValid() {
		s.IPs = []string{p.ip.String()}
	}
	for _, c := range p.containers {
		status := c.Container
		status.ProbesAssumed = c.replaced && c.pinned
		s.Containers = append(s.Containers, status)
	}
	for c := range p.running {
		if c.planned != nil {
			s.Next = earliest(s.Next, c.planned.at)
		}
		if c.trivial && c.processes != nil { // reports are rounded, but the exit of a plain sleep is noticed on time
			s.Next = earliest(s.Next, c.processes.Next())
		}
	}
	return s
}

// earliest treats the zero time as never.
func earliest(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

func (p *pod) applyPlannedExits() {
	for c := range p.running {
		if e := c.planned; e != nil && !p.runtime.kernel.Now().Before(e.at) {
			c.exit(e.at, e.code, e.reason)
		}
	}
}

// RunSandbox connects the pod to the network.
func (r *Runtime) RunSandbox(_ context.Context, spec *corev1.Pod) (s kubelet.Sandbox, err error) {
	r.kernel.Do(func() { s, err = r.runSandbox(spec) })
	return s, err
}

func (r *Runtime) runSandbox(spec *corev1.Pod) (_ kubelet.Sandbox, err error) {
	p := r.pods[spec.UID]
	now := r.kernel.Now()
	if p == nil {
		if at := startDelay(spec); at.After(now) {
			return kubelet.Sandbox{}, &kubelet.NotYet{Until: at}
		}
		p = &pod{runtime: r}
	}
	p.spec = spec
	if p.ready {
		return p.sandbox(), nil
	}
	if !spec.Spec.HostNetwork {
		if p.ip, err = r.address(spec.UID); err != nil {
			return kubelet.Sandbox{}, err
		}
	}
	p.ready = true
	p.created = now
	r.pods[spec.UID] = p
	p.connect()
	return p.sandbox(), nil
}

// StopSandbox kills the pod's containers and frees its address and volumes.
func (r *Runtime) StopSandbox(_ context.Context, uid types.UID) error {
	r.withPod(uid, (*pod).stop)
	return nil
}

func (p *pod) stop() {
	r := p.runtime
	for c := range p.running {
		c.exit(r.kernel.Now(), kernel.SIGKILL.Status(), "")
	}
	r.kernel.Run()
	if p.ready {
		p.host.Close()
		r.free(p)
	}
	p.releaseVolumes()
	if p.scratch != nil { // its files must not stay on disk
		r.saveScratchLater()
	}
	p.scratch = nil
	p.ready = false
	p.pause = nil
}

// RemoveSandbox forgets a pod and its logs.
func (r *Runtime) RemoveSandbox(_ context.Context, uid types.UID) error {
	r.withPod(uid, func(p *pod) {
		p.stop()
		for _, c := range slices.Clone(p.containers) {
			c.remove()
		}
		delete(r.pods, uid)
		r.deleteLogs(string(uid))
	})
	return nil
}
