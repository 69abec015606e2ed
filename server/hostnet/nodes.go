package hostnet

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"runtime"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"kuberow/internal/model/netmodel"
)

// nodeBindings returns the bindings of a Service on the nodes' own addresses. macOS lacks those addresses.
func (g *Gateway) nodeBindings(svc *corev1.Service) (bindings []binding) {
	health := corev1.ServicePort{Protocol: corev1.ProtocolTCP, NodePort: svc.Spec.HealthCheckNodePort}
	for _, port := range append(slices.Clip(svc.Spec.Ports), health) {
		if port.NodePort == 0 || runtime.GOOS == "darwin" {
			continue
		}
		for _, node := range g.config.Nodes {
			at := netip.AddrPortFrom(node, uint16(port.NodePort))
			b := binding{port: at.Port(), frontend: at, seenAs: masquerade(svc, node)}
			bindings = append(bindings, b.of(svc, port))
		}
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
