package hostnet

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"kuberow/internal/model/addons"
	"kuberow/internal/model/netmodel"
	"kuberow/internal/model/netmodel/build"
)

// URL is a way to reach a Service port or an Ingress rule from the host.
type URL struct {
	URL     string `json:"url"`
	Target  string `json:"target"`            // the port or rule
	Warning string `json:"warning,omitempty"` // why requests will fail for now
}

// SyncService opens and closes a Service's listeners, and returns an error for each port that is unavailable.
// svc is nil if the Service has been deleted.
func (g *Gateway) SyncService(ref netmodel.Ref, svc *corev1.Service) []error {
	if svc != nil && svc.Labels[build.ProxyNameLabel] == build.GatewayProxy {
		return nil // the ports that RouteURLs opened last as long as the Gateway's Service
	}
	var wanted []binding
	if svc != nil && build.Proxied(svc) {
		for _, port := range svc.Spec.Ports {
			wanted = append(wanted, g.serviceBindings(svc, port)...)
		}
		wanted = append(wanted, g.nodeBindings(svc)...)
	}
	g.keepOnly(ref, wanted)
	return g.openFixed(wanted)
}

// openFixed does not report privileged ports, since it is normal to run without the right to bind them.
func (g *Gateway) openFixed(bindings []binding) (failures []error) {
	for _, b := range bindings {
		if b.port == 0 || g.config.NoFixedPorts {
			continue
		}
		_, err := g.open(b)
		if privileged := b.port < 1024 && errors.Is(err, os.ErrPermission); err != nil && !privileged {
			failures = append(failures, err)
		}
	}
	return failures
}

// serviceBindings returns the bindings of a Service port, best first.
func (g *Gateway) serviceBindings(svc *corev1.Service, port corev1.ServicePort) (bindings []binding) {
	hostPorts := []int32{port.NodePort, 0}
	// A substituted Service leaves ports 80 and 443 to the Ingresses.
	if build.Balanced(svc) && !addons.Substituted(svc) && g.admitsHost(svc.Spec.LoadBalancerSourceRanges) {
		hostPorts = slices.Insert(hostPorts, 0, port.Port)
	}
	clusterIP, _ := netip.ParseAddr(svc.Spec.ClusterIP)
	for _, hostPort := range slices.Compact(hostPorts) {
		bindings = append(bindings, binding{
			port: uint16(hostPort), frontend: netip.AddrPortFrom(clusterIP, uint16(port.Port)),
			seenAs: masquerade(svc, g.config.Nodes...),
		}.of(svc, port))
	}
	return bindings
}

func (g *Gateway) admitsHost(sourceRanges []string) bool {
	return len(sourceRanges) == 0 || slices.ContainsFunc(sourceRanges, func(text string) bool {
		prefix, err := netip.ParsePrefix(strings.TrimSpace(text))
		return err == nil && (prefix.Contains(loopback) || prefix.Contains(g.config.Model().Addresses.External))
	})
}

// ServiceURLs returns a URL for each port of a Service, or only for the port with the given name or number.
func (g *Gateway) ServiceURLs(svc *corev1.Service, only string) (urls []URL, err error) {
	if err := checkProxied(svc); err != nil {
		return nil, err
	}
	var known []string
	for _, port := range svc.Spec.Ports {
		u := URL{Target: strings.TrimSpace(fmt.Sprintf("%d/%s %s", port.Port, port.Protocol, port.Name))}
		known = append(known, u.Target)
		selected := only == "" || only == port.Name || only == strconv.Itoa(int(port.Port))
		if !selected || port.Protocol == corev1.ProtocolSCTP {
			continue
		}
		bindings := g.serviceBindings(svc, port)
		if u.URL, err = g.openFirst(portScheme(port), bindings...); err != nil {
			return nil, err
		}
		m := g.config.Model()
		if f := m.Frontend(bindings[0].protocol, bindings[0].frontend); f == nil || len(f.Endpoints) == 0 {
			u.Warning = noEndpoints(build.Ref(svc))
		} else {
			u.Warning = g.policyProblem(m, m.Addresses.External, f)
		}
		urls = append(urls, u)
	}
	if len(urls) == 0 {
		return nil, fmt.Errorf("service/%s has no matching TCP or UDP port; it has %s",
			svc.Name, strings.Join(known, ", "))
	}
	return urls, nil
}

func checkProxied(svc *corev1.Service) error {
	switch {
	case svc.Spec.Type == corev1.ServiceTypeExternalName:
		return fmt.Errorf("service/%s is only a DNS alias for %s", svc.Name, svc.Spec.ExternalName)
	case svc.Spec.ClusterIP == corev1.ClusterIPNone:
		return fmt.Errorf("service/%s is headless, so it has no address; use kubectl port-forward", svc.Name)
	case svc.Labels[build.ProxyNameLabel] == build.GatewayProxy:
		return fmt.Errorf("service/%s only reserves the address of a Gateway; use kuberow url gateway/NAME", svc.Name)
	case !build.Proxied(svc):
		return fmt.Errorf("service/%s is left to another proxy by the label %s", svc.Name, build.ProxyNameLabel)
	}
	return nil
}

func portScheme(port corev1.ServicePort) string {
	if port.Protocol == corev1.ProtocolUDP {
		return "udp"
	}
	name, _, _ := strings.Cut(ptr.Deref(port.AppProtocol, port.Name), "-")
	return scheme(name == "https" || name != "http" && port.Port == 443)
}

// policyProblem names a policy that blocks a source from one of f's endpoints, or returns "".
func (g *Gateway) policyProblem(m *netmodel.Model, source netip.Addr, f *netmodel.Frontend) string {
	for _, e := range f.Endpoints {
		if problem := g.blockingPolicy(m, source, f.Protocol, e.Addr); problem != "" {
			return problem
		}
	}
	return ""
}

// blockingPolicy is policyProblem for one endpoint.
func (g *Gateway) blockingPolicy(
	m *netmodel.Model, source netip.Addr, protocol netmodel.Protocol, endpoint netip.AddrPort,
) string {
	to := m.Peer(endpoint.Addr())
	verdict := m.Ingress(netmodel.Flow{From: m.Peer(source), To: to, Protocol: protocol, Port: endpoint.Port()})
	enforced := g.config.Policies == nil || g.config.Policies.PolicyError() == nil
	if verdict.Allowed || !enforced {
		return ""
	}
	return fmt.Sprintf("NetworkPolicy %s blocks these connections, which reach pod %s from %s",
		verdict.Policies[0], to.Pod.Name, source)
}

// openFirst returns the URL of the first binding that can be opened.
func (g *Gateway) openFirst(scheme string, bindings ...binding) (url string, err error) {
	for _, b := range bindings {
		var port uint16
		if port, err = g.open(b); err == nil {
			return scheme + "://" + netip.AddrPortFrom(loopback, port).String(), nil
		}
	}
	return "", err
}
