package network

import (
	"context"
	"errors"
	"io"
	"net"
	"net/netip"
	"time"

	"kuberow/internal/model/netmodel"
	"kuberow/simulator/internal/kernel"
)

// DialLoopback connects to a port on the pod's loopback interface, as port-forward does.
func (h *Host) DialLoopback(port uint16) (net.Conn, error) {
	to := netip.AddrPortFrom(loopback, port)
	return h.network.dialOutside(func() (*Conn, error) { return h.openDirect(loopback, to) })
}

// DialAsNode connects to a port on the pod's address, as the API server's proxy does.
func (h *Host) DialAsNode(port uint16) (net.Conn, error) {
	return h.network.dialOutside(func() (*Conn, error) { return h.openAsNode(port) })
}

// DialFrom implements the method of netmodel.Runtime. If a policy drops the connection, it waits until ctx is done.
func (n *Network) DialFrom(
	ctx context.Context, source netip.Addr, protocol netmodel.Protocol, to netip.AddrPort,
) (net.Conn, error) {
	if protocol != netmodel.TCP {
		return nil, &kernel.NotSimulatedError{What: string(protocol)}
	}
	conn, err := n.dialOutside(func() (*Conn, error) {
		m := n.config.Model()
		from := m.Peer(source)
		from.Masquerade = netmodel.MasqueradeFrom(ctx)
		return n.connect(m, from, to)
	})
	if errors.Is(err, kernel.ErrTimeout) {
		<-ctx.Done()
		err = ctx.Err()
	}
	if err != nil {
		return nil, dialError{to, err}
	}
	return conn, nil
}

func (n *Network) dialOutside(connect attempt) (net.Conn, error) {
	var conn *Conn
	var err error
	n.kernel.Do(func() {
		if conn, err = connect(); err == nil {
			conn.reportUse()
		}
	})
	if err != nil {
		return nil, err
	}
	ctx := context.Background() // closing the pipes unblocks both directions
	return outsideConn{Reader: conn.in.Outside(ctx), Writer: conn.peer.in.Outside(ctx), conn: conn}, nil
}

// outsideConn is a client's end for goroutines outside the kernel. It has no deadlines, which would need real timers.
type outsideConn struct {
	io.Reader
	io.Writer
	conn *Conn
}

func (c outsideConn) Close() error {
	c.conn.network.kernel.Do(c.conn.Close)
	return nil
}

func (c outsideConn) CloseWrite() error {
	c.conn.network.kernel.Do(c.conn.CloseWrite)
	return nil
}

func (c outsideConn) LocalAddr() net.Addr  { return net.TCPAddrFromAddrPort(c.conn.Local) }
func (c outsideConn) RemoteAddr() net.Addr { return net.TCPAddrFromAddrPort(c.conn.Remote) }

func (outsideConn) SetDeadline(time.Time) error      { return errors.ErrUnsupported }
func (outsideConn) SetReadDeadline(time.Time) error  { return errors.ErrUnsupported }
func (outsideConn) SetWriteDeadline(time.Time) error { return errors.ErrUnsupported }
