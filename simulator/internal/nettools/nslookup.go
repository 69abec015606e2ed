package nettools

import (
	"fmt"
	"net/netip"
	"strings"
	"time"

	"kuberow/internal/model/netmodel"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
	"kuberow/simulator/internal/options"
)

var recordTypes = map[string]netmodel.RecordType{
	"a": netmodel.A, "aaaa": netmodel.AAAA, "cname": netmodel.CNAME, "ptr": netmodel.PTR,
	"txt": netmodel.TXT, "srv": netmodel.SRV, "any": netmodel.ANY,
}

const nslookupOptions = "type|querytype|query|q= timeout="

// lookup is the command line that the three versions of nslookup share.
type lookup struct {
	*kernel.Process
	resolver   *network.Resolver
	name       string
	recordType netmodel.RecordType
}

func parseLookup(p *kernel.Process, spec string) *lookup {
	o := options.Parse(p, p.Args[1:], spec)
	if len(o.Operands) == 0 || len(o.Operands) > 2 {
		fmt.Fprintln(p.Stderr(), "Usage: nslookup [-type=QUERY_TYPE] HOST [DNS_SERVER]")
		p.Exit(1)
	}
	l := &lookup{Process: p, resolver: network.NewResolver(p), name: o.Operands[0]}
	typeName := strings.TrimPrefix(o.String("type", "a"), "=")
	if l.recordType = recordTypes[strings.ToLower(typeName)]; l.recordType == 0 {
		p.NotSimulated("nslookup -type=%s", typeName)
	}
	l.resolver.Timeout = o.Seconds("timeout", 5*time.Second)
	if len(o.Operands) == 2 {
		l.resolver.Servers = []netip.Addr{mustResolve(p, o.Operands[1], o.Operands[1])}
	}
	return l
}

// query returns an answer for each name, or the reverse lookup if the operand is an address.
func (l *lookup) query(names []string) (answers []netmodel.Answer) {
	if addr, err := netip.ParseAddr(l.name); err == nil {
		names = []string{netmodel.ReverseName(addr)}
		l.recordType = netmodel.PTR
	}
	for _, name := range names {
		answer, err := l.resolver.Query(name, l.recordType)
		if err != nil {
			l.Printf(";; connection timed out; no servers could be reached\n\n")
			l.Exit(explain(l.Process, l.name, err))
		}
		answers = append(answers, answer)
	}
	return answers
}

// nslookup is the version of BusyBox 1.29 and later. It searches only for a name without dots, and fails if any search
// domain lacks the name.
func nslookup(p *kernel.Process) (status int) {
	l := parseLookup(p, nslookupOptions)
	names := []string{l.name}
	if search := l.resolver.Search; !strings.Contains(l.name, ".") && len(search) > 0 {
		names = netmodel.Candidates(l.name, search, 1)[:len(search)]
	}
	answers := l.query(names)
	p.Printf("Server:\t\t%s\nAddress:\t%[1]s:53\n\n", l.resolver.Servers[0])
	for _, answer := range answers {
		status |= l.print(answer)
	}
	return status
}

// BINDLookup is the nslookup of images with BIND's tools. It searches as the C library does.
func BINDLookup(p *kernel.Process) int {
	l := parseLookup(p, nslookupOptions)
	answers := l.query(netmodel.Candidates(l.name, l.resolver.Search, l.resolver.Dots))
	p.Printf("Server:\t\t%s\nAddress:\t%[1]s#53\n\n", l.resolver.Servers[0])
	for _, answer := range answers {
		if len(answer.Records) > 0 {
			return l.print(answer)
		}
	}
	return l.print(l.query([]string{l.name})[0])
}

func (l *lookup) print(answer netmodel.Answer) (status int) {
	for _, r := range answer.Records {
		l.Printf("%s\n", formatRecord(r))
	}
	name := strings.TrimSuffix(answer.Name, ".")
	switch {
	case answer.Status == netmodel.Loop:
		l.Printf("** server can't find %s: SERVFAIL\n", name)
		status = 1
	case answer.Status == netmodel.Outside && len(answer.Records) > 0: // an ExternalName Service
		explain(l.Process, name, network.ErrOutsideName)
	case answer.Status != netmodel.Found:
		l.Printf("** server can't find %s: NXDOMAIN\n", name)
		status = l.explainMissing(name, answer)
	case len(answer.Records) == 0:
		l.Printf("*** Can't find %s: No answer\n", name)
	}
	l.Printf("\n")
	return status
}

// explainMissing explains an outside name, unless it would have been found with the search domains.
func (l *lookup) explainMissing(name string, answer netmodel.Answer) int {
	if _, err := l.resolver.Resolve(name); err != nil {
		explain(l.Process, name, network.AnswerError(answer))
	}
	return 1
}

func formatRecord(r netmodel.Record) string {
	name := strings.TrimSuffix(r.Name, ".")
	target := strings.TrimSuffix(r.Target, ".")
	switch r.Type {
	case netmodel.CNAME:
		return name + "\tcanonical name = " + target
	case netmodel.PTR:
		return name + "\tname = " + target
	case netmodel.SRV:
		return fmt.Sprintf("%s\tservice = 0 100 %d %s", name, r.Port, target)
	case netmodel.TXT:
		return fmt.Sprintf("%s\ttext = %q", name, r.Target)
	}
	return fmt.Sprintf("Name:\t%s\nAddress: %s", name, r.Addr)
}

// LibcLookup is the nslookup of BusyBox up to 1.28, which tutorials use because it calls the C library's resolver.
func LibcLookup(p *kernel.Process) int {
	l := parseLookup(p, "")
	server := l.resolver.Servers[0]
	p.Printf("Server:    %s\nAddress 1: %s\n\n", server, l.describe(server))
	addrs, err := l.resolver.Resolve(l.name)
	if err != nil {
		p.Errorf("can't resolve '%s'", l.name)
		return explain(p, l.name, err)
	}
	p.Printf("Name:      %s\n", l.name)
	for i, addr := range addrs {
		p.Printf("Address %d: %s\n", i+1, l.describe(addr))
	}
	return 0
}

// describe returns an address followed by its name, if it has one.
func (l *lookup) describe(addr netip.Addr) string {
	answer, err := l.resolver.Query(netmodel.ReverseName(addr), netmodel.PTR)
	if err != nil || len(answer.Records) == 0 {
		return addr.String()
	}
	return addr.String() + " " + strings.TrimSuffix(answer.Records[0].Target, ".")
}
