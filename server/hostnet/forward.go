package hostnet

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"k8s.io/utils/lru"

	"kuberow/internal/model/netmodel"
)

const (
	errorPause  = 50 * time.Millisecond // keeps a failing socket from using a whole core
	udpIdle     = 30 * time.Second
	maxUDPFlows = 256 // per port
	udpQueue    = 32  // datagrams per flow
	maxDatagram = 64 << 10
)

func (g *Gateway) serveTCP(socket *net.TCPListener, b binding) {
	for {
		conn, err := socket.AcceptTCP()
		switch {
		case errors.Is(err, net.ErrClosed):
			return
		case err != nil:
			time.Sleep(errorPause)
		case b.frontend.IsValid() && !b.proxied:
			go g.forwardTCP(conn, b)
		default:
			g.proxy.take(conn, b.entry, b.host)
		}
	}
}

func (g *Gateway) dialService(b binding) (conn net.Conn, endpoint netip.AddrPort, err error) {
	m := g.config.Model()
	if endpoint, err = g.pick(m, m.Frontend(b.protocol, b.frontend), m.Addresses.External); err == nil {
		conn, err = g.dialContext(netmodel.WithMasquerade(g.ctx, b.seenAs), m.Addresses.External, b.protocol, endpoint)
	}
	if err != nil {
		g.config.Logger.Debug("failed to forward a connection from the host", "service", b.service, "error", err)
	}
	return conn, endpoint, err
}

func (g *Gateway) forwardTCP(client *net.TCPConn, b binding) {
	if f := g.config.Model().Frontend(b.protocol, b.frontend); f != nil && f.Kind == netmodel.HealthCheck {
		serveHealth(client, f)
		return
	}
	server, _, err := g.dialService(b)
	if err != nil {
		_ = client.SetLinger(0) // the connection is already accepted, so a reset is the only way to refuse it
		_ = client.Close()
		return
	}
	ctx, abort := context.WithCancel(g.ctx)
	defer abort()
	context.AfterFunc(ctx, func() {
		_ = client.Close()
		_ = server.Close()
	})
	var upload sync.WaitGroup
	upload.Go(func() { _ = relay(server, client) }) // a server that stops reading may still send a response
	if relay(client, server) == nil {
		upload.Wait()
	}
}

// relay copies one direction of a connection, and then closes that direction.
func relay(to, from net.Conn) error {
	_, err := io.Copy(to, from)
	if half, ok := to.(interface{ CloseWrite() error }); ok {
		return errors.Join(err, half.CloseWrite())
	}
	return errors.Join(err, to.Close())
}

// A udpFlow carries the datagrams of one client socket to one endpoint.
type udpFlow struct {
	ctx    context.Context
	cancel context.CancelFunc
	socket *net.UDPConn
	client netip.AddrPort
	queue  chan []byte
}

func (g *Gateway) serveUDP(socket *net.UDPConn, b binding) {
	flows := lru.NewWithEvictionFunc(maxUDPFlows, func(_ lru.Key, flow any) { flow.(*udpFlow).cancel() })
	defer flows.Clear()
	buffer := make([]byte, maxDatagram)
	for {
		n, client, err := socket.ReadFromUDPAddrPort(buffer)
		if errors.Is(err, net.ErrClosed) {
			return
		} else if err != nil {
			time.Sleep(errorPause)
			continue
		}
		cached, _ := flows.Get(client)
		flow, ok := cached.(*udpFlow)
		if !ok || flow.ctx.Err() != nil {
			flow = &udpFlow{socket: socket, client: client, queue: make(chan []byte, udpQueue)}
			flow.ctx, flow.cancel = context.WithCancel(g.ctx)
			flows.Add(client, flow)
			go g.forwardUDP(flow, b)
		}
		select {
		case flow.queue <- bytes.Clone(buffer[:n]):
		default: // dropped, as by a full socket buffer
		}
	}
}

// forwardUDP returns when the flow is idle or its endpoint has left the Service. The next datagram starts a new flow.
func (g *Gateway) forwardUDP(flow *udpFlow, b binding) {
	defer flow.cancel()
	server, endpoint, err := g.dialService(b)
	if err != nil {
		return
	}
	context.AfterFunc(flow.ctx, func() { _ = server.Close() })
	idle := time.AfterFunc(udpIdle, flow.cancel)
	defer idle.Stop()
	go flow.relayReplies(server, idle)
	for {
		select {
		case <-flow.ctx.Done():
			return
		case datagram := <-flow.queue:
			idle.Reset(udpIdle)
			if !g.hasEndpoint(b, endpoint) {
				return
			}
			if _, err := server.Write(datagram); err != nil {
				return
			}
		}
	}
}

func (g *Gateway) hasEndpoint(b binding, addr netip.AddrPort) bool {
	f := g.config.Model().Frontend(b.protocol, b.frontend)
	return f != nil && slices.ContainsFunc(f.Endpoints, func(e netmodel.Backend) bool { return e.Addr == addr })
}

func (f *udpFlow) relayReplies(server net.Conn, idle *time.Timer) {
	defer f.cancel()
	buffer := make([]byte, maxDatagram)
	for {
		n, err := server.Read(buffer)
		if err != nil {
			return
		}
		idle.Reset(udpIdle)
		_, _ = f.socket.WriteToUDPAddrPort(buffer[:n], f.client)
	}
}
