package api

import (
	"context"
	"net/http"
	"sort"

	"github.com/julienschmidt/httprouter"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/util/flowcontrol"

	"kuberow/api/kinds"
	"kuberow/api/wire"
)

// Routing. One catch-all per method; what is behind it is decided here.

var methods = []string{
	http.MethodGet, http.MethodHead, http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete, http.MethodOptions,
}

func (s *Server) routes() *httprouter.Router {
	r := httprouter.New()
	r.RedirectTrailingSlash, r.RedirectFixedPath = false, false
	r.HandleMethodNotAllowed, r.HandleOPTIONS = false, false
	all := s.allRoutes()
	for _, m := range methods {
		r.Handle(m, "/*path", func(w http.ResponseWriter, req *http.Request, _ httprouter.Params) { all(w, req) })
	}
	r.NotFound = all // a method that is not among them: who answers the path says so
	return r
}

// allRoutes finds the handler of a path: a resource, discovery, one of the
// server's own pages, or the longest prefix that somebody registered.
func (s *Server) allRoutes() http.HandlerFunc {
	own := s.ownPages()
	prefixes := make([]string, 0, len(s.Prefixes))
	for p := range s.Prefixes {
		prefixes = append(prefixes, p)
	}
	sort.Slice(prefixes, func(i, j int) bool { return len(prefixes[i]) > len(prefixes[j]) })
	return func(w http.ResponseWriter, req *http.Request) {
		path := req.URL.Path
		for _, p := range prefixes {
			if isUnder(path, p) {
				s.Prefixes[p].ServeHTTP(w, req)
				return
			}
		}
		if isUnder(path, "/api") || isUnder(path, "/apis") {
			s.serveAPI(w, req)
			return
		}
		if page := own[path]; page != nil {
			page(w, req)
			return
		}
		if s.serveCheck(w, req) {
			return
		}
		if isUnder(path, profilingPath) && s.Profiling != nil && s.Profiling() {
			serveProfile(w, req)
			return
		}
		if isUnder(path, flowDebugPath) {
			s.gate.debug.ServeHTTP(w, req)
			return
		}
		wire.NotFound(w, req)
	}
}

// serveAPI is everything below /api and /apis.
func (s *Server) serveAPI(w http.ResponseWriter, req *http.Request) {
	info, _ := request.RequestInfoFrom(req.Context())
	if other := s.Elsewhere(req.URL.Path); other != nil {
		flowcontrol.RequestDelegated(req.Context()) // a watch elsewhere does not say when it has caught up
		s.passOn(other, w, req)
		return
	}
	if info != nil && info.IsResourceRequest {
		res := s.Registry.Get(schema.GroupResource{Group: info.APIGroup, Resource: info.Resource})
		if res != nil && res.Version(info.APIVersion) != nil && inScope(res, info) { // spares two searches
			s.rest.ServeHTTP(w, req)
			return
		}
		if s.groupServed(info) {
			s.rest.ServeHTTP(w, req)
			return
		}
		wire.NotFound(w, req)
		return
	}
	if s.Discovery != nil {
		s.Discovery.ServeHTTP(w, req)
		return
	}
	err := apierrors.NewGenericServerResponse(http.StatusNotFound, req.Method, schema.GroupResource{}, "", "", 0, false)
	wire.WriteStatus(w, req, err.Status())
}

// passOn has another server answer. Its watches end when this one shuts down, as all do.
func (s *Server) passOn(other http.Handler, w http.ResponseWriter, req *http.Request) {
	ctx, cancel := context.WithCancel(req.Context())
	defer cancel()
	defer context.AfterFunc(s.stopping, cancel)()
	other.ServeHTTP(w, req.WithContext(ctx))
}

// groupServed tells whether a request has a handler that knows what is wrong with it. Custom resources have one each, the groups
// that are built in one for all.
func (s *Server) groupServed(info *request.RequestInfo) bool {
	for _, r := range s.Registry.All() {
		switch {
		case r.Group != info.APIGroup:
		case !r.Custom, r.Name == info.Resource && r.Version(info.APIVersion) != nil && inScope(r, info):
			return true
		}
	}
	return false
}

// inScope tells whether a custom resource's URL has a namespace where it must; all namespaces together can be read.
func inScope(r *kinds.Resource, info *request.RequestInfo) bool {
	return r.Namespaced == (info.Namespace != "") || r.Namespaced && kinds.Verbs[info.Verb].Lists()
}

// ownPages are the paths that this package answers itself.
func (s *Server) ownPages() map[string]http.HandlerFunc {
	pages := map[string]http.HandlerFunc{
		"/version":  wire.Route(s.serveVersion, wire.JSON),
		"/version/": wire.Route(s.serveVersion, wire.JSON),
		"/metrics":  s.metrics.serve,
		"/":         s.servePaths,

		"/index.html": s.servePaths,
	}
	for _, name := range []string{"healthz", "livez", "readyz"} {
		pages["/"+name] = func(w http.ResponseWriter, req *http.Request) { s.serveHealth(w, req, name) }
	}
	return pages
}
