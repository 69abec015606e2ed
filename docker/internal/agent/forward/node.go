package forward

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strings"
	"time"

	"kuberow/internal/model/netmodel"
)

// NodeRoutes returns the routes in the network namespace of a separate node: its node ports, host ports and health
// checks. They serve the clients that have no rules for those, which are the engine's host and the node's loopback.
func (p *Proxy) NodeRoutes(m *netmodel.Model, node netip.Addr, dial Dialer) map[Socket]Route {
	routes := map[Socket]Route{}
	add := func(f netmodel.Frontend) {
		if f.Kind == netmodel.HealthCheck {
			routes[Socket{f.Protocol, f.Addr}] = Route{Response: healthResponse(f)}
		} else {
			p.addRoute(routes, m, f, dial)
		}
	}
	for _, f := range m.Frontends {
		if f.Addr.Addr() == node {
			add(f)
		}
	}
	for _, f := range m.Loopback {
		if f.Node == m.Nodes[node] {
			add(f)
		}
	}
	return routes
}

// healthResponse formats the response itself, so that the agent does not link an HTTP server.
func healthResponse(f netmodel.Frontend) string {
	code, body := f.Health()
	reason := "OK"
	if code != 200 {
		reason = "Service Unavailable"
	}
	return fmt.Sprintf("HTTP/1.1 %d %s\r\nContent-Type: application/json\r\nContent-Length: %d\r\n"+
		"Connection: close\r\n\r\n%s", code, reason, len(body), body)
}

// respond reads the request's header first. Closing a socket with unread data would reset the connection.
func respond(client net.Conn, response string) {
	defer client.Close()
	_ = client.SetDeadline(time.Now().Add(10 * time.Second)) // if the connection is broken, so is the next read
	for header := bufio.NewScanner(client); header.Scan(); {
		if strings.TrimSpace(header.Text()) == "" {
			_, _ = io.WriteString(client, response)
			return
		}
	}
}
