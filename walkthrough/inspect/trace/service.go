package trace

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/kubectl/pkg/util/podutils"

	"kuberow/internal/model/importgaps"
	"kuberow/internal/model/netmodel"
	"kuberow/internal/model/netmodel/build"
)

// connect continues a trace once the destination's address is known.
func (t *tracer) connect(addr netip.Addr) {
	to := t.model.Localhost(t.from.Addr, t.Protocol, netip.AddrPortFrom(addr, t.Port))
	fixed := t.model.Addresses
	owner := slices.IndexFunc(t.objects.Services, func(s *corev1.Service) bool {
		return s.Spec.ClusterIP == addr.String()
	})
	entry, proxied := t.model.Entry(to)
	switch f := t.model.Frontend(t.Protocol, to); {
	case f != nil && f.Kind == netmodel.HostPort:
		backends, _ := t.model.Backends(f, t.client.Spec.NodeName) // a host port always has its pod
		t.add(stepService, Passed, nil, "%s is a host port, not a Service", to)
		t.deliver(addresses(backends)...)
	case f != nil && f.Kind == netmodel.HealthCheck:
		t.add(stepService, Passed, t.cite(serviceKind, f.Service),
			"%s is the health check port, and reports %d endpoints on %s", to, len(f.Endpoints), f.Node)
	case f != nil:
		t.enterService(f, t.client.Spec.NodeName)
	case proxied && t.Protocol == netmodel.TCP:
		t.enterProxy(entry, to)
	case owner >= 0:
		t.wrongServicePort(t.objects.Services[owner])
	case fixed.Services.Contains(addr) && t.model.Peer(addr).Pod == nil:
		t.add(stepService, Failed, nil, "no Service has the address %s", addr)
		t.blame("a Service gets a new cluster IP when it is recreated; connect by name")
		t.doubt(t.known.Lacks(serviceResource, importgaps.All))
	default:
		t.deliver(to)
	}
}

func (t *tracer) wrongServicePort(svc *corev1.Service) {
	objects := t.cite(serviceKind, build.Ref(svc))
	if svc.Labels[build.ProxyNameLabel] == build.GatewayProxy {
		t.add(stepGateway, Failed, objects, "no listener is programmed on port %d/%s", t.Port, t.Protocol)
		t.blame("wrong port, or an invalid listener; see kubectl describe gateway")
		return
	}
	if !build.Proxied(svc) {
		t.add(stepService, Failed, objects, "%s is not forwarded", svc.Spec.ClusterIP)
		t.blame("the label %s leaves the Service to another proxy", build.ProxyNameLabel)
		return
	}
	var ports []string
	mistake := "wrong port"
	for _, p := range svc.Spec.Ports {
		ports = append(ports, fmt.Sprintf("%d/%s", p.Port, p.Protocol))
		switch int32(t.Port) {
		case p.Port:
			mistake = "wrong protocol"
		case p.TargetPort.IntVal:
			mistake = fmt.Sprintf("%d is the targetPort, which only the pods listen on", t.Port)
		case p.NodePort:
			mistake = fmt.Sprintf("%d is the nodePort, which works only on a node's address", t.Port)
		}
	}
	t.add(stepService, Failed, objects, "there is no port %d/%s", t.Port, t.Protocol)
	t.blame("%s; the Service has %s", mistake, list(ports))
}

func (t *tracer) enterService(f *netmodel.Frontend, node string) {
	svc := t.service(f.Service)
	i := slices.IndexFunc(svc.Spec.Ports, func(p corev1.ServicePort) bool { return p.Name == f.PortName })
	port := &svc.Spec.Ports[i]
	t.via = f.Service
	t.add(stepService, Passed, t.cite(serviceKind, f.Service), "port %d/%s forwards to targetPort %s",
		port.Port, port.Protocol, port.TargetPort.String())
	backends, err := t.model.Backends(f, node)
	objects := t.citeSlices(svc)
	switch {
	case errors.Is(err, netmodel.ErrNoLocalEndpoints) && f.Node != "":
		t.add(stepSlice, Failed, objects, "no ready endpoint is on %s, so packets are dropped", f.Node)
		t.blame("externalTrafficPolicy is Local, and the Service's pods run on other nodes")
	case errors.Is(err, netmodel.ErrNoLocalEndpoints):
		t.add(stepSlice, Failed, objects, "no ready endpoint is on %s, so packets are dropped", node)
		t.blame("internalTrafficPolicy is Local, and the Service's pods run on other nodes")
	case err != nil:
		t.add(stepSlice, Failed, objects, "there are no ready endpoints, so connections are refused")
		t.blame("%s", t.whyNoEndpoints(svc, port))
	case backends[0].Draining:
		t.add(stepSlice, Passed, objects, "terminating, but still serving: %s", list(addresses(backends)))
		t.deliver(addresses(backends)...)
	default:
		t.add(stepSlice, Passed, objects, "ready: %s", list(addresses(backends)))
		t.deliver(addresses(backends)...)
	}
	if errors.Is(err, netmodel.ErrNoLocalEndpoints) && t.expectsLocalPod(svc, port, node) {
		t.result.Fault = PodFault
	}
	if err != nil {
		t.doubt(t.lacksEndpoints(f.Service))
		t.doubtCause(f.Service.Namespace)
	}
}

func (t *tracer) connectHeadless(svc *corev1.Service, addrs []netip.Addr) {
	var endpoints []netip.AddrPort
	for _, addr := range addrs {
		endpoints = append(endpoints, netip.AddrPortFrom(addr, t.Port))
	}
	t.add(stepService, Passed, t.cite(serviceKind, build.Ref(svc)), "headless, so port %d is not translated", t.Port)
	t.add(stepSlice, Passed, t.citeSlices(svc), "published: %s", list(addrs))
	t.deliver(endpoints...)
}

