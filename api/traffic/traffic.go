// Package traffic records the API server's HTTP requests in the table api_request, and injects the faults that the
// table fault_rule describes.
//
// The handler chain calls Monitor.Begin, then the methods of the Request as it learns more. With both features off,
// every Request is nil, and its methods do nothing.
package traffic

import (
	"context"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"time"

	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"

	"kuberow/sqlstore"
)

// An Interceptor is middleware for authorized requests. It runs before the fault rules.
type Interceptor func(r *Request, w http.ResponseWriter, req *http.Request, next http.Handler)

// Monitor is shared by the requests of one server.
type Monitor struct {
	Store      *sqlstore.Store
	Clock      func() time.Time
	Log        *slog.Logger
	WriteError func(http.ResponseWriter, *http.Request, error)
	Record     bool        // fill api_request; Run must be running
	Faults     bool        // apply fault_rule
	Intercept  Interceptor // optional
	Catalog    Catalog     // set by the API server

	mu         sync.Mutex
	flushTimer *time.Timer    // set by Run; armed while pending has rows
	pending    []Request      // not yet in api_request
	dropped    int            // requests for which pending had no room
	passed     map[check]bool // see checkRows
	reported   []Rule         // see reportNewRules
}

// Request describes one HTTP request. Only the goroutine that serves it may use it.
type Request struct {
	User      string
	Verb      string
	Group     string
	Version   string
	Resource  string // with its subresource, as in pods/status; "" for other paths
	Namespace string
	Name      string // of a create: empty until it has succeeded
	Revision  int64  // 0 until it has changed something
	Fault     string

	monitor      *Monitor
	at           time.Time
	groups       []string
	agent, path  string
	code         int
	long, denied bool
	recorded     bool
	checks       []check // guarded by monitor.mu
	creates      string  // the name in the body of a create
	spellings    string  // of the resource, as a JSON array
}

type requestKey struct{}

// Begin starts to follow a request. long reports whether it is a watch or a stream.
func (m *Monitor) Begin(req *http.Request, info *request.RequestInfo, long bool) (*Request, *http.Request) {
	if m == nil || !m.enabled() {
		return nil, req
	}
	r := &Request{
		Verb: info.Verb, Group: info.APIGroup, Version: info.APIVersion, Namespace: info.Namespace, Name: info.Name,
		Resource: strings.TrimSuffix(info.Resource+"/"+info.Subresource, "/"),
		monitor:  m, at: m.Clock(), agent: req.UserAgent(), path: req.URL.Path, long: long,
	}
	return r, req.WithContext(context.WithValue(req.Context(), requestKey{}, r))
}

func (m *Monitor) enabled() bool { return m.Record || m.Faults || m.Intercept != nil }

// From returns the request that ctx belongs to, or nil.
func From(ctx context.Context) *Request {
	if ctx == nil { // a kinds.Context that no request has filled in
		return nil
	}
	r, _ := ctx.Value(requestKey{}).(*Request)
	return r
}

// By sets the user.
func (r *Request) By(u user.Info) {
	if r != nil {
		r.User = u.GetName()
		r.groups = u.GetGroups()
	}
}

// Deny notes that the authorizer rejected the request.
func (r *Request) Deny() {
	if r != nil {
		r.denied = true
	}
}

// Wrote notes a change to an object.
func (r *Request) Wrote(revision int64, name string) {
	if r == nil {
		return
	}
	r.Revision = revision
	if r.Verb == "create" && !strings.Contains(r.Resource, "/") {
		r.Name = name
	}
}

// Writes reports whether the request has a verb that changes objects.
func (r *Request) Writes() bool {
	return r.Resource != "" && !r.long && r.Verb != "get" && r.Verb != "list"
}

// Serve passes an authorized request to next, unless a fault replaces the response.
func (r *Request) Serve(w http.ResponseWriter, req *http.Request, next http.Handler) {
	switch {
	case r == nil:
		next.ServeHTTP(w, req)
	case r.monitor.Intercept == nil:
		r.applyRules(w, req, next)
	default:
		r.monitor.Intercept(r, w, req, http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
			r.applyRules(w, req, next)
		}))
	}
}

// Responded records the request. Only the first call counts, so that a watch can be recorded when it opens.
func (r *Request) Responded(code int) {
	if r == nil || r.recorded || !r.monitor.Record {
		return
	}
	r.code = code
	r.recorded = true
	r.monitor.enqueue(r)
}
