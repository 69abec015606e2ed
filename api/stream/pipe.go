package stream

import (
	"context"
	"net"
	"net/http"
	"net/url"
)

// servePipes serves a handler over net.Pipes. The WebSocket v5 translator wants an address to dial; this is one that
// no other process can reach. No goroutine outlives a connection, so a server that has stopped can be freed.
func servePipes(handler http.Handler) (*url.URL, *http.Transport) {
	dial := func(context.Context, string, string) (net.Conn, error) {
		near, far := net.Pipe()
		go func() { _ = http.Serve(&pipeListener{far}, handler) }() // the connection is served after that returns
		return near, nil
	}
	return &url.URL{Scheme: "http", Host: "kubelet", Path: "/"}, &http.Transport{DialContext: dial}
}

// pipeListener accepts one connection.
type pipeListener struct{ conn net.Conn }

func (l *pipeListener) Accept() (net.Conn, error) {
	conn := l.conn
	if conn == nil {
		return nil, net.ErrClosed
	}
	l.conn = nil
	return conn, nil
}

func (*pipeListener) Close() error   { return nil }
func (*pipeListener) Addr() net.Addr { return &net.UnixAddr{Name: "kubelet", Net: "pipe"} }
