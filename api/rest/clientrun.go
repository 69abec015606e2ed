package rest

// Only kubectl says which requests belong to one command. For any other client, the connection stands in for that: a
// program such as Helm connects, writes several objects and exits. A client that pauses, watches or keeps writing is
// long-lived, and from then on each of its writes is a command of its own. Helm is known to exit, however long it waits.

import (
	"context"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// The limits of a short-lived client. The pause is by the cluster's clock, so a deterministic cluster stays so.
const (
	longestPause = 2 * time.Second
	mostWrites   = 1000
)

// clientRun is the command of one connection. Its methods accept nil, which is a request that joins no other.
type clientRun struct {
	id string

	mu          sync.Mutex
	user, agent string // a proxy carries the requests of several clients
	origin      int64
	writes      int
	lastWrite   time.Time
	longLived   bool
}

type clientRunKey struct{}

// connections numbers the clientRuns.
var connections atomic.Uint64

// ConnContext is an [http.Server.ConnContext] that lets the writes of a short-lived client share one ripple.
func ConnContext(ctx context.Context, _ net.Conn) context.Context {
	return context.WithValue(ctx, clientRunKey{}, &clientRun{id: strconv.FormatUint(connections.Add(1), 10)})
}

func clientRunOf(req *http.Request, c commandLine) *clientRun {
	isComponent := strings.HasPrefix(c.user, "system:") && c.user != "system:admin" && !isHelm(req.UserAgent())
	run, _ := req.Context().Value(clientRunKey{}).(*clientRun)
	isProxied := req.Header.Get("X-Forwarded-For") != "" // a proxy's connection outlasts its clients
	if run == nil || c.command != "" || c.session != "" || isComponent || isProxied {
		return nil
	}
	return run
}

func isHelm(agent string) bool {
	program, _, _ := strings.Cut(agent, "/")
	return strings.EqualFold(strings.TrimSuffix(program, ".exe"), "helm")
}

// originAt returns the origin that a write joins, or 0 if it starts a command.
func (r *clientRun) originAt(now time.Time, user, agent string) int64 {
	if r == nil {
		return 0
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.origin == 0 || user != r.user || agent != r.agent {
		return 0
	}
	r.longLived = r.longLived || now.Sub(r.lastWrite) > longestPause || r.writes >= mostWrites
	if r.longLived && !isHelm(agent) {
		return 0
	}
	return r.origin
}

// wrote records a write that had no cause.
func (r *clientRun) wrote(now time.Time, user, agent string, revision int64) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.origin == 0 || user != r.user || agent != r.agent {
		r.origin = revision
		r.user = user
		r.agent = agent
	}
	r.writes++
	r.lastWrite = now
}

func (r *clientRun) watched() {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.longLived = true
}
