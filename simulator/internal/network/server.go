package network

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"kuberow/simulator/internal/kernel"
)

const (
	maxHead        = 32 << 10
	maxRequestBody = 1 << 20
	maxConnections = 512 // per server
	bufferSize     = 512
	tlsHandshake   = 0x16 // the first byte of a ClientHello
	// maxLog is the request log of one server per minute. It keeps a load test from exceeding the container's limit.
	maxLog = 1 << 20
)

// Request is an HTTP request whose body has been read.
type Request struct {
	*http.Request
	Data []byte
	Conn *Conn

	server *Server
}

// Log writes a line to one of the server's logs, unless the server is over its limit for all of them.
func (r *Request) Log(w io.Writer, line string) { r.server.log(w, r.Conn.network.kernel.Now(), line) }

// Response is a handler's result.
type Response struct {
	Status int
	Header []string // "Name: value", in order; Date and Content-Length are added
	Body   string
	Stream io.ReadCloser // if set, it replaces Body
	Length int64         // of Stream, or -1 if it is unknown
	Delay  time.Duration // how long a simulated client waits for the response
	Log    string        // for the server's log
}

// Size returns the length of the response's body.
func (r Response) Size() int64 {
	if r.Stream != nil {
		return r.Length
	}
	return int64(len(r.Body))
}

// Text returns a plain text response.
func Text(status int, body string) Response {
	return Response{Status: status, Header: []string{"Content-Type: text/plain; charset=utf-8"}, Body: body}
}

// Handler responds to a request. It runs in the connection's process, not in the server's.
type Handler func(*Request) Response

// Server serves HTTP/1.1 on the connections of a Listener.
type Server struct {
	Handler Handler
	Log     io.Writer
	// Raw, if set, serves each connection instead of HTTP. It may block.
	Raw func(*Conn)

	conns     []*Conn
	logMinute int64
	logged    int
}

// Accept starts serving a connection. An overloaded server closes it.
func (s *Server) Accept(c *Conn) {
	s.conns = append(s.conns, c)
	release := func() {
		c.Close()
		s.conns = without(s.conns, c)
	}
	serve := func(p *kernel.Process) int {
		if s.Raw != nil {
			s.Raw(c)
		} else {
			s.serve(p, c)
		}
		return 0
	}
	if len(s.conns) > maxConnections || c.network.spawn(serve, release) != nil {
		release()
	}
}

// Close closes all connections.
func (s *Server) Close() {
	for _, c := range s.conns {
		c.Close()
	}
}

func (s *Server) serve(p *kernel.Process, c *Conn) {
	limited := &io.LimitedReader{R: c}
	reader := bufio.NewReaderSize(limited, bufferSize)
	for {
		limited.N = maxHead
		if first, err := reader.Peek(1); err != nil {
			return
		} else if first[0] == tlsHandshake {
			c.reject(http.StatusBadRequest, "kuberow: TLS from outside a pod is not simulated\n")
			return
		}
		request, err := http.ReadRequest(reader)
		if err != nil {
			c.reject(http.StatusBadRequest, "400 Bad Request\n")
			return
		}
		limited.N = 2 * maxRequestBody // leaves room for chunk headers
		if !s.exchange(p, c, request) {
			return
		}
	}
}

// exchange serves one request and reports whether the connection stays open.
func (s *Server) exchange(p *kernel.Process, c *Conn, request *http.Request) bool {
	if l := c.listener; l.Certificate != NoCertificate && !l.Fallback && !c.secure {
		return c.reject(http.StatusBadRequest, "Client sent an HTTP request to an HTTPS server.\n")
	}
	if strings.EqualFold(request.Header.Get("Expect"), "100-continue") {
		fmt.Fprint(c, "HTTP/1.1 100 Continue\r\n\r\n")
	}
	data, err := p.ReadAll(io.LimitReader(request.Body, maxRequestBody+1))
	defer p.Alloc(-len(data))
	if len(data) > maxRequestBody {
		return c.reject(http.StatusRequestEntityTooLarge, "kuberow: a request body over 1 MiB is not simulated\n")
	} else if err != nil {
		return c.reject(http.StatusBadRequest, "400 Bad Request\n")
	}
	request.RemoteAddr = c.Remote.String()
	request.Body = io.NopCloser(bytes.NewReader(data))
	r := &Request{Request: request, Data: data, Conn: c, server: s}
	if what := c.listener.Unknown; what != "" {
		return c.respond(request, r.NotSimulated(what))
	}
	response := s.Handler(r)
	if response.Stream != nil {
		defer response.Stream.Close()
	}
	s.log(s.Log, p.Now(), response.Log)
	return c.respond(request, response)
}

func (s *Server) log(w io.Writer, now time.Time, line string) {
	if minute := now.Unix() / 60; minute != s.logMinute {
		s.logMinute = minute
		s.logged = 0
	}
	if line == "" || s.logged > maxLog {
		return
	}
	if s.logged += len(line); s.logged > maxLog {
		line = "kuberow: further requests in this minute are not logged\n"
	}
	fmt.Fprint(w, line)
}

func (c *Conn) reject(status int, message string) bool {
	if what := c.listener.Unknown; what != "" { // the real server may speak another protocol
		status = http.StatusNotImplemented
		message = c.NotSimulated("", what) + "\n"
	}
	return c.respond(&http.Request{Close: true}, Text(status, message))
}

// respond writes a response and reports whether the connection stays open.
func (c *Conn) respond(request *http.Request, r Response) bool {
	if r.Delay > 0 {
		c.delay(r.Delay)
	}
	head := fmt.Appendf(nil, "HTTP/1.1 %d %s\r\n", r.Status, http.StatusText(r.Status))
	for _, line := range r.Header {
		head = fmt.Appendf(head, "%s\r\n", line)
	}
	head = fmt.Appendf(head, "Date: %s\r\n", c.network.kernel.Now().UTC().Format(http.TimeFormat))
	hasBody := r.Status != http.StatusNoContent && r.Status != http.StatusNotModified
	if hasBody && r.Size() >= 0 {
		head = fmt.Appendf(head, "Content-Length: %d\r\n", r.Size())
	}
	keepAlive := !request.Close && r.Size() >= 0
	connection := "close"
	if keepAlive {
		connection = "keep-alive"
	}
	_, err := c.Write(fmt.Appendf(head, "Connection: %s\r\n\r\n", connection))
	switch {
	case err != nil || !hasBody || request.Method == http.MethodHead:
	case r.Stream == nil:
		_, err = io.WriteString(c, r.Body)
	case r.Length < 0:
		_, err = kernel.Copy(c, r.Stream)
	default:
		_, err = io.CopyN(c, r.Stream, r.Length)
	}
	return keepAlive && err == nil
}
