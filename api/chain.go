package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"runtime/debug"
	"strings"
	"time"
	"uuid"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apiserver/pkg/audit"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/warning"

	"kuberow/api/admission"
	"kuberow/api/kinds"
	"kuberow/api/rest"
	"kuberow/api/traffic"
	"kuberow/api/wire"
)

// The chain: what every request passes before a handler sees it. Each link
// either lets it on, with more in its context, or answers.

// ServeHTTP implements http.Handler.
func (s *Server) ServeHTTP(rw http.ResponseWriter, req *http.Request) {
	s.running.Add(1)
	defer s.running.Add(-1)
	w := &writer{ResponseWriter: rw}
	start := time.Now()
	id := auditID(req)
	h := w.Header()
	h.Set("Audit-Id", id)
	h.Set("Cache-Control", "no-cache, private")
	info, err := s.resolver.NewRequestInfo(req)
	if err != nil {
		h.Del("Cache-Control")
		text := fmt.Sprintf("Internal Server Error: %q: failed to create RequestInfo: %v", req.RequestURI, err)
		http.Error(w, kinds.EscapeHTML.Replace(text), http.StatusInternalServerError)
		return
	}
	long := longRunning(info)
	defer s.metrics.begin(info, req, long)(w)
	if w.traffic, req = s.Traffic.Begin(req, info, long); w.traffic != nil {
		defer func() { w.traffic.Responded(w.code) }()
	}
	defer func() {
		p := recover()
		w.trail.end(p)
		s.recovered(p, w, req, id)
	}()
	req = req.WithContext(request.WithRequestInfo(req.Context(), info))
	if !long {
		var end func()
		if req, end, err = s.bound(w, req, start); err != nil {
			s.refuse(w, req, err)
			return
		}
		defer end()
	}
	s.pass(w, req, info, long, start)
}

// pass leads a request through the links to its handler.
func (s *Server) pass(w *writer, req *http.Request, info *request.RequestInfo, long bool, start time.Time) {
	w.since = s.Store.Revision()
	ctx := rest.Since(warning.WithWarningRecorder(req.Context(), &warnings{header: w.Header()}), w.since)
	if req.Method != http.MethodGet {
		ctx = admission.WithResponseHeader(ctx, w.Header())
	}
	if s.Audit != nil {
		ctx = audit.WithAuditContext(ctx) // collects annotations
	}
	writes := isWrite(req, info)
	if writes {
		ctx = wire.WithStatusNote(rest.WithReceipt(ctx, &w.receipt), &w.failure)
	}
	req = req.WithContext(ctx)
	told := s.serving(w, req, info, start)
	defer told.end()
	u, err := s.authenticate(req)
	if err != nil {
		w.trail = s.Audit.unknown(w, req, attributes(nil, req, info))
		s.refuse(w, req, err)
		return
	}
	told.by(u)
	if writes {
		defer func() { told.refused(s.recordRefusal(w, req, info, u)) }()
	}
	a := attributes(u, req, info)
	w.trail, req = s.Audit.begin(w, req, a, long)
	req, err = s.impersonate(w, req, &a)
	w.traffic.By(a.User)
	if err != nil {
		s.refuse(w, req, refusal{err})
		return
	}
	w.asked = a
	s.gate.pass(s, w, req, info)
}

// inside is behind the gate: the request is authorized, and goes to its handler.
func (s *Server) inside(rw http.ResponseWriter, req *http.Request) {
	w := rw.(*writer)
	w.inside = true
	info, _ := request.RequestInfoFrom(req.Context())
	if !longRunning(info) {
		defer s.gate.count(info)()
	}
	reason, err := s.authorize(req.Context(), w.asked)
	w.trail.decided(err == nil, reason)
	if err != nil {
		w.traffic.Deny()
		s.refuse(w, req, err)
		return
	}
	if info.IsResourceRequest && !anyVersion(req) {
		if s.servedAside(w, req) {
			return
		}
		if s.Fresh != nil {
			if err := s.Fresh(req); err != nil {
				// A member notices that its file is locked only after a timeout, which may have passed meanwhile.
				if !s.servedAside(w, req) {
					s.refuse(w, req, err)
				}
				return
			}
			req = s.reauthorize(w, req, info)
		}
	}
	w.traffic.Serve(w, req, s.router)
}

