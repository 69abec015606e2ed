package network

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"kuberow/simulator/internal/kernel"
)

// The kubelet's limits for HTTP probes.
const (
	maxProbeBody      = 10 << 10
	maxProbeRedirects = 10
)

// dialError words an error as Go's dialer does.
type dialError struct {
	to  netip.AddrPort
	err error
}

func (e dialError) Unwrap() error { return e.err }

func (e dialError) Error() string {
	text := fmt.Sprintf("dial tcp %s: connect: %s", e.to, strings.ToLower(e.err.Error()))
	if guess, ok := errors.AsType[guessedRefusal](e.err); ok && guess.hint {
		text += " (" + guess.explanation() + ")"
	}
	return text
}

// openDirect connects to one of the host's own addresses, regardless of policies.
func (h *Host) openDirect(source netip.Addr, to netip.AddrPort) (*Conn, error) {
	conn, err := h.network.open(source, to, findListener(to, h), h)
	if err != nil {
		return nil, dialError{to, err}
	}
	return conn, nil
}

func (h *Host) openAsNode(port uint16) (*Conn, error) {
	n := h.network
	if !n.node.IsValid() && !h.NodeAddr.IsValid() {
		n.node = n.config.Model().Addresses.Node
	}
	return h.openDirect(cmp.Or(h.NodeAddr, n.node), netip.AddrPortFrom(h.Addr, port))
}

// ProbeTCP connects from the node to a port of the pod. It never blocks.
func (h *Host) ProbeTCP(port uint16) error {
	conn, err := h.openAsNode(port)
	if err == nil {
		conn.Close()
	}
	return err
}

// ProbeGRPC always returns an error, because no modelled server speaks gRPC. It is a *kernel.NotSimulatedError if
// another server may be behind the port. It never blocks.
func (h *Host) ProbeGRPC(port uint16) error {
	to := netip.AddrPortFrom(h.Addr, port)
	err := errors.New("the server does not speak gRPC")
	l := findListener(to, h)
	if l == nil {
		err = dialError{to, refusal(port, []*Host{h})}
	}
	if l != nil && (l.Fallback || l.Described || l.MayPassGRPC) || guessedPort(nil, err) != "" {
		return &kernel.NotSimulatedError{What: "gRPC"}
	}
	return fmt.Errorf("failed to connect service %q: %w", to, err)
}

// ProbeHTTP2 returns the result of a cleartext HTTP/2 probe, if it differs from that of ProbeHTTP. No modelled server
// speaks HTTP/2, so it is a *kernel.NotSimulatedError for one whose real program may. It never blocks.
func (h *Host) ProbeHTTP2(request *http.Request, port uint16) error {
	switch l := findListener(netip.AddrPortFrom(h.Addr, port), h); {
	case l == nil || l.Fallback || l.Described || l.Unknown != "":
		return nil
	case l.MaySpeakHTTP2:
		return &kernel.NotSimulatedError{What: "HTTP/2"}
	}
	return &url.Error{Op: "Get", URL: request.URL.String(), Err: errors.New("the server does not speak cleartext HTTP/2")}
}

// ProbeHTTP sends a GET request from the node to the pod, and follows redirects to the same host. Unless the server
// is slow, done is called before the kernel's time advances. It must not block. Its error is a
// *kernel.NotSimulatedError if the real response is unknown.
func (h *Host) ProbeHTTP(request *http.Request, timeout time.Duration, done func(status int, body string, err error)) {
	status := 0
	body := ""
	err := io.ErrUnexpectedEOF
	probe := func(p *kernel.Process) int {
		status, body, err = h.get(p, request, After(p.Monotonic(), timeout))
		if errors.Is(err, kernel.ErrTimeout) {
			err = errors.New("context deadline exceeded (Client.Timeout exceeded while awaiting headers)")
		}
		if err != nil {
			err = &url.Error{Op: "Get", URL: request.URL.String(), Err: err}
		}
		return 0
	}
	if err := h.network.spawn(probe, func() { done(status, body, err) }); err != nil {
		done(0, "", err)
	}
}

func (h *Host) get(p *kernel.Process, request *http.Request, deadline kernel.Instant) (int, string, error) {
	host := cmp.Or(request.Header.Get("Host"), request.Host, request.URL.Host)
	header := append([]string{"Host: " + host, "Connection: close"}, HeaderLines(request.Header)...)
	target := request.URL
	for range maxProbeRedirects {
		port, err := Port(target)
		if err != nil {
			return 0, "", err
		}
		conn, err := h.openAsNode(port)
		if err != nil {
			return 0, "", err
		}
		p.OnExit(conn.Close)
		conn.Deadline = deadline
		conn.peer.Probe = true
		if target.Scheme == "https" && conn.StartTLS(target.Hostname()) == NoCertificate {
			return 0, "", http.ErrSchemeMismatch
		}
		reply, err := conn.RoundTrip(Call{Method: http.MethodGet, URL: target, Header: header})
		if err != nil {
			return 0, "", err
		}
		if conn.unanswered != "" {
			return 0, "", &kernel.NotSimulatedError{What: conn.unanswered}
		}
		if target = reply.Redirect(); target == nil || target.Hostname() != request.URL.Hostname() {
			body, err := io.ReadAll(io.LimitReader(reply.Body, maxProbeBody))
			return reply.StatusCode, string(body), err
		}
	}
	return 0, "", fmt.Errorf("stopped after %d redirects", maxProbeRedirects)
}
