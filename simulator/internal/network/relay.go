package network

import (
	"io"
	"net/netip"
)

// Relay connects from the host to an address, on behalf of a request that a proxy on the host is handling. It never
// waits: if the packet is dropped, it returns kernel.ErrTimeout at once, and the proxy should delay its response.
func (h *Host) Relay(r *Request, to netip.AddrPort) (*Conn, error) {
	if r.Conn.Probe { // the result depends on another pod, so the probe must not rest
		h.Changed()
	}
	conn, err := h.route(to)()
	r.relay(conn, err)
	if err != nil {
		return nil, err
	}
	conn.peer.Probe = r.Conn.Probe
	return conn, nil
}

// InPodRange reports whether only a pod could have an address.
func (h *Host) InPodRange(addr netip.Addr) bool { return h.network.config.Pods.Contains(addr) }

// Stream returns the body of a reply as the Stream of a Response. Closing it closes the connection.
func (c *Conn) Stream(reply Reply) io.ReadCloser { return proxiedBody{reply.Body, c} }
