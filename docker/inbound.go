package docker

import (
	"context"
	"net"
	"net/netip"

	"kuberow/docker/internal/agent"
)

// ListenAPI returns a listener for the connections that pods make to the endpoint of the kubernetes Service. They
// arrive through the agent, so the address need not exist on this machine. TLS is left to the caller.
func (r *Runtime) ListenAPI(endpoint netip.AddrPort) net.Listener {
	ctx, cancel := context.WithCancel(context.Background())
	l := &apiListener{addr: endpoint, conns: make(chan net.Conn), closed: ctx.Done(), close: cancel}
	r.api.Store(l)
	return l
}

type apiListener struct {
	addr   netip.AddrPort
	conns  chan net.Conn
	closed <-chan struct{}
	close  context.CancelFunc
}

func (l *apiListener) Addr() net.Addr { return net.TCPAddrFromAddrPort(l.addr) }

func (l *apiListener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.conns:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *apiListener) Close() error {
	l.close()
	return nil
}

func (r *Runtime) acceptInbound(conn net.Conn) {
	to := conn.LocalAddr().(*net.TCPAddr).AddrPort()
	api, host := r.api.Load(), r.host.Load()
	switch {
	case api != nil && to == api.addr:
		select {
		case api.conns <- conn:
		case <-api.closed:
			agent.Abort(conn)
		}
	case host != nil && host.ServeIngress != nil:
		host.ServeIngress(conn, to.Port() == 443)
	default:
		agent.Abort(conn)
	}
}