func addresses(backends []netmodel.Backend) (addrs []netip.AddrPort) {
	for _, b := range backends {
		addrs = append(addrs, b.Addr)
	}
	return addrs
}

// citeSlices cites the most recently changed EndpointSlices of a Service, or the Service if it has none.
func (t *tracer) citeSlices(svc *corev1.Service) []string {
	var refs []netmodel.Ref
	for _, slice := range t.objects.EndpointSlices {
		if slice.Namespace == svc.Namespace && slice.Labels[discoveryv1.LabelServiceName] == svc.Name {
			refs = append(refs, build.Ref(slice))
		}
	}
	if len(refs) == 0 {
		return t.cite(serviceKind, build.Ref(svc))
	}
	slices.SortStableFunc(refs, func(a, b netmodel.Ref) int {
		return cmp.Compare(t.row(sliceKind, b).Revision, t.row(sliceKind, a).Revision)
	})
	return t.cite(sliceKind, refs[:min(3, len(refs))]...)
}

// whyNoEndpoints diagnoses a Service, or one of its ports if port is not nil.
func (t *tracer) whyNoEndpoints(svc *corev1.Service, port *corev1.ServicePort) string {
	if len(svc.Spec.Selector) == 0 {
		t.result.Fault = EndpointFault
		return "the Service has no selector, and no EndpointSlice lists a ready endpoint under the port's name"
	}
	selector := labels.SelectorFromValidatedSet(svc.Spec.Selector)
	pods := t.selectedPods(svc)
	t.result.Fault = PodFault
	if len(pods) == 0 {
		return fmt.Sprintf("the selector %s matches no pod in namespace %s%s", selector, svc.Namespace, t.nearMiss(svc))
	}
	pods = slices.DeleteFunc(pods, func(p *corev1.Pod) bool { return !hasPort(p, port) })
	switch {
	case len(pods) == 0:
		t.result.Fault = PortFault
		return fmt.Sprintf("wrong targetPort: no selected pod has a %s port named %q",
			port.Protocol, port.TargetPort.StrVal)
	case !slices.ContainsFunc(pods, isReady):
		return fmt.Sprintf("no ready pod matches %s; %s is not ready: %s",
			selector, t.name(podKind, build.Ref(pods[0])), podState(pods[0]))
	}
	return "a selected pod is ready, but the EndpointSlice controller has not listed it yet; see kuberow controllers"
}

// hasPort reports whether a pod can be an endpoint of a Service's port, which may be nil.
func hasPort(pod *corev1.Pod, port *corev1.ServicePort) bool {
	return port == nil || port.TargetPort.Type == intstr.Int ||
		slices.ContainsFunc(build.ContainerPorts(pod), func(p corev1.ContainerPort) bool {
			return p.Name == port.TargetPort.StrVal && p.Protocol == port.Protocol
		})
}

func (t *tracer) selectedPods(svc *corev1.Service) []*corev1.Pod {
	selector := labels.SelectorFromValidatedSet(svc.Spec.Selector)
	return slices.DeleteFunc(slices.Clone(t.objects.Pods), func(p *corev1.Pod) bool {
		return p.Namespace != svc.Namespace || !selector.Matches(labels.Set(p.Labels))
	})
}

// expectsLocalPod reports whether a Service has a pod on a node, or one that may still be scheduled there.
func (t *tracer) expectsLocalPod(svc *corev1.Service, port *corev1.ServicePort, node string) bool {
	return len(svc.Spec.Selector) > 0 && slices.ContainsFunc(t.selectedPods(svc), func(p *corev1.Pod) bool {
		return hasPort(p, port) && (p.Spec.NodeName == node || p.Spec.NodeName == "")
	})
}

// nearMiss describes the pod whose labels are most like the selector, if there is one.
func (t *tracer) nearMiss(svc *corev1.Service) (hint string) {
	best := 0
	for _, pod := range t.objects.Pods {
		if pod == t.client || pod.Namespace != svc.Namespace {
			continue
		}
		score := 0
		for key, value := range pod.Labels {
			if wanted, ok := svc.Spec.Selector[key]; ok && wanted == value || value == svc.Name {
				score += 2
			} else if ok {
				score++
			}
		}
		if score > best {
			best = score
			hint = fmt.Sprintf("; pod/%s has %s", pod.Name, labels.Set(pod.Labels))
		}
	}
	return hint
}

func isReady(pod *corev1.Pod) bool {
	return pod.DeletionTimestamp == nil && podutils.IsPodReady(pod)
}

// podState explains why a pod is not ready.
func podState(pod *corev1.Pod) string {
	switch {
	case pod.DeletionTimestamp != nil:
		return "it is terminating"
	case pod.Spec.NodeName == "":
		return "it has not been scheduled"
	}
	for _, c := range pod.Status.ContainerStatuses {
		switch {
		case c.State.Waiting != nil:
			return fmt.Sprintf("container %s is waiting (%s)", c.Name, c.State.Waiting.Reason)
		case c.State.Terminated != nil:
			return fmt.Sprintf("container %s exited with status %d", c.Name, c.State.Terminated.ExitCode)
		case !c.Ready:
			return fmt.Sprintf("container %s has not passed its startup or readiness probe", c.Name)
		}
	}
	return fmt.Sprintf("its phase is %s; see its conditions with kubectl describe", pod.Status.Phase)
}
