// Package freeport chooses TCP ports that can be opened again later, by the same process or by another.
//
// The port that a system chooses for port 0 cannot. It comes from the range of outgoing connections, so one of those can
// take it while nothing listens there. The ranges of this package are below that one (from 32768 on Linux, and from
// 49152 in RFC 6335), and below the node ports of Kubernetes.
package freeport

import (
	"context"
	"math/rand/v2"
	"net"
	"strconv"
)

// A Range is the ports that a choice is made from.
type Range struct{ first, count int }

// The ranges are disjoint. Raft members store each other's ports, so a member that is down must not lose its port to
// the API of one that starts meanwhile.
var (
	ForClients = Range{first: 20000, count: 5000}
	ForPeers   = Range{first: 25000, count: 5000}
)

const attempts = 100

// Listen listens on HOST:PORT. For port 0, it chooses one of the range that is neither in use nor reserved. If it finds
// none, the system chooses.
func (r Range) Listen(ctx context.Context, address string) (net.Listener, error) {
	if host, port, err := net.SplitHostPort(address); err == nil && port == "0" {
		for range attempts {
			if listener, err := listenUnlessReserved(ctx, host, r.first+rand.IntN(r.count)); err == nil {
				return listener, nil
			}
		}
	}
	return new(net.ListenConfig).Listen(ctx, "tcp", address)
}

func listenUnlessReserved(ctx context.Context, host string, port int) (net.Listener, error) {
	marker, err := mark(port)
	if err != nil {
		return nil, err
	}
	defer marker.Close()
	return new(net.ListenConfig).Listen(ctx, "tcp", net.JoinHostPort(host, strconv.Itoa(port)))
}

// mark binds the UDP port of the same number. Every process can see that, it ends with its owner, and it leaves the TCP
// port free. The socket is never read.
func mark(port int) (*net.UDPConn, error) {
	return net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port})
}

// HandOver closes a listener, so that another program can open its port. Until ctx is done, no Range.Listen of any
// process chooses that port. A port that is reserved already stays with that reservation.
func HandOver(ctx context.Context, listener net.Listener) (port int, err error) {
	port = listener.Addr().(*net.TCPAddr).Port
	if marker, err := mark(port); err == nil {
		context.AfterFunc(ctx, func() { _ = marker.Close() })
	}
	return port, listener.Close()
}

// Reserve returns a port of the loopback address, for a program that must know it before it starts. See [HandOver].
func Reserve(ctx context.Context) (port int, err error) {
	listener, err := ForClients.Listen(ctx, "127.0.0.1:0")
	if err != nil {
		return 0, err
	}
	return HandOver(ctx, listener)
}
