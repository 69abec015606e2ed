package nameserver

import (
	"net/netip"
	"testing"
	"time"

	"github.com/miekg/dns"

	"kuberow/internal/model/netmodel"
)

func start(t *testing.T, domain string, records []netmodel.Record, upstream ...string) *Server {
	model := &netmodel.Model{Addresses: netmodel.Addresses{Domain: domain}, Records: records}
	s, err := Listen("127.0.0.1:0", model, upstream)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func addresses(name string, n byte) (records []netmodel.Record) {
	for i := range n {
		records = append(records, netmodel.AddressRecord(name, netip.AddrFrom4([4]byte{10, 0, 0, i})))
	}
	return records
}

func TestAnswers(t *testing.T) {
	const zone = ".default.svc.cluster.local."
	upstream := start(t, "example", addresses("www.example.", 1))
	records := append(append(addresses("some"+zone, 11), addresses("many"+zone, 60)...),
		netmodel.Record{Name: "inside" + zone, Type: netmodel.CNAME, Target: "some" + zone},
		netmodel.Record{Name: "outside" + zone, Type: netmodel.CNAME, Target: "www.example."})
	s := start(t, "cluster.local", records, upstream.udp.LocalAddr().String())
	for _, test := range []struct {
		name                 string
		tcp, edns, truncated bool
		answers, code        int
	}{
		{name: "SOME" + zone, answers: 11},
		{name: "many" + zone, answers: 29, truncated: true},
		{name: "many" + zone, answers: 60, edns: true},
		{name: "many" + zone, answers: 60, tcp: true},
		{name: "inside" + zone, answers: 12},
		{name: "outside" + zone, answers: 2},
		{name: "www.example.", answers: 1},
		{name: "missing" + zone, code: dns.RcodeNameError},
	} {
		query := new(dns.Msg).SetQuestion(test.name, dns.TypeA)
		server := s.udp.LocalAddr()
		if test.edns {
			query.SetEdns0(1232, false)
		}
		if test.tcp {
			server = s.tcp.Addr()
		}
		reply, _, err := (&dns.Client{Net: server.Network(), Timeout: time.Minute}).Exchange(query, server.String())
		if err != nil || len(reply.Answer) != test.answers || reply.Truncated != test.truncated ||
			reply.Rcode != test.code {
			t.Errorf("%+v: error %v, reply:\n%v", test, err, reply)
		}
	}
}

func TestHostnamesOfPodsDoNotResolve(t *testing.T) {
	address := netip.MustParseAddr("10.0.0.2")
	for _, test := range []struct {
		name string
		pod  netmodel.Pod
		code int
	}{
		{"web", netmodel.Pod{Addr: address}, dns.RcodeNameError},
		{"web", netmodel.Pod{Ref: netmodel.Ref{Name: "web"}}, dns.RcodeNameError},
		{"other-container", netmodel.Pod{Addr: address.Next()}, dns.RcodeSuccess},
		{"web.example", netmodel.Pod{Addr: address}, dns.RcodeSuccess},
	} {
		engine := start(t, test.name, []netmodel.Record{netmodel.AddressRecord(test.name+".", address)})
		s := start(t, "cluster.local", nil, engine.udp.LocalAddr().String())
		s.SetModel(&netmodel.Model{Addresses: s.model.Load().Addresses, Pods: []netmodel.Pod{test.pod}})
		if reply := s.answer(new(dns.Msg).SetQuestion(test.name+".", dns.TypeA), "udp"); reply.Rcode != test.code {
			t.Errorf("%+v: got\n%v", test, reply)
		}
	}
}
