package simulator

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"kuberow/simulator/internal/vfs"
)

const (
	maxHostname = 63
	maxEtcBytes = 64 << 10
)

// etcFiles returns the files that a kubelet writes for each pod.
func (p *pod) etcFiles() *vfs.Volume {
	if p.etc == nil {
		p.etc = vfs.NewDeferred(maxEtcBytes, p.etcEntries)
	}
	return p.etc
}

func (p *pod) etcEntries() []vfs.Entry {
	file := func(name, content string) vfs.Entry {
		return vfs.Entry{Path: name, Mode: 0o644, ModTime: p.created, Data: []byte(content)}
	}
	return []vfs.Entry{
		file("hostname", p.hostname()+"\n"), file("hosts", p.hostsFile()), file("resolv.conf", p.resolvConf()),
	}
}

func (p *pod) hostname() string {
	switch spec := &p.spec.Spec; {
	case spec.HostNetwork:
		return spec.NodeName
	case spec.HostnameOverride != nil:
		return *spec.HostnameOverride
	case ptr.Deref(spec.SetHostnameAsFQDN, false):
		return p.names()[0]
	}
	return p.shortName()
}

func (p *pod) shortName() string {
	name := cmp.Or(p.spec.Spec.Hostname, p.spec.Name)
	return strings.TrimRight(name[:min(len(name), maxHostname)], "-.")
}

// names returns the fully qualified name, if the pod has one, and the short name.
func (p *pod) names() []string {
	name := p.shortName()
	domain := p.runtime.config.Cluster.ClusterDomain
	if sub := p.spec.Spec.Subdomain; sub != "" {
		return []string{name + "." + sub + "." + p.spec.Namespace + ".svc." + domain, name}
	}
	return []string{name}
}

func (p *pod) hostsFile() string {
	names := p.names()
	if !slices.Contains(names, p.hostname()) {
		names = []string{p.hostname()}
	}
	text := "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\n" +
		fmt.Sprintf("%s\t%s\n", p.address(), strings.Join(names, "\t"))
	for i, alias := range p.spec.Spec.HostAliases {
		if i == 0 {
			text += "\n# Entries added by HostAliases.\n"
		}
		text += alias.IP + "\t" + strings.Join(alias.Hostnames, "\t") + "\n"
	}
	return text
}

func (p *pod) resolvConf() (text string) {
	servers, search, options := p.resolver()
	if len(search) > 0 {
		text = "search " + strings.Join(search, " ") + "\n"
	}
	for _, server := range servers {
		text += "nameserver " + server + "\n"
	}
	if len(options) > 0 {
		text += "options " + strings.Join(options, " ") + "\n"
	}
	return text
}

// nodeDNS is what the kubelet's configuration said when a pod started.
type nodeDNS struct {
	servers []string
	domain  string
}

// resolver applies dnsPolicy and dnsConfig. A simulated node has no name server of its own.
func (p *pod) resolver() (servers, search, options []string) {
	spec := &p.spec.Spec
	cluster := p.runtime.config.Cluster
	policy := cmp.Or(spec.DNSPolicy, corev1.DNSClusterFirst)
	domain := cluster.ClusterDomain
	clusterDNS := []string{cluster.ClusterDNS}
	if p.dns != nil {
		clusterDNS = slices.Clone(p.dns.servers)
		domain = p.dns.domain
	}
	if policy == corev1.DNSClusterFirstWithHostNet || policy == corev1.DNSClusterFirst && !spec.HostNetwork {
		servers = clusterDNS
		options = []string{"ndots:5"}
		search = []string{p.spec.Namespace + ".svc." + domain, "svc." + domain, domain}
	}
	extra := ptr.Deref(spec.DNSConfig, corev1.PodDNSConfig{})
	for _, o := range extra.Options {
		options = slices.DeleteFunc(options, func(old string) bool { return strings.HasPrefix(old, o.Name+":") })
		options = append(options, strings.TrimSuffix(o.Name+":"+ptr.Deref(o.Value, ""), ":"))
	}
	return append(servers, extra.Nameservers...), append(search, extra.Searches...), options
}
