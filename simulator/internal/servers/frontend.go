package servers

import (
	"net/http"
	"net/netip"
	"time"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
)

// HelloFrontend is the nginx of the task Connect a Frontend to a Backend, which passes requests to the Service hello.
// Like nginx, it looks up the name only when it starts.
func HelloFrontend(p *kernel.Process) int {
	requireNoArguments(p, p.Args[1:])
	addrs, err := network.NewResolver(p).Resolve("hello")
	if err != nil {
		return p.Errorf(`[emerg] host not found in upstream "hello"`)
	}
	mustListen(p, ":80", func(r *network.Request) network.Response {
		d := document{Response: network.Response{Status: http.StatusBadGateway}}
		d.setPage(nginxErrorPage, d.statusLine(), "nginx")
		if response, err := proxy(p, netip.AddrPortFrom(addrs[0], 80), r); err != nil {
			logf(p, "[error] upstream %s: %v", addrs[0], err)
		} else {
			d.Response = response
		}
		d.Log = commonLog(p.Now(), r, d.Response) + "\n"
		return d.Response
	})
	return runUntilSignal(p, 0)
}

func proxy(p *kernel.Process, backend netip.AddrPort, r *network.Request) (network.Response, error) {
	conn, err := network.HostOf(p).Relay(r, backend)
	if err != nil {
		return network.Response{}, err
	}
	defer conn.Close()
	conn.Timeout = time.Minute
	header := []string{"Host: Backend", "Connection: close"}
	reply, err := conn.RoundTrip(network.Call{Method: r.Method, URL: r.URL, Header: header, Body: r.Data})
	if err != nil {
		return network.Response{}, err
	}
	body, err := p.Kernel().Current().ReadAll(reply.Body)
	return network.Text(reply.StatusCode, string(body)), err
}