// reauthorize lets a write use what the store has applied since the request arrived, if that still allows it.
// Admission rejects a namespace that is younger than the request's authorization, and a follower may only now have
// learned of one that the client has just created.
func (s *Server) reauthorize(w *writer, req *http.Request, info *request.RequestInfo) *http.Request {
	revision := s.Store.Revision()
	if revision == w.since || req.Method == http.MethodGet || info.Namespace == "" {
		return req
	}
	if _, err := s.authorize(req.Context(), w.asked); err != nil {
		return req
	}
	return req.WithContext(rest.Since(req.Context(), revision))
}

// servedAside passes the request to the handler from Config.Aside, if there is one.
func (s *Server) servedAside(w http.ResponseWriter, req *http.Request) bool {
	if s.Aside == nil || rest.ProposalFrom(req.Context()) != nil { // another member could not record its outcome
		return false
	}
	other := s.Aside()
	if other != nil {
		other.ServeHTTP(w, req)
	}
	return other != nil
}

// anyVersion says that the client takes what there is: resourceVersion=0.
func anyVersion(req *http.Request) bool {
	return req.Method == http.MethodGet && strings.Contains(req.URL.RawQuery, "resourceVersion=0") && req.URL.Query().Get("resourceVersion") == "0"
}

// recovered turns a panic into one log line and, when nothing was sent yet, a 500.
func (s *Server) recovered(p any, w *writer, req *http.Request, id string) {
	if p == nil {
		return
	}
	if err, ok := p.(error); ok && errors.Is(err, http.ErrAbortHandler) {
		panic(p) // net/http cuts the connection, as the handler wants
	}
	s.Logger.Error("request panicked", "method", req.Method, "path", req.URL.Path, "audit", id,
		"panic", fmt.Sprint(p), "stack", string(debug.Stack()))
	if w.code != 0 {
		panic(http.ErrAbortHandler)
	}
	err := apierrors.NewInternalError(fmt.Errorf(
		"the server could not handle the request; search its log for audit id %s", id))
	wire.WriteStatus(w, req, err.Status())
}

// auditID is the client's, or a new one.
func auditID(req *http.Request) string {
	if id := req.Header.Get("Audit-Id"); id != "" {
		return id
	}
	return uuid.New().String()
}

// impersonate finds out as whom the request is made: a.User becomes that user.
func (s *Server) impersonate(w *writer, req *http.Request, a *authorizer.AttributesRecord) (as *http.Request, err error) {
	if s.Impersonate != nil {
		other, constraint, err := s.impersonateAndRecord(w.traffic, req, *a)
		if err != nil {
			return req, err
		}
		if other != nil {
			req = req.WithContext(rest.WithImpersonator(req.Context(), a.User.GetName()))
			a.User = other
			w.trail.impersonated(other, constraint)
		}
	}
	return req.WithContext(request.WithUser(req.Context(), a.User)), nil
}

func (s *Server) authenticate(req *http.Request) (user.Info, error) {
	if u, ok := trusted(req.Context()); ok {
		dropCredentials(req.Header)
		return u, nil
	}
	if s.Authenticator == nil {
		return nil, apierrors.NewUnauthorized("Unauthorized")
	}
	resp, ok, err := s.Authenticator.AuthenticateRequest(req)
	if err != nil || !ok {
		s.Logger.Debug("not authenticated", "path", req.URL.Path, "error", err)
		return nil, apierrors.NewUnauthorized("Unauthorized")
	}
	dropCredentials(req.Header)
	return resp.User, nil
}

// dropCredentials takes out what servers behind this one might believe: a request can go on to a pod. X-Remote-User
// and its like are how a front proxy says who asks, whoever sends them.
func dropCredentials(h http.Header) {
	for name := range h {
		switch {
		case name == "Authorization", name == "X-Remote-User", name == "X-Remote-Uid", name == "X-Remote-Group", strings.HasPrefix(name, "X-Remote-Extra-"):
			delete(h, name)
		}
	}
}

