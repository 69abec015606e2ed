package controlplane

import (
	"errors"
	"net/http"
	"net/netip"

	"kuberow/internal/model/netmodel"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
)

// maxQueryLines limits the log of a DNS pod per minute, so that a load test does not exceed the container's limit.
const maxQueryLines = 5000

var responseCodes = map[netmodel.Status]string{
	netmodel.Found: "NOERROR", netmodel.NotFound: "NXDOMAIN", netmodel.Outside: "NXDOMAIN", netmodel.Loop: "SERVFAIL",
}

// coreDNS only has to be listening, because the network model computes the answers.
func coreDNS(p *kernel.Process) int {
	if len(p.Args) == 3 && p.Args[1] == "-conf" {
		if _, err := readFile(p, p.Args[2]); err != nil {
			return fail(p, err)
		}
	} else if len(p.Args) > 1 {
		return p.NotSimulated("coredns %s", p.Args[1])
	}
	var minute, lines int64
	dns := &network.Listener{Addr: network.AnyAddr(53), Accept: (*network.Conn).Close}
	dns.OnQuery = func(from netip.Addr, answer netmodel.Answer) {
		if now := p.Now().Unix() / 60; now != minute {
			minute = now
			lines = 0
		}
		if lines++; lines <= maxQueryLines {
			p.Printf("[INFO] %s - %.300q %s\n", from, answer.Name, responseCodes[answer.Status])
		}
	}
	ready := func(*network.Request) network.Response { return network.Text(http.StatusOK, "OK") }
	if err := errors.Join(dns.Listen(p), listen(p, 8181, network.NoCertificate, ready)); err != nil {
		return fail(p, err)
	}
	p.Printf(".:53\nkuberow: CoreDNS is simulated. It ignores the Corefile, and logs every query.\n")
	return p.Linger(kernel.Forever)
}
