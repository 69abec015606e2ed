package nettools

import (
	"cmp"
	"fmt"
	"net/netip"
	"regexp"
	"strings"

	"kuberow/internal/model/netmodel"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
	"kuberow/simulator/internal/options"
)

var (
	digFlag    = regexp.MustCompile(`^\+(short|search|noall|answer)$`)
	otherTypes = regexp.MustCompile(`^(?i:ns|mx|soa|axfr|caa)$`)
)

// dig sends one query. Unlike other clients, it uses the search domains only with +search.
func dig(p *kernel.Process) int {
	const noReply = 9
	o := options.Parse(p, p.Args[1:], "t= x= 4")
	resolver := network.NewResolver(p)
	name := ""
	typeName := strings.ToLower(o.String("t", "a"))
	if addr, err := netip.ParseAddr(o.String("x", "")); err == nil {
		name = netmodel.ReverseName(addr)
		typeName = "ptr"
	}
	for _, arg := range o.Operands {
		switch lower := strings.ToLower(arg); {
		case strings.HasPrefix(arg, "@"):
			resolver.Servers = []netip.Addr{mustResolve(p, arg[1:], arg[1:])}
		case digFlag.MatchString(arg):
			o.Set(arg, "")
		case recordTypes[lower] != 0 || otherTypes.MatchString(arg):
			typeName = lower
		case name == "" && !strings.HasPrefix(arg, "+"):
			name = arg
		case lower != "in":
			return p.NotSimulated("dig %s", arg)
		}
	}
	if name == "" || recordTypes[typeName] == 0 {
		return p.NotSimulated("dig %s", cmp.Or(strings.Join(p.Args[1:], " "), "without a name"))
	}
	names := []string{name}
	if o.Has("+search") {
		names = netmodel.Candidates(name, resolver.Search, resolver.Dots)
	}
	var answer netmodel.Answer
	var err error
	for _, name = range names {
		if answer, err = resolver.Query(name, recordTypes[typeName]); err != nil {
			p.Printf(";; connection timed out; no servers could be reached\n")
			explain(p, name, err)
			return noReply
		} else if len(answer.Records) > 0 {
			break
		}
	}
	switch {
	case o.Has("+short"):
		for _, r := range answer.Records {
			p.Printf("%s\n", recordData(r))
		}
	case o.Has("+noall") && o.Has("+answer"):
		printRecords(p, "", answer.Records)
	case !o.Has("+noall"):
		p.Printf("\n; <<>> DiG (simulated) <<>> %s\n", strings.Join(p.Args[1:], " "))
		printResponse(p, netmodel.Canonical(name), strings.ToUpper(typeName), answer)
		p.Printf(";; SERVER: %s#53(%[1]s) (UDP)\n\n", resolver.Servers[0])
	}
	if answer.Status == netmodel.Outside {
		(&lookup{Process: p, resolver: resolver}).explainMissing(strings.TrimSuffix(answer.Name, "."), answer)
	}
	return 0
}

func printResponse(p *kernel.Process, name, typeName string, answer netmodel.Answer) {
	status := cmp.Or(map[netmodel.Status]string{netmodel.Found: "NOERROR", netmodel.Loop: "SERVFAIL"}[answer.Status],
		"NXDOMAIN")
	p.Printf(";; ->>HEADER<<- opcode: QUERY, status: %s, id: %d\n", status, p.Container.Rand().IntN(1<<16))
	p.Printf(";; flags: qr aa rd; QUERY: 1, ANSWER: %d, AUTHORITY: 0, ADDITIONAL: %d\n\n",
		len(answer.Records), len(answer.Extra))
	p.Printf(";; QUESTION SECTION:\n;%s\tIN\t%s\n\n", name, typeName)
	printRecords(p, "ANSWER", answer.Records)
	printRecords(p, "ADDITIONAL", answer.Extra)
}

func printRecords(p *kernel.Process, section string, records []netmodel.Record) {
	if section != "" && len(records) > 0 {
		p.Printf(";; %s SECTION:\n", section)
		defer p.Printf("\n")
	}
	for _, r := range records {
		for typeName, t := range recordTypes {
			if t == r.Type {
				p.Printf("%s\t%d\tIN\t%s\t%s\n", r.Name, netmodel.TTL, strings.ToUpper(typeName), recordData(r))
			}
		}
	}
}

func recordData(r netmodel.Record) string {
	switch {
	case r.Addr.IsValid():
		return r.Addr.String()
	case r.Type == netmodel.SRV:
		return fmt.Sprintf("0 100 %d %s", r.Port, r.Target)
	case r.Type == netmodel.TXT:
		return fmt.Sprintf("%q", r.Target)
	}
	return r.Target
}
