package machine

import (
	"net/http"

	"kuberow/simulator/internal/network"
)

const kubeletPort = 10250

// Listener returns the kubelet's socket on a port, or nil. It shows whom the kubelet admits, but serves no data.
func (m *Machine) Listener(port uint16, loopback bool) *network.Listener {
	switch s := m.service.settings; {
	case s == nil || port == 0:
		return nil
	case port == kubeletPort:
		server := &network.Server{Handler: s.serveGuarded}
		return &network.Listener{Certificate: network.UntrustedCertificate, Accept: server.Accept}
	case port == s.ReadOnlyPort, port == s.HealthzPort && loopback:
		return &network.Listener{Accept: (&network.Server{Handler: serveAdmitted}).Accept}
	}
	return nil
}

func (s *settings) serveGuarded(r *network.Request) network.Response {
	switch {
	case r.Header.Get("Authorization") != "":
		return network.Text(http.StatusNotImplemented, "kuberow: tokens are not simulated on the kubelet's port\n")
	case !s.Anonymous:
		return network.Text(http.StatusUnauthorized, "Unauthorized")
	case s.AuthorizationMode == webhook:
		return network.Text(http.StatusForbidden, "Forbidden (user=system:anonymous, resource=nodes)")
	}
	return serveAdmitted(r)
}

func serveAdmitted(r *network.Request) network.Response {
	if r.URL.Path == "/healthz" {
		return network.Text(http.StatusOK, "ok")
	}
	return network.Text(http.StatusNotImplemented,
		"kuberow: the kubelet admits this request, but only /healthz is simulated\n")
}
