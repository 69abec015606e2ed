package trace

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"kuberow/internal/model/importgaps"
	"kuberow/internal/model/netmodel"
	"kuberow/internal/model/netmodel/build"
)

// unknownAddress stands for the address of a name outside the cluster. It is reserved for documentation.
var unknownAddress = netip.MustParseAddr("192.0.2.255")

func (t *tracer) resolve() {
	if addr, err := netip.ParseAddr(t.Host); err == nil {
		t.add(stepDNS, Passed, nil, "%s needs no lookup", addr)
		t.connect(addr.Unmap())
		return
	}
	if addr, ok := t.hostsFile(); ok && t.Kind == "" {
		t.add(stepDNS, Passed, t.cite(podKind, t.local(t.Pod)), "%s is %s in the pod's /etc/hosts", t.Host, addr)
		t.connect(addr)
		return
	}
	search, ndots, usesCluster := t.resolverConfig()
	switch {
	case !usesCluster && t.looksInternal(t.Host):
		t.add(stepDNS, Failed, t.cite(podKind, t.local(t.Pod)), "the pod does not use the cluster's DNS server")
		t.blame("dnsPolicy is %s; use ClusterFirst, or ClusterFirstWithHostNet with hostNetwork",
			t.client.Spec.DNSPolicy)
	case !usesCluster:
		t.leaveCluster(t.Host, nil)
	case t.reachesDNS():
		t.follow(t.model.Resolve(t.Host, search, ndots), search)
	}
}

func (t *tracer) hostsFile() (netip.Addr, bool) {
	host := strings.ToLower(t.Host)
	spec := &t.client.Spec
	if host == "localhost" {
		return netip.MustParseAddr("127.0.0.1"), true
	}
	ownName := host == spec.Hostname || spec.Hostname == "" && host == t.Pod
	if ownName && !spec.HostNetwork {
		return t.from.Addr, true
	}
	for _, alias := range spec.HostAliases {
		if addr, err := netip.ParseAddr(alias.IP); err == nil && slices.Contains(alias.Hostnames, host) {
			return addr, true
		}
	}
	return netip.Addr{}, false
}

// resolverConfig returns what the client's resolv.conf contains.
func (t *tracer) resolverConfig() (search []string, ndots int, usesCluster bool) {
	spec := &t.client.Spec
	ndots = 1
	if spec.DNSPolicy == corev1.DNSClusterFirstWithHostNet ||
		spec.DNSPolicy == corev1.DNSClusterFirst && !spec.HostNetwork {
		search = t.model.Addresses.Search(t.Namespace)
		ndots = 5
		usesCluster = true
	}
	config := ptr.Deref(spec.DNSConfig, corev1.PodDNSConfig{})
	for _, option := range config.Options {
		if n, err := strconv.Atoi(ptr.Deref(option.Value, "")); err == nil && option.Name == "ndots" {
			ndots = n
		}
	}
	usesCluster = usesCluster || slices.Contains(config.Nameservers, t.model.Addresses.DNS.String())
	return append(search, config.Searches...), ndots, usesCluster
}

func (t *tracer) reachesDNS() bool {
	server := t.model.Addresses.DNS
	backends := t.model.NameServers(t.client.Spec.NodeName)
	if len(backends) == 0 || backends[0].Addr.Port() != 53 {
		service := netmodel.Ref{Namespace: "kube-system", Name: "kube-dns"}
		t.add(stepDNS, Failed, t.cite(serviceKind, service), "nothing answers queries to %s on 53/UDP", server)
		t.blame("the Service kube-dns has no ready endpoint on port 53; see kubectl get pods -n kube-system")
		return t.doubt(t.lacksEndpoints(service), t.known.Lacks(serviceResource, service.Namespace))
	}
	flow := netmodel.Flow{From: t.from, To: t.model.Peer(backends[0].Addr.Addr()), Protocol: netmodel.UDP, Port: 53}
	verdict := t.model.Egress(flow)
	direction := "egress"
	if verdict.Allowed && t.model.DNSPods {
		verdict = t.model.Ingress(flow)
		direction = "ingress"
	}
	if verdict.Allowed {
		return true
	}
	t.add(stepDNS, Failed, t.cite(policyKind, verdict.Policies...), "queries to %s on 53/UDP are dropped", server)
	if !t.known.Imported { // another cluster's DNS server may have other labels and ports
		t.result.Fault = DNSBlocked
	}
	t.blame("DNS is blocked by an %s policy; allow UDP and TCP port 53 to k8s-app=kube-dns in kube-system", direction)
	if direction == "ingress" {
		return t.doubtPolicies(verdict, flow.To, flow.From)
	}
	return t.doubtPolicies(verdict, flow.From, flow.To)
}

