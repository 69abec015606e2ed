package workload

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
)

const anyAddress = "0.0.0.0"

// HostPort is a port that a pod occupies on its node. The scheduler and the kubelet must agree on these.
type HostPort struct {
	IP       string
	Protocol corev1.Protocol
	Port     int32
}

// HostPorts returns those of a pod's containers and sidecars.
func HostPorts(p *corev1.Pod) (ports []HostPort) {
	add := func(c *corev1.Container) {
		for _, port := range c.Ports {
			if port.HostPort > 0 {
				protocol := cmp.Or(port.Protocol, corev1.ProtocolTCP)
				ports = append(ports, HostPort{cmp.Or(port.HostIP, anyAddress), protocol, port.HostPort})
			}
		}
	}
	for i := range p.Spec.InitContainers {
		if c := &p.Spec.InitContainers[i]; IsSidecar(c) {
			add(c)
		}
	}
	for i := range p.Spec.Containers {
		add(&p.Spec.Containers[i])
	}
	return ports
}

// Conflicts reports whether two pods cannot have these ports on one node.
func (h HostPort) Conflicts(o HostPort) bool {
	return h.Port == o.Port && h.Protocol == o.Protocol && (h.IP == o.IP || h.IP == anyAddress || o.IP == anyAddress)
}
