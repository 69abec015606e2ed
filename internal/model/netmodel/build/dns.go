package build

import (
	"cmp"
	"net/netip"
	"strings"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"kuberow/internal/model/netmodel"
)

// DNSPods is the annotation of the Service kube-dns that sets netmodel.Model.DNSPods.
const DNSPods = "kuberow.dev/dns-pods"

// dashes turns an address into a DNS label.
var dashes = strings.NewReplacer(".", "-", ":", "-")

func (b *builder) addRecords() {
	version := netmodel.Canonical("dns-version." + b.model.Addresses.Domain)
	b.addRecord(netmodel.Ref{}, netmodel.Record{Name: version, Type: netmodel.TXT, Target: "1.1.0"})
	// Configuration files often name the DNS server by the Service that it has in other clusters.
	dns := netmodel.Ref{Namespace: metav1.NamespaceSystem, Name: "kube-dns"}
	if svc := b.services[dns]; svc == nil {
		b.addHost(netmodel.Ref{}, b.serviceName(dns), b.model.Addresses.DNS)
	} else {
		b.model.DNSPods = svc.Annotations[DNSPods] == "true"
	}
	for _, svc := range b.Services {
		b.addServiceRecords(svc)
	}
}

func (b *builder) serviceName(service netmodel.Ref) string {
	return netmodel.Canonical(service.Name + "." + service.Namespace + ".svc." + b.model.Addresses.Domain)
}

func (b *builder) addServiceRecords(svc *corev1.Service) {
	service := Ref(svc)
	name := b.serviceName(Ref(svc))
	if svc.Spec.Type == corev1.ServiceTypeExternalName {
		target := netmodel.Canonical(svc.Spec.ExternalName)
		b.addRecord(service, netmodel.Record{Name: name, Type: netmodel.CNAME, Target: target})
		return
	}
	if svc.Spec.ClusterIP != corev1.ClusterIPNone {
		for _, ip := range append([]string{svc.Spec.ClusterIP}, svc.Spec.ClusterIPs...) {
			b.addHost(service, name, parseAddr(ip))
		}
		for _, port := range svc.Spec.Ports {
			b.addSRV(service, port.Name, protocol(&port.Protocol), port.Port, name)
		}
	}
	for _, slice := range b.slices[service] {
		for _, e := range slice.Endpoints {
			if endpointAddr(e).IsValid() && (ptr.Deref(e.Conditions.Ready, true) || svc.Spec.PublishNotReadyAddresses) {
				b.addEndpointRecords(svc, slice.Ports, e)
			}
		}
	}
}

// addEndpointRecords names an endpoint below its Service. As in CoreDNS, the Service need not be headless for that.
func (b *builder) addEndpointRecords(svc *corev1.Service, ports []discoveryv1.EndpointPort, e discoveryv1.Endpoint) {
	service := Ref(svc)
	name := b.serviceName(Ref(svc))
	addr := endpointAddr(e)
	host := cmp.Or(ptr.Deref(e.Hostname, ""), dashes.Replace(addr.String())) + "." + name
	if svc.Spec.ClusterIP != corev1.ClusterIPNone {
		b.addRecord(service, netmodel.AddressRecord(host, addr))
		return
	}
	b.addRecord(service, netmodel.AddressRecord(name, addr))
	b.addHost(service, host, addr)
	for _, port := range ports {
		if port.Port != nil {
			b.addSRV(service, ptr.Deref(port.Name, ""), protocol(port.Protocol), *port.Port, host)
		}
	}
	if len(ports) == 0 {
		b.addSRV(service, "", netmodel.TCP, 0, host)
	}
}

func (b *builder) addHost(service netmodel.Ref, name string, addr netip.Addr) {
	if addr.IsValid() {
		b.addRecord(service, netmodel.AddressRecord(name, addr))
		b.addRecord(service, netmodel.Record{Name: netmodel.ReverseName(addr), Type: netmodel.PTR, Target: name})
	}
}

// addSRV also adds the record under the Service's own name, where StatefulSet members look for their peers.
func (b *builder) addSRV(service netmodel.Ref, portName string, p netmodel.Protocol, port int32, target string) {
	r := netmodel.Record{Name: b.serviceName(service), Type: netmodel.SRV, Port: uint16(port), Target: target}
	b.addRecord(service, r)
	if portName != "" {
		r.Name = netmodel.Canonical("_" + portName + "._" + string(p) + "." + r.Name)
		b.addRecord(service, r)
	}
}

func (b *builder) addRecord(service netmodel.Ref, r netmodel.Record) {
	r.Service = service
	if !b.records[r] {
		b.records[r] = true
		b.model.Records = append(b.model.Records, r)
	}
}
