package agent

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/libp2p/go-yamux/v5"
)

// maxMessage bounds a request or response. The largest are network models and volumes of a few megabytes.
const maxMessage = 256 << 20

// A Session is one end of the connection between the server and the agent. Either end can send requests.
type Session struct{ mux *yamux.Session }

// A Handler serves one request. If it returns a connection, the request's stream is joined to it.
type Handler func(Request) (Response, net.Conn, error)

// Connect starts the server's end of a session.
func Connect(conn net.Conn) (*Session, error) {
	mux, err := yamux.Client(conn, muxConfig(), nil)
	return &Session{mux}, err
}

// Accept starts the agent's end of a session.
func Accept(conn net.Conn) (*Session, error) {
	mux, err := yamux.Server(conn, muxConfig(), nil)
	return &Session{mux}, err
}

func muxConfig() *yamux.Config {
	config := yamux.DefaultConfig()
	config.LogOutput = io.Discard
	config.ConnectionWriteTimeout = time.Minute // a busy engine is not a lost one
	config.MaxIncomingStreams = 1 << 16
	config.MaxStreamWindowSize = 1 << 20 // the most that one slow reader makes the agent buffer
	return config
}

// Close closes the session and all its connections.
func (s *Session) Close() error { return s.mux.Close() }

// Closed reports whether either end has closed the session.
func (s *Session) Closed() bool { return s.mux.IsClosed() }

// Call sends a request and waits for its response.
func (s *Session) Call(ctx context.Context, request Request) (Response, error) {
	c, response, err := s.open(ctx, request)
	if err == nil {
		_ = c.Close()
	}
	return response, err
}

// Dial asks the other end to open a connection. TCP connections support CloseWrite.
func (s *Session) Dial(ctx context.Context, d Dial) (net.Conn, error) {
	if deadline, ok := ctx.Deadline(); ok {
		d.Timeout = time.Until(deadline) + time.Second // the caller's own timeout comes first
	}
	c, _, err := s.open(ctx, Request{Dial: &d})
	if err != nil {
		return nil, err
	}
	return c.carrying(d.Network), nil
}

// Deliver hands a pod's connection to the server.
func (s *Session) Deliver(ctx context.Context, in Inbound) (net.Conn, error) {
	c, _, err := s.open(ctx, Request{Inbound: &in})
	if err != nil {
		return nil, err
	}
	return c, nil
}

func (s *Session) open(ctx context.Context, request Request) (*stream, Response, error) {
	var response Response
	opened, err := s.mux.OpenStream(ctx)
	if err != nil {
		return nil, response, fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	c := &stream{Stream: opened}
	stop := context.AfterFunc(ctx, func() { _ = c.Reset() })
	if err = send(c, request); err == nil {
		err = receive(c, &response)
	}
	switch {
	case !stop():
		err = ctx.Err()
	case err != nil:
		err = fmt.Errorf("%w: %w", ErrUnavailable, err)
	case response.Error != nil:
		err = response.Error
	default:
		return c, response, nil
	}
	_ = c.Reset()
	return nil, response, err
}

// Serve handles requests concurrently until the session closes.
func (s *Session) Serve(handle Handler) {
	s.each(func(c *stream, request Request) {
		defer c.Close()
		response, conn, err := handle(request)
		if err != nil {
			_ = send(c, Response{Error: newError(err)}) // fails only if the caller has given up
			return
		}
		_ = send(c, response) // if this fails, so does Join
		if conn != nil {
			Join(c.carrying(request.Dial.Network), conn)
		}
	})
}

// ServeInbound passes delivered connections to accept until the session closes. They have the pod's addresses.
func (s *Session) ServeInbound(accept func(net.Conn)) {
	s.each(func(c *stream, request Request) {
		if request.Inbound == nil || send(c, Response{}) != nil {
			_ = c.Reset()
			return
		}
		c.addresses = *request.Inbound
		accept(c)
	})
}

func (s *Session) each(serve func(*stream, Request)) {
	for {
		accepted, err := s.mux.AcceptStream()
		if err != nil {
			return
		}
		go func() {
			var request Request
			if err := receive(accepted, &request); err != nil {
				_ = accepted.Reset()
				return
			}
			serve(&stream{Stream: accepted}, request)
		}()
	}
}

// send prefixes the message with its length, so that the receiver does not read into the data that follows.
func send(w io.Writer, message any) error {
	body, err := json.Marshal(message)
	if err != nil {
		return err
	}
	_, err = w.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(body))), body...))
	return err
}

func receive(r io.Reader, message any) error {
	var size uint32
	if err := binary.Read(r, binary.BigEndian, &size); err != nil {
		return err
	}
	if size > maxMessage {
		return errors.New("message too large")
	}
	body := make([]byte, size)
	if _, err := io.ReadFull(r, body); err != nil {
		return err
	}
	return json.Unmarshal(body, message)
}
