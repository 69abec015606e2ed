package forward

import (
	"errors"
	"math"
	"net"
	"net/netip"
	"slices"
	"time"

	"k8s.io/utils/lru"

	"kuberow/internal/model/netmodel"
)

const (
	flowTimeout = time.Minute
	maxFlows    = 256 // per listener
)

// serveUDP opens one socket per client, which tells it where to send each reply.
func (l *listener) serveUDP(udp *net.UDPConn) {
	flows := lru.NewWithEvictionFunc(maxFlows, func(_ lru.Key, flow any) { _ = flow.(net.Conn).Close() })
	defer flows.Clear()
	packet := make([]byte, math.MaxUint16)
	for {
		n, client, err := udp.ReadFromUDPAddrPort(packet)
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			continue
		}
		route := l.route.Load()
		if flow, ok := flows.Get(client); ok && route.send(flow.(net.Conn), packet[:n]) {
			continue
		}
		flows.Remove(client)
		if flow, err := route.Dial(client); err == nil {
			flows.Add(client, flow)
			route.send(flow, packet[:n])
			go returnReplies(flow, udp, client)
		}
	}
}

// send reports false if the flow has expired or its backend was removed.
func (r *Route) send(flow net.Conn, packet []byte) bool {
	to := flow.RemoteAddr().(*net.UDPAddr).AddrPort()
	if !slices.ContainsFunc(r.Backends, func(b netmodel.Backend) bool { return b.Addr == to }) {
		return false
	}
	_, err := flow.Write(packet)
	return err == nil && flow.SetReadDeadline(time.Now().Add(flowTimeout)) == nil
}

func returnReplies(flow net.Conn, udp *net.UDPConn, client netip.AddrPort) {
	defer flow.Close()
	packet := make([]byte, math.MaxUint16)
	for flow.SetReadDeadline(time.Now().Add(flowTimeout)) == nil {
		n, err := flow.Read(packet)
		if err != nil {
			return
		}
		_, _ = udp.WriteToUDPAddrPort(packet[:n], client) // UDP may lose a datagram
	}
}
