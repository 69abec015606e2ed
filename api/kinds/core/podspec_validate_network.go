package core

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"kuberow/api/kinds"
	"kuberow/api/kinds/common"
)

// checkNetwork refuses spec.podNetwork, whose feature is off. Like upstream, it also names the settings that would
// conflict with it.
func (c *podCheck) checkNetwork() {
	if c.spec.PodNetwork == nil {
		return
	}
	path := c.path.Child("podNetwork")
	c.forbidden(path, "the NetworkIsolatedPods feature gate is disabled")
	if c.spec.HostNetwork {
		c.forbidden(path, "may not be set when hostNetwork is true")
	}
	if *c.spec.PodNetwork == corev1.PodNetworkIsolated {
		eachContainer(c.spec, c.path, c.checkIsolated)
	}
	c.add(kinds.Late(common.Among(*c.spec.PodNetwork, path, corev1.PodNetworkDefault, corev1.PodNetworkIsolated)...))
}

func (c *podCheck) checkIsolated(ctr *corev1.Container, path *field.Path) {
	refuse := func(set bool, at *field.Path) {
		if set {
			c.forbidden(at, `may not be set when podNetwork is "Isolated"`)
		}
	}
	probe := func(p *corev1.Probe, name string) {
		if p != nil {
			refuse(p.HTTPGet != nil, path.Child(name, "httpGet"))
			refuse(p.TCPSocket != nil, path.Child(name, "tcpSocket"))
			refuse(p.GRPC != nil, path.Child(name, "grpc"))
		}
	}
	hook := func(h *corev1.LifecycleHandler, name string) {
		if h != nil {
			refuse(h.HTTPGet != nil, path.Child("lifecycle", name, "httpGet"))
			refuse(h.TCPSocket != nil, path.Child("lifecycle", name, "tcpSocket"))
		}
	}
	probe(ctr.LivenessProbe, "livenessProbe")
	probe(ctr.ReadinessProbe, "readinessProbe")
	probe(ctr.StartupProbe, "startupProbe")
	if l := ctr.Lifecycle; l != nil {
		hook(l.PostStart, "postStart")
		hook(l.PreStop, "preStop")
	}
	for i, port := range ctr.Ports {
		refuse(port.HostPort > 0, path.Child("ports").Index(i).Child("hostPort"))
	}
}
