package hub

import (
	"encoding/json"
	"errors"
	"net/http"

	"kuberow/walkthrough/classroom/hub/internal/coursework"
	"kuberow/walkthrough/classroom/hub/internal/problem"
	"kuberow/walkthrough/classroom/hub/internal/signin"
	"kuberow/walkthrough/classroom/hub/web"
	"kuberow/walkthrough/manual"
)

// The size of a request's body. An edited file is sent twice, and JSON escapes some of its characters.
const (
	maxFormBytes    = 4 << 10
	maxStudentBytes = 2 << 20
	maxTeacherBytes = 2 * coursework.MaxSourceBytes
)

// policy allows nothing from other sites, and no inline script. xterm.js needs inline styles.
const policy = "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; connect-src 'self'; " +
	"img-src data:; base-uri 'none'; form-action 'none'"

// handler returns a value to send as JSON, or nil if it has responded itself or has nothing to say.
type handler func(http.ResponseWriter, *http.Request) (any, error)

func (f handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	value, err := f(w, r)
	if err != nil {
		status := http.StatusBadRequest
		if p, ok := errors.AsType[problem.Error](err); ok {
			status = p.Status
		} else if _, ok := errors.AsType[*http.MaxBytesError](err); ok {
			status = http.StatusRequestEntityTooLarge
		}
		http.Error(w, err.Error(), status)
	} else if value != nil {
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(value)
	}
}

func decode[T any](r *http.Request) (value T, err error) {
	err = json.NewDecoder(r.Body).Decode(&value)
	return value, err
}

func (h *hub) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /", web.Handler())
	manual.AddHostedRoutes(mux)
	mux.Handle("POST /api/join", http.MaxBytesHandler(handler(h.join), maxFormBytes))
	mux.Handle("POST /api/login", http.MaxBytesHandler(handler(h.login), maxFormBytes))
	h.addStudentRoutes(mux)
	h.workbenchRoutes(mux)
	h.addTeacherRoutes(mux)
	origins := http.NewCrossOriginProtection()
	_ = origins.AddTrustedOrigin(h.origin()) // the command line has checked the URL
	outer := http.NewServeMux()
	outer.Handle("/", origins.Handler(mux))
	outer.Handle("/app/", h.applicationHandler())
	outer.Handle("/ripple/{token}/{name...}", http.MaxBytesHandler(handler(h.serveRipple), maxStudentBytes))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		header := w.Header()
		header.Set("Content-Security-Policy", policy+"; frame-src 'self'; frame-ancestors 'none'")
		header.Set("X-Content-Type-Options", "nosniff")
		header.Set("Referrer-Policy", "same-origin")
		header.Set("Cache-Control", "no-store")
		outer.ServeHTTP(w, r)
	})
}

func (h *hub) origin() string { return h.URL.Scheme + "://" + h.URL.Host }

func (h *hub) join(w http.ResponseWriter, r *http.Request) (any, error) {
	form, err := decode[struct{ Code, Name string }](r)
	if err != nil {
		return nil, err
	}
	switch err := h.gate.CheckCode(r, form.Code); {
	case errors.Is(err, signin.ErrTooManyCodes):
		return nil, problem.New(http.StatusTooManyRequests, err.Error())
	case err != nil:
		return nil, problem.New(http.StatusForbidden, err.Error())
	}
	s, err := h.enroll(form.Name, h.gate.Proxy.User(r))
	if err == nil {
		h.gate.SetKey(w, r, signin.Student, s.currentKey(), false)
	}
	return nil, err
}
