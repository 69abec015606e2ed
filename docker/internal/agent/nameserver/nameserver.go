// Package nameserver serves a network model's DNS records, and forwards other queries.
package nameserver

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/miekg/dns"

	"kuberow/internal/model/netmodel"
)

// Server answers queries over UDP and TCP.
type Server struct {
	model    atomic.Pointer[netmodel.Model]
	upstream []string
	udp      net.PacketConn
	tcp      net.Listener
}

// Upstream returns the servers of a resolv.conf file. Without the file, only cluster names resolve.
func Upstream(file string) (servers []string) {
	if config, err := dns.ClientConfigFromFile(file); err == nil {
		for _, server := range config.Servers {
			servers = append(servers, net.JoinHostPort(server, config.Port))
		}
	}
	return servers
}

// Listen starts a server.
func Listen(address string, model *netmodel.Model, upstream []string) (s *Server, err error) {
	s = &Server{upstream: upstream}
	s.SetModel(model)
	if s.udp, err = net.ListenPacket("udp", address); err != nil {
		return nil, fmt.Errorf("serve DNS: %w", err)
	}
	if s.tcp, err = net.Listen("tcp", address); err != nil {
		return nil, errors.Join(fmt.Errorf("serve DNS: %w", err), s.udp.Close())
	}
	go func() { _ = dns.ActivateAndServe(nil, s.udp, s) }() // until Close
	go func() { _ = dns.ActivateAndServe(s.tcp, nil, s) }()
	return s, nil
}

// Close stops the server.
func (s *Server) Close() error { return errors.Join(s.udp.Close(), s.tcp.Close()) }

// SetModel replaces the records.
func (s *Server) SetModel(m *netmodel.Model) { s.model.Store(m) }

// ServeDNS implements dns.Handler.
func (s *Server) ServeDNS(w dns.ResponseWriter, query *dns.Msg) {
	network := w.RemoteAddr().Network()
	size := dns.MinMsgSize
	reply := s.answer(query, network)
	if edns := query.IsEdns0(); edns != nil {
		size = int(edns.UDPSize())
		if reply.IsEdns0() == nil {
			reply.SetEdns0(edns.UDPSize(), edns.Do())
		}
	}
	if network == "tcp" {
		size = dns.MaxMsgSize
	}
	reply.Truncate(size)
	reply.Compress = true
	_ = w.WriteMsg(reply) // the client retries
}

func (s *Server) answer(query *dns.Msg, network string) *dns.Msg {
	if len(query.Question) != 1 {
		return new(dns.Msg).SetRcodeFormatError(query)
	}
	question := query.Question[0]
	found := s.model.Load().Lookup(question.Name, netmodel.RecordType(question.Qtype))
	if found.Status == netmodel.Outside && len(found.Records) == 0 {
		return s.forward(query, network)
	}
	reply := new(dns.Msg).SetReply(query)
	reply.Authoritative = true
	reply.RecursionAvailable = true
	reply.Answer = encode(found.Records)
	reply.Extra = encode(found.Extra)
	// Most clients use the first address, so the order is what spreads them over a headless Service.
	addresses := reply.Answer[len(reply.Answer)-len(found.Addrs()):]
	rand.Shuffle(len(addresses), func(i, j int) { addresses[i], addresses[j] = addresses[j], addresses[i] })
	switch found.Status {
	case netmodel.NotFound:
		reply.Rcode = dns.RcodeNameError
	case netmodel.Loop:
		reply.Rcode = dns.RcodeServerFailure
		reply.Answer = nil
	case netmodel.Outside: // the alias is returned even if its target does not resolve
		target := query.Copy()
		target.Question[0].Name = found.Name
		rest := s.forward(target, network)
		reply.Answer = append(reply.Answer, rest.Answer...)
		reply.Truncated = rest.Truncated
	}
	return reply
}

func (s *Server) forward(query *dns.Msg, network string) *dns.Msg {
	for _, server := range s.upstream {
		switch reply, _, err := (&dns.Client{Net: network}).Exchange(query, server); {
		case err != nil:
		case slices.ContainsFunc(reply.Answer, s.isPodHostname):
			return new(dns.Msg).SetRcode(query, dns.RcodeNameError)
		default:
			return reply
		}
	}
	return new(dns.Msg).SetRcode(query, dns.RcodeServerFailure)
}

// isPodHostname recognizes the record that the engine has for each container's host name.
// With it, the name of a missing Service would lead to a pod of that name, in any namespace.
func (s *Server) isPodHostname(record dns.RR) bool {
	a, ok := record.(*dns.A)
	if !ok || dns.CountLabel(a.Hdr.Name) != 1 {
		return false
	}
	addr, _ := netip.AddrFromSlice(a.A.To4()) // an A record has four bytes
	return slices.ContainsFunc(s.model.Load().Pods, func(pod netmodel.Pod) bool {
		starting := !pod.Addr.IsValid() && strings.EqualFold(pod.Name+".", a.Hdr.Name)
		return starting || pod.Addr == addr
	})
}

func encode(records []netmodel.Record) (encoded []dns.RR) {
	for _, r := range records {
		header := dns.RR_Header{Name: r.Name, Rrtype: uint16(r.Type), Class: dns.ClassINET, Ttl: netmodel.TTL}
		switch r.Type {
		case netmodel.A:
			encoded = append(encoded, &dns.A{Hdr: header, A: r.Addr.AsSlice()})
		case netmodel.AAAA:
			encoded = append(encoded, &dns.AAAA{Hdr: header, AAAA: r.Addr.AsSlice()})
		case netmodel.CNAME:
			encoded = append(encoded, &dns.CNAME{Hdr: header, Target: r.Target})
		case netmodel.PTR:
			encoded = append(encoded, &dns.PTR{Hdr: header, Ptr: r.Target})
		case netmodel.TXT:
			encoded = append(encoded, &dns.TXT{Hdr: header, Txt: []string{r.Target}})
		case netmodel.SRV:
			encoded = append(encoded, &dns.SRV{Hdr: header, Weight: 100, Port: r.Port, Target: r.Target})
		}
	}
	return encoded
}
