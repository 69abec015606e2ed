package simulator

import (
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"kuberow/internal/model/imagemodel"
	"kuberow/internal/model/netmodel"
)

// reportUnexpectedPort records one Event if the pod opens a port that trace and diagnose would take for closed, or
// if the ports of its server are unknown.
func (p *pod) reportUnexpectedPort() {
	if p.hasUnexpectedPort || p.spec.Spec.HostNetwork {
		return
	}
	for _, server := range p.host.MayListen() {
		if c := p.runtime.containers[server.Container.ID]; c != nil && c.planned == nil && c.image.Description == nil {
			p.hasUnexpectedPort = true
			c.event(corev1.EventTypeNormal, imagemodel.UnexpectedPort,
				"The server's ports are unknown, so a port that the real one opens may be closed here")
			return
		}
	}
	for _, l := range p.host.Listeners() {
		port := l.Addr.Port()
		for c := range p.running {
			if c.image.Description != nil { // a lab states its ports, so nothing about them is a guess
				continue
			}
			if c.processes != l.Owner().Container || netmodel.IsLoopback(l.Addr.Addr()) || mayListen(c.spec(), port) {
				continue
			}
			subject := imagemodel.PortPhrase(port)
			if port == 0 {
				subject = "Every port "
			}
			p.hasUnexpectedPort = true
			c.event(corev1.EventTypeNormal, imagemodel.UnexpectedPort,
				subject+"is open, although the container's spec suggests other ports")
			return
		}
	}
}

// mayListen reports whether a container's spec predicts a port, or predicts nothing.
func mayListen(c *corev1.Container, port uint16) bool {
	if defaults := imagemodel.DefaultPorts(*c, true); len(defaults) > 0 {
		return slices.Contains(defaults, port)
	}
	if len(c.Ports) == 0 || slices.Contains(placeholderPorts(c), port) {
		return true
	}
	words := slices.Concat(c.Command, c.Args)
	for _, variable := range c.Env {
		words = append(words, variable.Value)
	}
	numbers := strings.FieldsFunc(strings.Join(words, " "), func(r rune) bool { return r < '0' || r > '9' })
	return port != 0 && slices.Contains(numbers, strconv.Itoa(int(port)))
}