func (t *tracer) follow(answer netmodel.Answer, search []string) {
	var services []netmodel.Ref
	for _, r := range answer.Records {
		services = append(services, r.Service)
	}
	services = slices.Compact(services)
	objects := t.cite(serviceKind, services...)
	addrs := answer.Addrs()
	name := strings.TrimSuffix(answer.Name, ".")
	switch {
	case len(addrs) > 0:
		t.add(stepDNS, Passed, objects, "%s is %s", name, list(addrs))
		if svc := t.service(services[len(services)-1]); svc != nil && svc.Spec.ClusterIP == corev1.ClusterIPNone {
			t.connectHeadless(svc, addrs)
		} else {
			t.connect(addrs[0])
		}
	case answer.Status == netmodel.Loop:
		t.add(stepDNS, Failed, objects[:min(2, len(objects))], "%s has too many aliases", t.Host)
		t.blame("ExternalName Services refer to each other in a loop")
	case answer.Status == netmodel.Outside && !t.looksInternal(name):
		t.leaveCluster(name, objects)
	case len(services) > 0:
		t.add(stepDNS, Failed, objects, "%s is an alias for %s, which has no address", t.Host, name)
		t.blame("externalName must be an existing full name, such as NAME.NAMESPACE.svc.%s", t.model.Addresses.Domain)
		t.doubt(t.known.Lacks(serviceResource, importgaps.All))
	default:
		t.unknownName(search)
	}
}

// looksInternal reports whether a name was probably meant for a Service, so that no upstream server will know it.
func (t *tracer) looksInternal(name string) bool {
	labels := strings.Split(strings.ToLower(strings.TrimSuffix(name, ".")), ".")
	last := labels[len(labels)-1]
	hasService := len(labels) == 2 && len(t.servicesNamed(labels[0])) > 0
	hasNamespace := slices.ContainsFunc(t.objects.Namespaces, func(n *corev1.Namespace) bool { return n.Name == last })
	if len(labels) > 1 && slices.Contains(commonDomains, last) {
		return hasService && hasNamespace
	}
	return len(labels) == 1 || slices.Contains(labels, "svc") || t.service(t.local(last)) != nil ||
		hasService || hasNamespace
}

// commonDomains keeps nginx.org from being taken for the Service nginx, and go.dev for a name in the namespace dev.
var commonDomains = []string{"com", "org", "net", "io", "dev", "app", "ai", "cloud"}

func (t *tracer) servicesNamed(name string) (refs []netmodel.Ref) {
	for _, svc := range t.objects.Services {
		if svc.Name == name {
			refs = append(refs, build.Ref(svc))
		}
	}
	return refs
}

func (t *tracer) leaveCluster(name string, objects []string) {
	t.add(stepDNS, Unknown, objects, "%s is not a name in the cluster; only an upstream server can resolve it", name)
	_, domain, _ := strings.Cut(name, ".")
	mayBeNamespace := !strings.Contains(domain, ".") && !slices.Contains(commonDomains, domain)
	if mayBeNamespace && t.doubt(t.known.Lacks(serviceResource, domain)) {
		return
	}
	t.deliver(netip.AddrPortFrom(unknownAddress, t.Port))
}

func (t *tracer) unknownName(search []string) {
	ref, hostname := t.intendedService(search)
	first, _, _ := strings.Cut(strings.ToLower(t.Host), ".")
	svc := t.service(ref)
	others := t.servicesNamed(first)
	switch {
	case svc != nil && hostname != "":
		t.blame("%s has no ready endpoint with the hostname %s", t.name(serviceKind, ref), hostname)
	case svc != nil:
		t.blame("a headless Service has records only for ready endpoints; %s", t.whyNoEndpoints(svc, nil))
	case ref.Name != "":
		t.blame("%s was deleted", t.name(serviceKind, ref))
	case len(others) > 0:
		ref = others[0]
		t.blame("the Service is in namespace %s; use %s.%[1]s.svc.%[3]s",
			ref.Namespace, ref.Name, t.model.Addresses.Domain)
	case t.pod(t.local(first)) != nil:
		t.blame("a pod's name is not a DNS name; create a Service with kubectl expose, or trace pod/%s:%d",
			first, t.Port)
	default:
		t.blame("no Service is named %s; check the spelling with kubectl get services -A", first)
	}
	t.add(stepDNS, Failed, t.cite(serviceKind, ref), "%s does not resolve", t.Host)
	switch _, rest, qualified := strings.Cut(t.Host, "."); {
	case svc != nil:
		t.doubt(t.lacksEndpoints(ref))
		t.doubtCause(ref.Namespace)
	case qualified:
		namespace, _, _ := strings.Cut(rest, ".")
		t.doubt(t.known.Lacks(serviceResource, namespace))
	default:
		t.doubt(t.known.Lacks(serviceResource, t.Namespace))
	}
}

// intendedService finds the Service, possibly deleted, that would own the name.
func (t *tracer) intendedService(search []string) (service netmodel.Ref, hostname string) {
	for _, name := range netmodel.Candidates(t.Host, search, 0) {
		relative, ok := strings.CutSuffix(name, ".svc."+netmodel.Canonical(t.model.Addresses.Domain))
		labels := strings.Split(relative, ".")
		if n := len(labels); ok && n >= 2 {
			if ref := (netmodel.Ref{Namespace: labels[n-1], Name: labels[n-2]}); t.row(serviceKind, ref).Revision > 0 {
				return ref, strings.Join(labels[:n-2], ".")
			}
		}
	}
	return netmodel.Ref{}, ""
}
