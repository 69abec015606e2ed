package gateway

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"runtime"
	"time"

	corev1 "k8s.io/api/core/v1"

	"kuberow/internal/network/netmodel"
	"kuberow/internal/network/netmodel/build"
)

// nodeBindings returns the bindings of a Service on the nodes' own addresses. macOS lacks those addresses.
func (g *Gateway) nodeBindings(svc *corev1.Service) (bindings []binding) {
	for _, node := range g.config.Nodes {
		add := func(protocol corev1.Protocol, port int32) {
			if port != 0 && runtime.GOOS != "darwin" {
				bindings = append(bindings, binding{
					port: uint16(port), protocol: netmodel.Protocol(protocol), service: build.Ref(svc),
					frontend: netip.AddrPortFrom(node, uint16(port)), seenAs: masquerade(svc, node),
				})
			}
		}
		for _, port := range svc.Spec.Ports {
			add(port.Protocol, port.NodePort)
		}
		add(corev1.ProtocolTCP, svc.Spec.HealthCheckNodePort)
	}
	return bindings
}

// masquerade returns the address that replaces the host's, if a connection enters through one of the nodes.
func masquerade(svc *corev1.Service, nodes ...netip.Addr) (addr netip.Addr) {
	if len(nodes) > 0 && svc.Spec.ExternalTrafficPolicy == corev1.ServiceExternalTrafficPolicyCluster {
		addr = nodes[0]
	}
	return addr
}

// serveHealth responds to one request.
func serveHealth(client net.Conn, f *netmodel.Frontend) {
	defer func() { _ = client.Close() }()
	_ = client.SetDeadline(time.Now().Add(dialTimeout))
	if _, err := http.ReadRequest(bufio.NewReader(io.LimitReader(client, http.DefaultMaxHeaderBytes))); err == nil {
		status, body := f.Health()
		_, _ = fmt.Fprintf(client, "HTTP/1.0 %d %s\r\nContent-Type: application/json\r\n\r\n%s",
			status, http.StatusText(status), body)
	}
}
