package proxy

import (
	"cmp"
	"net/netip"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"kuberow/internal/network/netmodel"
)

func (t Table) model(addresses netmodel.Addresses) *netmodel.Model {
	m := &netmodel.Model{Addresses: addresses}
	for _, s := range t.Services {
		m.Records = append(m.Records, s.records(netmodel.Canonical(s.Name+"."+s.Namespace+".svc."+addresses.Domain))...)
		if ip, err := netip.ParseAddr(s.ClusterIP); err == nil {
			for _, p := range s.Ports {
				m.Frontends = append(m.Frontends, s.frontend(ip, p))
			}
		}
	}
	return m
}

func (s Service) frontend(ip netip.Addr, p Port) netmodel.Frontend {
	f := netmodel.Frontend{
		Kind: netmodel.ClusterIP, Service: netmodel.Ref{Namespace: s.Namespace, Name: s.Name}, PortName: p.Name,
		Protocol: netmodel.Protocol(p.Protocol), Addr: netip.AddrPortFrom(ip, uint16(p.Port)), Endpoints: p.backends(),
	}
	if s.Affinity {
		f.Affinity = time.Duration(corev1.DefaultClientIPServiceAffinitySeconds) * time.Second
	}
	return f
}

func (p Port) backends() (backends []netmodel.Backend) {
	for _, endpoint := range p.Endpoints {
		if addr, err := netip.ParseAddrPort(endpoint); err == nil {
			backends = append(backends, netmodel.Backend{Addr: addr})
		}
	}
	return backends
}

func (s Service) records(name string) (records []netmodel.Record) {
	if s.ExternalName != "" {
		return []netmodel.Record{{Name: name, Type: netmodel.CNAME, Target: netmodel.Canonical(s.ExternalName)}}
	}
	if ip, err := netip.ParseAddr(s.ClusterIP); err == nil {
		return s.hostRecords(name, name, ip)
	}
	for _, h := range s.Hosts {
		if ip, err := netip.ParseAddr(h.IP); err == nil {
			host := cmp.Or(h.Hostname, strings.ReplaceAll(h.IP, ".", "-")) + "." + name
			records = append(append(records, netmodel.AddressRecord(name, ip)), s.hostRecords(name, host, ip)...)
		}
	}
	return records
}

func (s Service) hostRecords(service, host string, ip netip.Addr) []netmodel.Record {
	records := []netmodel.Record{
		netmodel.AddressRecord(host, ip), {Name: netmodel.ReverseName(ip), Type: netmodel.PTR, Target: host},
	}
	for _, p := range s.Ports {
		port := uint16(p.Port)
		if backends := p.backends(); s.ClusterIP == "" && len(backends) > 0 {
			port = backends[0].Addr.Port()
		}
		if p.Name != "" {
			name := "_" + p.Name + "._" + strings.ToLower(p.Protocol) + "." + service
			records = append(records, netmodel.Record{Name: name, Type: netmodel.SRV, Target: host, Port: port})
		}
	}
	return records
}
