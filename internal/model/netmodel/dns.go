package netmodel

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
)

// RecordType is a DNS record type, with the value that it has on the wire.
type RecordType uint16

// The types that the cluster's zone contains, and the query for all of them.
const (
	A     RecordType = 1
	CNAME RecordType = 5
	PTR   RecordType = 12
	TXT   RecordType = 16
	AAAA  RecordType = 28
	SRV   RecordType = 33
	ANY   RecordType = 255
)

// TTL is the lifetime of every record in seconds, as kubeadm configures CoreDNS.
const TTL = 30

// maxAliases bounds a chain of ExternalName Services.
const maxAliases = 8

// Record is a DNS record. Names are in lower case and end with a dot.
type Record struct {
	Name    string
	Type    RecordType
	Addr    netip.Addr `json:",omitzero"`  // A, AAAA
	Target  string     `json:",omitempty"` // CNAME, PTR, SRV; the text of TXT
	Port    uint16     `json:",omitempty"` // SRV
	Service Ref        `json:",omitzero"`
}

// Status is the outcome of a DNS query.
type Status int

// The outcomes.
const (
	Found    Status = iota // NOERROR; there may be no record of the requested type
	NotFound               // NXDOMAIN
	Outside                // query an upstream server for Answer.Name, and append its records
	Loop                   // SERVFAIL: ExternalName Services refer to each other
)

// Answer is the response to a DNS query.
type Answer struct {
	Status  Status
	Name    string   // the name that was reached after following aliases
	Records []Record // aliases come first
	Extra   []Record // the addresses of SRV targets
}

// Addrs returns the addresses in the answer section.
func (a Answer) Addrs() (addrs []netip.Addr) {
	for _, r := range a.Records {
		if r.Addr.IsValid() {
			addrs = append(addrs, r.Addr)
		}
	}
	return addrs
}

// NameServers returns the servers that can receive a query that a client on a node sends to Addresses.DNS.
func (m *Model) NameServers(node string) []Backend {
	addr := netip.AddrPortFrom(m.Addresses.DNS, 53)
	if !m.DNSPods {
		return []Backend{{Addr: addr}}
	}
	f := m.Frontend(UDP, addr)
	if f == nil {
		return nil
	}
	backends, _ := m.Backends(f, node) // none after an error
	return backends
}

// Lookup answers a query for an absolute name, as specified by Kubernetes DNS-Based Service Discovery 1.1.0.
func (m *Model) Lookup(name string, t RecordType) Answer {
	answer := Answer{Name: Canonical(name)}
	for range maxAliases {
		var records []Record
		records, answer.Status = m.recordsAt(answer.Name)
		if len(records) > 0 && records[0].Type == CNAME && t != CNAME {
			answer.Records = append(answer.Records, records[0])
			answer.Name = records[0].Target
			continue
		}
		for _, r := range keep(records, func(r Record) bool { return r.Type == t || t == ANY }) {
			answer.Records = append(answer.Records, r)
			if r.Type == SRV {
				isAddress := func(r Record) bool { return r.Addr.IsValid() }
				answer.Extra = append(answer.Extra, keep(m.index().records[r.Target], isAddress)...)
			}
		}
		return answer
	}
	answer.Status = Loop
	return answer
}

func (m *Model) recordsAt(name string) ([]Record, Status) {
	zone := "." + Canonical(m.Addresses.Domain)
	records, exists := m.index().records[name]
	switch {
	case len(records) > 0:
		return records, Found
	case !strings.HasSuffix("."+name, zone):
		if m.ownsReverse(name) {
			return nil, NotFound
		}
		return nil, Outside
	case exists || name == "pod"+zone:
		return nil, Found
	}
	if relative, ok := strings.CutSuffix(name, ".pod"+zone); ok {
		return podRecords(name, strings.Split(relative, "."))
	}
	return nil, NotFound
}

// podRecords answers for ADDRESS.NAMESPACE.pod. Like CoreDNS by default, it does not check that the pod exists.
func podRecords(name string, labels []string) ([]Record, Status) {
	if len(labels) == 1 {
		return nil, Found
	}
	for _, separator := range []string{".", ":"} {
		addr, err := netip.ParseAddr(strings.ReplaceAll(labels[0], "-", separator))
		if err == nil && len(labels) == 2 {
			return []Record{AddressRecord(name, addr)}, Found
		}
	}
	return nil, NotFound
}

// ownsReverse reports whether name is the reverse name of a cluster address. Forwarding such a query to Docker's
// resolver would return a container's name.
func (m *Model) ownsReverse(name string) bool {
	reversed, ok := strings.CutSuffix(name, ".in-addr.arpa.")
	labels := strings.Split(reversed, ".")
	slices.Reverse(labels)
	addr, err := netip.ParseAddr(strings.Join(labels, "."))
	if !ok || err != nil {
		return false
	}
	return m.Addresses.Services.Contains(addr) || m.Peer(addr).Pod != nil
}

// Resolve finds the IPv4 addresses of a name as a pod's resolver does. If no candidate has records, it returns the
// answer for the name as given.
func (m *Model) Resolve(name string, search []string, ndots int) Answer {
	for _, candidate := range Candidates(name, search, ndots) {
		if answer := m.Lookup(candidate, A); len(answer.Records) > 0 {
			return answer
		}
	}
	return m.Lookup(name, A)
}

// Candidates returns the absolute names that a resolver tries, in order. See resolv.conf(5).
func Candidates(name string, search []string, ndots int) []string {
	absolute := []string{Canonical(name)}
	if strings.HasSuffix(name, ".") {
		return absolute
	}
	var searched []string
	for _, domain := range search {
		searched = append(searched, Canonical(name+"."+domain))
	}
	if strings.Count(name, ".") >= ndots {
		return append(absolute, searched...)
	}
	return append(searched, absolute...)
}

// Search returns the search domains of a pod that has the default DNS policy.
func (a Addresses) Search(namespace string) []string {
	return []string{namespace + ".svc." + a.Domain, "svc." + a.Domain, a.Domain}
}

// Canonical returns name in lower case with a trailing dot.
func Canonical(name string) string { return strings.ToLower(strings.TrimRight(name, ".")) + "." }

// AddressRecord returns an A or AAAA record.
func AddressRecord(name string, addr netip.Addr) Record {
	if addr.Is4() {
		return Record{Name: name, Type: A, Addr: addr}
	}
	return Record{Name: name, Type: AAAA, Addr: addr}
}

// ReverseName returns the name of an address's PTR record.
func ReverseName(addr netip.Addr) string {
	b := addr.AsSlice()
	if addr.Is4() {
		return fmt.Sprintf("%d.%d.%d.%d.in-addr.arpa.", b[3], b[2], b[1], b[0])
	}
	var name []byte
	for _, octet := range slices.Backward(b) {
		name = fmt.Appendf(name, "%x.%x.", octet&0xf, octet>>4)
	}
	return string(name) + "ip6.arpa."
}

func indexRecords(all []Record) map[string][]Record {
	byName := map[string][]Record{}
	for _, r := range all {
		byName[r.Name] = append(byName[r.Name], r)
		for name := r.Name; name != ""; _, name, _ = strings.Cut(name, ".") {
			if _, exists := byName[name]; !exists {
				byName[name] = nil
			}
		}
	}
	return byName
}