// attributes are what the authorizer decides by.
func attributes(u user.Info, req *http.Request, info *request.RequestInfo) authorizer.AttributesRecord {
	a := authorizer.AttributesRecord{
		User: u, Verb: info.Verb, Path: req.URL.Path, ResourceRequest: info.IsResourceRequest,
		APIGroup: info.APIGroup, APIVersion: info.APIVersion, Resource: info.Resource,
		Subresource: info.Subresource, Namespace: info.Namespace, Name: info.Name,
	}
	if info.FieldSelector != "" {
		selector, err := fields.ParseSelector(info.FieldSelector)
		if a.FieldSelectorParsingErr = err; err == nil {
			a.FieldSelectorRequirements = selector.Requirements()
		}
	}
	if info.LabelSelector != "" {
		selector, err := labels.Parse(info.LabelSelector)
		if a.LabelSelectorParsingErr = err; err == nil {
			a.LabelSelectorRequirements, _ = selector.Requirements()
		}
	}
	return a
}

// refusal marks what impersonation and authorization refuse: its answer has one more header.
type refusal struct{ error }

// Unwrap gives the error to answer with.
func (r refusal) Unwrap() error { return r.error }

func (s *Server) authorize(ctx context.Context, a authorizer.AttributesRecord) (reason string, err error) {
	if s.Authorizer == nil {
		return "", refusal{kinds.Forbidden(a, "no authorizer is set")}
	}
	decision, reason, err := s.Authorizer.Authorize(ctx, a)
	switch {
	case decision == authorizer.DecisionAllow:
		return reason, nil
	case err != nil && !apierrors.IsForbidden(err):
		s.Logger.Warn("authorization failed", "user", a.User.GetName(), "path", a.Path, "error", err)
		return reason, apierrors.NewInternalError(err)
	}
	return reason, refusal{kinds.Forbidden(a, reason)}
}

// refuse answers with the error of a link.
func (s *Server) refuse(w http.ResponseWriter, req *http.Request, err error) {
	var r refusal
	if errors.As(err, &r) {
		w.Header().Set("X-Content-Type-Options", "nosniff")
	}
	wire.WriteStatus(w, req, rest.StatusOf(err))
}

// writer remembers the status, and passes on what http.ResponseController needs.
type writer struct {
	http.ResponseWriter
	code  int
	bytes int64
	since int64  // the store's revision when the request arrived
	trail *trail // of the audit log; nil when the request is not audited

	asked  authorizer.AttributesRecord // by whom, for what; set before the gate
	inside bool                        // whether the gate let the request in

	receipt rest.Receipt  // of a write
	failure metav1.Status // with which this server answered a write; else zero

	overheard *Message // the answer, when somebody wants to see it

	traffic *traffic.Request // nil unless requests are recorded or faults injected
}

// WriteHeader implements http.ResponseWriter.
func (w *writer) WriteHeader(code int) {
	if w.code == 0 && code >= 200 {
		w.code = code
		w.trail.started(code)
	}
	w.ResponseWriter.WriteHeader(code)
}

// Write implements http.ResponseWriter.
func (w *writer) Write(b []byte) (int, error) {
	if w.code == 0 {
		w.code = http.StatusOK
		w.trail.started(w.code)
	}
	w.bytes += int64(len(b))
	w.trail.answered(b)
	if w.overheard != nil {
		_, _ = w.overheard.Write(b)
	}
	return w.ResponseWriter.Write(b)
}

// Started tells whether headers went out: then an error can no longer become a Status.
func (w *writer) Started() bool { return w.code != 0 }

// Unwrap lets http.ResponseController reach the connection.
func (w *writer) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// Flush implements http.Flusher.
func (w *writer) Flush() { _ = http.NewResponseController(w.ResponseWriter).Flush() }

// isUnder tells whether path is prefix or below it.
func isUnder(path, prefix string) bool {
	prefix = strings.TrimSuffix(prefix, "/")
	return path == prefix || strings.HasPrefix(path, prefix+"/")
}
