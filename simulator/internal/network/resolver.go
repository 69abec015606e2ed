package network

import (
	"errors"
	"io"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"kuberow/internal/model/imagemodel"
	"kuberow/internal/model/netmodel"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/vfs"
)

// The errors of lookups, in addition to kernel.ErrTimeout.
const (
	ErrUnknownName vfs.Error = "Name or service not known"
	ErrOutsideName vfs.Error = "the name is outside the cluster"
	ErrNameServer  vfs.Error = "the name server is not the cluster's"
)

const (
	dnsPort       = 53
	maxConfigSize = 64 << 10 // of resolv.conf and hosts
	maxSearch     = 32
)

// Resolver looks up names for the running process.
type Resolver struct {
	Servers  []netip.Addr // never empty
	Search   []string
	Dots     int
	Timeout  time.Duration // of all attempts together
	Deadline kernel.Instant

	process *kernel.Process
}

// NewResolver reads the process's /etc/resolv.conf.
func NewResolver(p *kernel.Process) *Resolver {
	r := &Resolver{process: p}
	options := map[string]int{"ndots": 1, "timeout": 5, "attempts": 2}
	for _, fields := range readConfig(p, "/etc/resolv.conf") {
		switch fields[0] {
		case "nameserver":
			if addr, err := netip.ParseAddr(fields[1]); err == nil {
				r.Servers = append(r.Servers, addr)
			}
		case "search", "domain":
			r.Search = fields[1:min(len(fields), maxSearch+1)]
		case "options":
			for _, option := range fields[1:] {
				name, value, _ := strings.Cut(option, ":")
				if n, err := strconv.ParseUint(value, 10, 8); err == nil {
					options[name] = int(n)
				}
			}
		}
	}
	if len(r.Servers) == 0 {
		r.Servers = []netip.Addr{loopback}
	}
	r.Dots = options["ndots"]
	r.Timeout = time.Duration(max(1, options["timeout"]*options["attempts"])) * time.Second
	return r
}

// readConfig returns the lines that have two or more fields. Like the C library, it ignores an unreadable file.
func readConfig(p *kernel.Process, name string) (lines [][]string) {
	file, err := p.Open(name, vfs.Read)
	if err != nil {
		return nil
	}
	defer file.Close()
	data, _ := io.ReadAll(io.LimitReader(file, maxConfigSize))
	for line := range strings.Lines(string(data)) {
		line, _, _ = strings.Cut(line, "#")
		if fields := strings.Fields(line); len(fields) > 1 {
			lines = append(lines, fields)
		}
	}
	return lines
}

// ask has the cluster's DNS server look a name up. If the query is dropped or no DNS pod is ready, it waits first.
func (r *Resolver) ask(lookup func(*netmodel.Model) netmodel.Answer) (netmodel.Answer, error) {
	p := r.process
	h := HostOf(r.process)
	p.Step(1)
	for deadline := Earliest(r.Deadline, p.Monotonic().Add(r.Timeout)); ; {
		m := h.network.config.Model()
		if !slices.Contains(r.Servers, m.Addresses.DNS) {
			return netmodel.Answer{}, ErrNameServer
		}
		if l := h.nameServer(m); l != nil {
			answer := lookup(m)
			if l.OnQuery != nil {
				l.OnQuery(h.Addr, answer)
			}
			return answer, nil
		}
		left := deadline.Sub(p.Monotonic())
		if !m.DNSPods || left <= time.Second {
			p.Sleep(left)
			return netmodel.Answer{}, kernel.ErrTimeout
		}
		p.Sleep(time.Second) // a DNS pod may be starting
	}
}

// nameServer returns the listener that receives the host's next query, or nil.
func (h *Host) nameServer(m *netmodel.Model) *Listener {
	n := h.network
	servers := m.NameServers(h.Node)
	if len(servers) == 0 {
		return nil
	}
	n.queries++
	to := servers[n.queries%len(servers)].Addr
	switch {
	case !m.Allows(netmodel.Flow{From: h.peer(m), To: n.peer(m, to.Addr()), Protocol: netmodel.UDP, Port: to.Port()}):
		return nil
	case m.DNSPods:
		return findListener(to, n.hosts[to.Addr()]...)
	}
	return n.dns
}

// Query sends one query for an absolute name.
func (r *Resolver) Query(name string, t netmodel.RecordType) (netmodel.Answer, error) {
	return r.ask(func(m *netmodel.Model) netmodel.Answer { return m.Lookup(name, t) })
}

// Resolve returns at least one address for a literal address, a name in /etc/hosts or a DNS name.
func (r *Resolver) Resolve(name string) ([]netip.Addr, error) {
	if addr, err := netip.ParseAddr(name); err == nil {
		return []netip.Addr{addr.Unmap()}, nil
	}
	_, addrs, err := r.LookupHost(name)
	if assumesDownload(r.process, name, err) {
		return []netip.Addr{downloadHost}, nil
	}
	if err != nil {
		r.process.Guess(imagemodel.Guess{Kind: imagemodel.FailedConnection, What: name}, "")
	}
	return addrs, err
}

// LookupHost returns the canonical form of a name and at least one address, from /etc/hosts or DNS.
func (r *Resolver) LookupHost(name string) (string, []netip.Addr, error) {
	for _, fields := range readConfig(r.process, "/etc/hosts") {
		addr, err := netip.ParseAddr(fields[0])
		if err == nil && slices.ContainsFunc(fields[1:], func(s string) bool { return strings.EqualFold(s, name) }) {
			return fields[1], []netip.Addr{addr}, nil
		}
	}
	answer, err := r.ask(func(m *netmodel.Model) netmodel.Answer { return m.Resolve(name, r.Search, r.Dots) })
	if err != nil {
		return "", nil, err
	}
	if addrs := answer.Addrs(); len(addrs) > 0 {
		return strings.TrimSuffix(answer.Records[len(answer.Records)-1].Name, "."), addrs, nil
	}
	return "", nil, AnswerError(answer)
}

// AnswerError returns why an answer has no addresses. A single label would not resolve on the internet either.
func AnswerError(answer netmodel.Answer) error {
	if answer.Status == netmodel.Outside && strings.Count(answer.Name, ".") > 1 {
		return ErrOutsideName
	}
	return ErrUnknownName
}

// Explain returns a line for a failure that a real cluster might not have had, or "".
func Explain(target string, err error) string {
	if guess, ok := errors.AsType[guessedRefusal](err); ok && guess.hint {
		return guess.explanation() + "\n"
	}
	switch {
	case errors.Is(err, ErrOutsideName), errors.Is(err, ErrUnreachable):
		return "kuberow: " + target + " does not lead to a pod or Service, and the outside network is not simulated\n"
	case errors.Is(err, ErrNameServer):
		return "kuberow: name servers other than the cluster's are not simulated\n"
	}
	return ""
}
