package workspace

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"

	"github.com/libp2p/go-yamux/v5"
)

// Neither container of an exam has a network. The hub opens one stream to each, and copies between the two. That
// tunnel carries a session of its own, so the hub's cost does not depend on how many connections the student opens.
//
//	kubectl ── 127.0.0.1:6443 ── shell's runner ══ hub ══ cluster's runner ── API server

const (
	tunnelProtocol       = "kuberow-tunnel"
	maxTunnelConnections = 128
)

// Through returns a client for the same connection whose requests go to transport.
func (c *Client) Through(transport http.RoundTripper) *Client {
	return &Client{session: c.session, transport: transport}
}

// RoundTrip sends a request to the container.
func (c *Client) RoundTrip(r *http.Request) (*http.Response, error) { return c.transport.RoundTrip(r) }

// Tunnel connects the containers of an exam, and returns when either runner has exited.
func Tunnel(ctx context.Context, shell, cluster *Client) error {
	near, err := shell.openTunnel(ctx)
	if err != nil {
		return err
	}
	far, err := cluster.openTunnel(ctx)
	if err != nil {
		return errors.Join(err, near.Close())
	}
	Splice(near, far)
	return nil
}

func (c *Client) openTunnel(ctx context.Context) (io.ReadWriteCloser, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://workspace/exercise/exam/tunnel", nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Connection", "Upgrade")
	request.Header.Set("Upgrade", tunnelProtocol)
	response, err := c.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	stream, upgraded := response.Body.(io.ReadWriteCloser)
	if !upgraded {
		return nil, errors.Join(fmt.Errorf("open a tunnel: status %d", response.StatusCode), response.Body.Close())
	}
	return stream, nil
}

// AcceptTunnel responds to the hub's request for a tunnel. kind is [ExamShell] for the end that opens connections.
func AcceptTunnel(w http.ResponseWriter, kind string) (*yamux.Session, error) {
	conn, err := switchProtocols(w)
	if err != nil {
		return nil, err
	}
	if kind == ExamShell {
		return yamux.Client(conn, muxConfig(0), nil)
	}
	return yamux.Server(conn, muxConfig(maxTunnelConnections), nil)
}

// switchProtocols can ignore the read buffer, because the hub sends nothing before the response.
func switchProtocols(w http.ResponseWriter) (net.Conn, error) {
	conn, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return nil, err
	}
	const response = "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: " + tunnelProtocol + "\r\n\r\n"
	if _, err := io.WriteString(conn, response); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return conn, nil
}

// Splice copies in both directions until one side is done, and then closes both.
func Splice(a, b io.ReadWriteCloser) {
	done := make(chan struct{}, 2)
	forward := func(to io.Writer, from io.Reader) {
		_, _ = io.Copy(to, from) // the peers see a failure as a closed connection
		done <- struct{}{}
	}
	go forward(a, b)
	go forward(b, a)
	<-done
	_ = a.Close()
	_ = b.Close()
}
