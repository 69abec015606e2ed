package network

// A modelled server that lacks a part says so. It never makes up a response or an open port.

import (
	"errors"
	"fmt"
	"net/http"
	"slices"

	"kuberow/internal/model/imagemodel"
	"kuberow/simulator/internal/kernel"
)

// StartDespite records that the server p runs with a setting that is not simulated, and that the real one might
// reject. It abandons p's command instead if Host.OnUnknownSetting says so.
func StartDespite(p *kernel.Process, setting string) {
	if stops := HostOf(p).OnUnknownSetting; stops != nil && stops(p, setting) {
		p.UnknownSetting("%s", setting)
	}
	p.Missing(setting)
	p.Assume(setting)
}

// NotSimulated returns the response to a request whose real response depends on what.
func (r *Request) NotSimulated(what string) Response {
	return Text(http.StatusNotImplemented, r.Conn.NotSimulated(r.URL.Path, what)+"\n")
}

// NotSimulated records that the server that has accepted c cannot answer, and returns the message for its client.
func (c *Conn) NotSimulated(path, what string) string {
	client := c.origin()
	isProbe := client.peer.Probe
	c.Server().Guess(imagemodel.Guess{
		Kind: imagemodel.GuessedResponse, Port: c.Local.Port(), Path: path, What: what,
		Probe: isProbe, Outside: client.dialer == nil && !isProbe,
	}, what)
	c.leaveUnanswered(what)
	return "kuberow: " + what + " is not simulated"
}

// leaveUnanswered tells the client of an accepted connection, and the proxies on the way, that what is not simulated.
func (c *Conn) leaveUnanswered(what string) {
	for client := c.peer; client != nil; client = client.relayTo {
		client.unanswered = what
		if client.dialer != nil {
			assumePeer(client.dialer, what)
			client.dialer.Unanswered(what)
		}
	}
}

// Unanswered returns what the server of a client's connection has reported as not simulated, or "".
func (c *Conn) Unanswered() string { return c.unanswered }

// unknownPorts are closed ports on which a real server might listen.
type unknownPorts struct {
	server *kernel.Process
	ports  []uint16 // nil for all
}

// MayListen records that the real counterpart of p may have ports that p lacks: the given ones, or else any. They
// refuse connections, but that proves nothing. It lasts until p exits.
func MayListen(p *kernel.Process, ports []uint16) {
	h := HostOf(p)
	entry := &unknownPorts{p, ports}
	h.unknown = append(h.unknown, entry)
	p.OnExit(func() {
		h.unknown = without(h.unknown, entry)
		h.Changed()
	})
	h.Changed()
}

// MayListen returns the processes that have called the function of that name.
func (h *Host) MayListen() (servers []*kernel.Process) {
	for _, u := range h.unknown {
		servers = append(servers, u.server)
	}
	return servers
}

// unknownRefusal is ErrRefused from one of the unknownPorts. It is also a *kernel.NotSimulatedError.
type unknownRefusal struct{ what string }

func (unknownRefusal) Error() string { return ErrRefused.Error() }

func (e unknownRefusal) Unwrap() []error {
	return []error{ErrRefused, &kernel.NotSimulatedError{What: e.what}}
}

// refuseUnknown returns an unknownRefusal for a closed port, or nil if it is certainly closed.
func (h *Host) refuseUnknown(port uint16) error {
	for _, u := range h.unknown {
		if u.ports == nil || slices.Contains(u.ports, port) {
			what := fmt.Sprintf("the server on port %d of pod %s", port, h.Name)
			u.server.Guess(imagemodel.Guess{Kind: imagemodel.GuessedClosedPort, Port: port, What: what}, "")
			return unknownRefusal{what}
		}
	}
	return nil
}

// unknownServer returns what is not simulated if err is an unknownRefusal, and otherwise "".
func unknownServer(err error) string {
	refusal, _ := errors.AsType[unknownRefusal](err)
	return refusal.what
}
