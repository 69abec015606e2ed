package main

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
)

const (
	jsonType   = "application/json"
	bufferSize = 64 << 10
)

// An endpoint is an API server and the credentials for it.
type endpoint struct {
	address, token string
	tls            *tls.Config
}

// A request is encoded before the clock starts.
type request struct {
	wire   []byte
	status int // expected
}

func (e endpoint) encode(method, path, headers, body string) []byte {
	return fmt.Appendf(nil,
		"%s %s HTTP/1.1\r\nHost: %s\r\nUser-Agent: compare\r\nAuthorization: Bearer %s\r\n%s\r\n\r\n%s",
		method, path, e.address, e.token, headers, body)
}

func (e endpoint) get(path, accept string) request {
	return request{e.encode(http.MethodGet, path, "Accept: "+accept, ""), http.StatusOK}
}

func (e endpoint) write(method, path, contentType, body string) request {
	headers := fmt.Sprintf("Accept: %s\r\nContent-Type: %s\r\nContent-Length: %d", jsonType, contentType, len(body))
	r := request{e.encode(method, path, headers, body), http.StatusOK}
	if method == http.MethodPost {
		r.status = http.StatusCreated
	}
	return r
}

// A client is one HTTP/1.1 connection. http.Client would pass each request between three goroutines, on cores that
// the server under test needs.
type client struct {
	conn   net.Conn
	reader *bufio.Reader
	buffer []byte
}

// dial opens a connection, which is closed when ctx is canceled.
func (e endpoint) dial(ctx context.Context) (*client, error) {
	dialer := tls.Dialer{NetDialer: &net.Dialer{Timeout: timeout}, Config: e.tls}
	conn, err := dialer.DialContext(ctx, "tcp", e.address)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { conn.Close() })
	return &client{conn: conn, reader: bufio.NewReaderSize(conn, bufferSize), buffer: make([]byte, bufferSize)}, nil
}

// send checks the status of the response and returns its body, which must be read before the next request.
func (c *client) send(r request) (io.Reader, error) {
	if err := c.conn.SetDeadline(time.Now().Add(timeout)); err != nil {
		return nil, err
	}
	if _, err := c.conn.Write(r.wire); err != nil {
		return nil, err
	}
	resp, err := http.ReadResponse(c.reader, nil) //nolint:bodyclose // the connection outlives the response
	if err != nil {
		return nil, err
	}
	if resp.StatusCode != r.status {
		line, _, _ := bytes.Cut(r.wire, []byte(" HTTP/"))
		detail, _ := io.ReadAll(io.LimitReader(resp.Body, 1000))
		return nil, fmt.Errorf("%s: status %d, want %d: %s", line, resp.StatusCode, r.status, detail)
	}
	return resp.Body, nil
}

// do sends a request and copies the body of the response to w.
func (c *client) do(r request, w io.Writer) error {
	body, err := c.send(r)
	if err != nil {
		return err
	}
	_, err = io.CopyBuffer(w, body, c.buffer)
	return err
}

// once is do on a new connection.
func (e endpoint) once(ctx context.Context, r request, w io.Writer) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	c, err := e.dial(ctx)
	if err != nil {
		return err
	}
	return c.do(r, w)
}

// sendAll shares the requests among n clients and returns the time that they took, excluding TLS handshakes.
func (e endpoint) sendAll(ctx context.Context, n int, requests []request) (_ time.Duration, err error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	clients := make([]*client, n)
	for i := range clients {
		if clients[i], err = e.dial(ctx); err != nil {
			return 0, err
		}
	}
	var taken atomic.Int64
	var wg sync.WaitGroup
	began := time.Now()
	for _, c := range clients {
		wg.Go(func() {
			for i := taken.Add(1); i <= int64(len(requests)); i = taken.Add(1) {
				if err := c.do(requests[i-1], io.Discard); err != nil {
					cancel(err)
					return
				}
			}
		})
	}
	wg.Wait()
	return time.Since(began), context.Cause(ctx)
}
