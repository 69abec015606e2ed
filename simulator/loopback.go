package simulator

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"kuberow/internal/model/imagemodel"
	"kuberow/internal/model/netmodel"
	"kuberow/simulator/internal/network"
)

// reportLoopback records an Event when a port begins or ceases to be open only on a loopback address, for
// kuberow trace. A port that is closed keeps its last report, so a server that restarts adds no Events.
func (p *pod) reportLoopback() {
	if p.spec.Spec.HostNetwork {
		return
	}
	listeners := p.host.Listeners()
	for _, l := range listeners {
		port := l.Addr.Port()
		isLocal := !slices.ContainsFunc(listeners, func(other *network.Listener) bool {
			servesPort := other.Addr.Port() == port || other.Addr.Port() == 0
			return servesPort && !netmodel.IsLoopback(other.Addr.Addr())
		})
		switch reported := slices.Index(p.loopbackPorts, port); {
		case isLocal && reported < 0:
			p.loopbackPorts = append(p.loopbackPorts, port)
			p.portEvent(l, imagemodel.LoopbackOnly, "is open only on "+l.Addr.Addr().String())
		case !isLocal && reported >= 0:
			p.loopbackPorts = slices.Delete(p.loopbackPorts, reported, reported+1)
			p.portEvent(l, imagemodel.NotLoopbackOnly, "is now open on the pod's address")
		}
	}
}

func (p *pod) portEvent(l *network.Listener, reason, state string) {
	for _, c := range p.containers {
		if c.processes == l.Owner().Container {
			c.event(corev1.EventTypeNormal, reason, imagemodel.PortPhrase(l.Addr.Port())+state)
		}
	}
}
