package optest

import (
	"context"
	"fmt"
	"net/http"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/api/traffic"
)

const maxWrites = 5000 // in one run, to any objects

// requests is what the server's goroutines learn about a run.
type requests struct {
	mu        sync.Mutex
	operator  *child
	seen      map[write]bool // the kinds of request that this process of the operator has sent
	active    bool           // since the last tick, one was new or part of a loop
	input     bool           // since the last tick, the script has changed something
	serving   int            // the operator's requests under way, except for watches
	watches   watchSet
	loops     loopDetector
	now       time.Time // by the run's clock, as of the last tick
	hot       string    // describes a hot loop
	writes    []write
	locks     map[objectRef]bool // that the operator uses for leader election
	session   string             // of the script's last kubectl command
	deletions []deletion         // that the script has sent since the last tick
	gaveUp    bool               // the script canceled a request while it was held

	rejections rejections
	injection
}

type objectRef struct {
	resource        schema.GroupVersionResource
	namespace, name string
}

func objectOf(c *traffic.Request) objectRef {
	resource, _, _ := strings.Cut(c.Resource, "/")
	version := schema.GroupVersion{Group: c.Group, Version: c.Version}
	return objectRef{version.WithResource(resource), c.Namespace, c.Name}
}

func nameOf(c *traffic.Request) string {
	resource, subresource, _ := strings.Cut(c.Resource, "/")
	if resource == "namespaces" {
		return path.Join(resource, c.Name, subresource)
	}
	return path.Join(resource, c.Namespace, c.Name, subresource)
}

// requestedName is nameOf for a request that has not been served. A creation has the name, or its prefix, in the body.
func requestedName(c *traffic.Request, req *http.Request) string {
	if c.Verb != "create" || c.Name != "" {
		return nameOf(c)
	}
	name := traffic.PeekName(req)
	if strings.HasSuffix(name, "-") {
		name += "*"
	}
	return path.Join(nameOf(c), name)
}

// intercept is the run's traffic.Interceptor.
func (r *run) intercept(c *traffic.Request, w http.ResponseWriter, req *http.Request, next http.Handler) {
	if c.User != r.user { // the script, a simulated pod or this package
		if c.User == adminUser && c.Writes() && req.UserAgent() != ownAgent {
			r.awaitCheckpoint(c, req)
			r.awaitTurn(req)
			r.noteInput(c)
			defer r.scriptWrote(c)
		}
		next.ServeHTTP(w, req)
		return
	}
	r.begin(c)
	defer r.end(c)
	if c.Writes() && c.Resource != "events" && !strings.HasSuffix(c.Resource, "reviews") {
		r.serveWrite(c, w, req, next)
	} else {
		next.ServeHTTP(w, req)
	}
}

// begin notes a request of the operator.
func (r *run) begin(c *traffic.Request) {
	r.mu.Lock()
	defer r.mu.Unlock()
	kind := write{verb: c.Verb, resource: c.Resource}
	r.active = r.active || !r.seen[kind]
	r.seen[kind] = true
	if c.Verb == "watch" {
		r.watches.opened(c)
	} else {
		r.serving++
	}
}

func (r *run) end(c *traffic.Request) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if c.Verb == "watch" {
		r.watches.closed(c)
	} else {
		r.serving--
	}
}

// awaitTurn holds each command of the script until the operator is idle. That makes runs alike without any waiting in
// the script, and keeps the script from calling a webhook while the operator is down.
func (r *run) awaitTurn(req *http.Request) {
	session := req.Header.Get("Kubectl-Session")
	r.mu.Lock()
	sameCommand := session != "" && session == r.session
	r.session = session
	r.mu.Unlock()
	if sameCommand && len(r.webhooks) == 0 {
		return
	}
	r.await(req, r.turn)
}

// await holds a request of the script until it is released or canceled.
func (r *run) await(req *http.Request, release <-chan struct{}) {
	select {
	case <-release:
	case <-req.Context().Done():
		r.mu.Lock()
		defer r.mu.Unlock()
		r.gaveUp = true
	}
}

func (r *run) scriptGaveUp() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.gaveUp
}

// serveWrite counts a write, and injects the fault if this is the one. The response is held back meanwhile.
func (r *run) serveWrite(c *traffic.Request, w http.ResponseWriter, req *http.Request, next http.Handler) {
	ctx := context.WithoutCancel(req.Context())
	object := requestedName(c, req)
	counts := r.kind.timing == beforeCommit && r.due(c) && wouldChange(c, req, next, r.client)
	if counts && r.claim(c, object) && r.inject(ctx, c, w, req) {
		return
	}
	var response traffic.Buffer
	next.ServeHTTP(&response, req)
	if !req.URL.Query().Has("dryRun") && req.Context().Err() == nil {
		r.mu.Lock()
		r.rejections.add(c, object, &response)
		r.mu.Unlock()
	}
	var isLock bool
	var stored []byte
	if c.Revision > 0 {
		const query = `SELECT coalesce(max(` + heartbeat + `), false), group_concat(value)
			FROM kv WHERE mod_revision = ?`
		r.fail(r.cluster.Database().QueryRowContext(ctx, query, c.Revision).Scan(&isLock, &stored))
	}
	hit := c.Revision > 0 && !isLock && r.kind.timing == afterCommit && r.claim(c, nameOf(c))
	r.count(c, isLock, stored)
	if hit && r.inject(ctx, c, w, req) {
		return
	}
	response.Send(w)
}

// next returns the write that a request would be if it changed something. r.mu is held.
func (r *run) next(c *traffic.Request) write {
	w := write{c.Verb, c.Resource, 1}
	for _, earlier := range slices.Backward(r.writes) {
		if earlier.verb == w.verb && earlier.resource == w.resource {
			w.nth += earlier.nth
			break
		}
	}
	return w
}

// count records a write that has been served.
func (r *run) count(c *traffic.Request, isLock bool, stored []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if isLock {
		r.locks[objectOf(c)] = true
		return
	}
	name := nameOf(c)
	if c.Revision > 0 {
		r.writes = append(r.writes, r.next(c))
	}
	served := servedWrite{
		verb: c.Verb, object: name, changed: c.Revision > 0, stored: stored, at: time.Now(), runTime: r.now,
	}
	repeats := r.loops.add(served)
	r.active = r.active || repeats.Count() >= traffic.HotRepeats/10 // the run must not end before the loop is certain
	if repeats.Hot() {
		r.hot = served.describeLoop()
	} else if limit := changeLimit(r.Timeout); r.loops.changes[name] == limit {
		r.hot = fmt.Sprintf("%s: %d changes that nobody asked for; if they would end, raise --timeout", name, limit)
	} else if len(r.writes) == maxWrites {
		r.hot = fmt.Sprintf("%d writes, most recently to %s", maxWrites, name)
	}
}
