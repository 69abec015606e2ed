package trace

import (
	"fmt"
	"regexp"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"kuberow/internal/model/addons"
	"kuberow/internal/model/imagemodel"
	"kuberow/internal/model/importgaps"
	"kuberow/internal/model/netmodel"
	"kuberow/internal/model/netmodel/build"
)

// checkPort judges whether anything listens. The database holds no sockets, so it relies on the pod's spec, and
// on what the simulator has reported.
func (t *tracer) checkPort(f netmodel.Flow) {
	port := portName(int32(f.Port), corev1.Protocol(f.Protocol))
	name := t.peerName(f.To)
	isPort := func(p netmodel.NamedPort) bool { return p.Port == f.Port && p.Protocol == f.Protocol }
	switch {
	case t.via == netmodel.Ref{Namespace: "default", Name: "kubernetes"}:
		t.add(stepPort, Passed, nil, "the API server listens on %s", port)
	case t.model.IsNode(f.To.Addr):
		t.add(stepPort, Unknown, nil, "%s is not a node port; only a program on the node's network could listen", port)
	case f.To.Pod == nil:
		t.add(stepPort, Unknown, nil, "%s is not a pod, so its ports are unknown", name)
		if f.To.Addr != unknownAddress {
			t.doubt(t.known.Lacks(podResource, importgaps.All))
		}
	case !f.To.Pod.Builtin:
		t.checkPodPort(t.pod(f.To.Pod.Ref), port, f.Port)
	case slices.ContainsFunc(f.To.Pod.Ports, isPort):
		t.add(stepPort, Passed, nil, "%s listens on %s", name, port)
	default:
		t.add(stepPort, Failed, nil, "%s does not listen on %s", name, port)
		t.blame("wrong port; DNS uses 53, and Ingress uses TCP ports 80 and 443")
	}
}

func (t *tracer) checkPodPort(pod *corev1.Pod, port string, number uint16) {
	objects := t.cite(podKind, build.Ref(pod))
	name := t.name(podKind, build.Ref(pod))
	declared := declaredPorts(pod)
	defaults := defaultPorts(pod, servers(pod)...)
	isCustom := func(c corev1.Container) bool { return len(defaultPorts(pod, c)) == 0 }
	hasUnknownPorts := func(c corev1.Container) bool { return len(c.Ports) == 0 && isCustom(c) }
	onlyDeclared := slices.Contains(declared, port) && !slices.ContainsFunc(servers(pod), isCustom)
	known := slices.Compact(slices.Sorted(slices.Values(slices.Concat(declared, defaults))))
	running := func(c corev1.ContainerStatus) bool { return c.State.Running != nil }
	switch {
	case !slices.ContainsFunc(slices.Concat(pod.Status.ContainerStatuses, pod.Status.InitContainerStatuses), running):
		t.add(stepPort, Failed, objects, "%s has no running container", name)
		t.result.Fault = PodFault
		t.blame("%s", podState(pod))
	case port == portName(int32(number), corev1.ProtocolTCP) && t.isLoopbackOnly(pod, number):
		t.add(stepPort, Failed, objects, "%s listens on %s only at a loopback address", name, port)
		t.result.Fault = LoopbackFault
		t.blame("the server listens only on 127.0.0.1, which other pods cannot reach; it must listen on 0.0.0.0")
	case t.hasUnexpectedPort(pod):
		t.add(stepPort, Unknown, objects, "%s may have other ports than its spec suggests, so it may listen on %s",
			name, port)
	case slices.Contains(defaults, port):
		t.add(stepPort, Passed, objects, "the image of %s listens on %s", name, port)
	case onlyDeclared && addons.Simulated(pod):
		t.add(stepPort, Failed, append(t.cite(serviceKind, t.via), objects...),
			"%s declares %s, but its image does not listen on it", name, port)
		t.blamePort(port, defaults)
	case onlyDeclared:
		t.add(stepPort, Unknown, objects, "%s declares %s, but its image normally listens on %s",
			name, port, list(defaults))
	case slices.Contains(declared, port):
		t.add(stepPort, Passed, objects, "%s declares %s", name, port)
	case len(known) == 0, mentions(pod, number):
		t.add(stepPort, Unknown, objects, "%s does not declare %s, but may listen on it", name, port)
	case slices.ContainsFunc(servers(pod), hasUnknownPorts):
		t.add(stepPort, Unknown, objects, "%s has %s, not %s, but one of its containers declares no ports",
			name, list(known), port)
	case !addons.Simulated(pod) && !t.guessesPorts: // only the simulator would have reported another port
		t.add(stepPort, Unknown, objects, "%s likely listens on %s, not %s", name, list(known), port)
	default:
		t.add(stepPort, Failed, append(t.cite(serviceKind, t.via), objects...), "%s declares no port %s", name, port)
		t.blamePort(port, known)
	}
}

// GuessPorts makes a trace fail at a port that the spec of a real pod does not suggest.
// The caller must present that as a guess.
func (s *Snapshot) GuessPorts() { s.guessesPorts = true }

func (t *tracer) blamePort(port string, known []string) {
	if t.via.Name != "" {
		t.blame("wrong targetPort: the Service forwards to %s, but the pod has %s", port, list(known))
	} else {
		t.blame("wrong port: the pod has %s", list(known))
	}
}

func portName(number int32, protocol corev1.Protocol) string {
	return fmt.Sprintf("%d/%s", number, protocol)
}

func declaredPorts(pod *corev1.Pod) (ports []string) {
	for _, p := range build.ContainerPorts(pod) {
		ports = append(ports, portName(p.ContainerPort, p.Protocol))
	}
	return ports
}

// servers returns the containers that may listen: the regular ones and the sidecars.
func servers(pod *corev1.Pod) []corev1.Container {
	return append(slices.DeleteFunc(slices.Clone(pod.Spec.InitContainers), func(c corev1.Container) bool {
		return c.RestartPolicy == nil || *c.RestartPolicy != corev1.ContainerRestartPolicyAlways
	}), pod.Spec.Containers...)
}

// defaultPorts returns the ports of the containers that run a known image with its default configuration. kubectl run
// declares no port by default, so without these the most common wrong targetPort would go unnoticed.
func defaultPorts(pod *corev1.Pod, containers ...corev1.Container) (ports []string) {
	for _, c := range containers {
		for _, port := range imagemodel.DefaultPorts(c, addons.Simulated(pod)) {
			ports = append(ports, portName(int32(port), corev1.ProtocolTCP))
		}
	}
	return ports
}

// mentions reports whether a container's command, environment or probes contain a port number.
func mentions(pod *corev1.Pod, port uint16) bool {
	var words []string
	for _, c := range servers(pod) {
		words = slices.Concat(words, c.Command, c.Args,
			probeTarget(c.StartupProbe), probeTarget(c.ReadinessProbe), probeTarget(c.LivenessProbe))
		for _, variable := range c.Env {
			words = append(words, variable.Value)
		}
	}
	return slices.ContainsFunc(words, regexp.MustCompile(fmt.Sprintf(`\b%d\b`, port)).MatchString)
}

// probeTarget returns the port or the command of a probe, which may be nil.
func probeTarget(p *corev1.Probe) []string {
	switch {
	case p == nil:
	case p.HTTPGet != nil:
		return []string{p.HTTPGet.Port.String()}
	case p.TCPSocket != nil:
		return []string{p.TCPSocket.Port.String()}
	case p.GRPC != nil:
		return []string{fmt.Sprint(p.GRPC.Port)}
	case p.Exec != nil:
		return p.Exec.Command
	}
	return nil
}
