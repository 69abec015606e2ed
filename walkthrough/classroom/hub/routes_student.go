package hub

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"io/fs"
	"net/http"
	"path"
	"slices"
	"strings"
	"time"

	"kuberow/walkthrough/classroom/hub/internal/coursework"
	"kuberow/walkthrough/classroom/hub/internal/problem"
	"kuberow/walkthrough/classroom/hub/internal/signin"
	"kuberow/walkthrough/classroom/hub/web"
	"kuberow/walkthrough/classroom/hub/workspace"
	"kuberow/walkthrough/inspect/webui"
)

const maxResponseBytes = 16 << 20 // of the JSON that is passed on from a container

// studentRoute adds a route that never names a student: who is signed in decides whose container it reaches.
func (h *hub) studentRoute(mux *http.ServeMux, pattern string, maxBytes int64, serve handlerFor[*student]) {
	mux.Handle(pattern, http.MaxBytesHandler(handler(func(w http.ResponseWriter, r *http.Request) (any, error) {
		s := h.studentOf(r)
		if user := h.gate.Proxy.User(r); s == nil && user != "" {
			return nil, h.rejectStranger(user)
		}
		done, err := admit(r, s)
		if err != nil {
			return nil, err
		}
		defer done()
		defer h.gate.Streams.Track(r, s.currentKey())()
		return serve(w, r, s)
	}), maxBytes))
}

func (h *hub) addStudentRoutes(mux *http.ServeMux) {
	route := func(pattern string, serve handlerFor[*student]) { h.studentRoute(mux, pattern, maxStudentBytes, serve) }
	route("GET /api/me", func(_ http.ResponseWriter, r *http.Request, s *student) (any, error) {
		return map[string]string{
			"name": s.Name(), "link": h.linkOf(s), "user": h.gate.Proxy.User(r), "ripple": "ripple/" + s.rippleToken() + "/",
		}, nil
	})
	route("POST /api/remember", func(w http.ResponseWriter, r *http.Request, s *student) (any, error) {
		remember, err := decode[bool](r)
		if err == nil {
			h.gate.SetKey(w, r, signin.Student, s.currentKey(), remember)
		}
		return nil, err
	})
	route("GET /api/grades", h.serveOwnGrades)
	route("GET /api/view", h.serveView)
	route("GET /api/assignments/{id}/files.zip", h.serveOwnFiles)
	route("POST /api/start", h.startExam)
	route("GET /api/socket", h.serveStudentSocket)
	route("POST /api/practice", openPractice)
	route("POST /api/open", h.openAssignment)
	route("POST /api/restart", func(_ http.ResponseWriter, r *http.Request, s *student) (any, error) {
		form, err := decode[struct{ Erase bool }](r)
		if err != nil {
			return nil, err
		}
		return nil, s.workspace.Restart(form.Erase, number(r.URL.Query().Get("assignment")))
	})
	route("POST /api/help", h.askForHelp)
	route("GET /api/replies", h.serveReplies)
	route("POST /api/replies/{id}/read", h.markAsRead)
	forwarded := []string{"POST /api/action", "GET /api/files", "GET /api/file", "POST /api/file", "POST /api/draft"}
	for _, pattern := range forwarded {
		route(pattern, func(w http.ResponseWriter, r *http.Request, s *student) (any, error) {
			if r.Method == http.MethodPost {
				s.workspace.Touch()
			}
			return nil, h.forward(w, r, s, path.Base(r.URL.Path))
		})
	}
}

func (h *hub) linkOf(s *student) string { return h.URL.String() + "#" + s.currentKey() }

// admit limits the rate and number of one student's requests. s may be nil.
func admit(r *http.Request, s *student) (done func(), err error) {
	if s == nil {
		return nil, problem.New(http.StatusUnauthorized, "join the class first")
	}
	select {
	case s.slots <- struct{}{}:
	default:
		return nil, problem.New(http.StatusTooManyRequests, "too many requests; close some of this class's tabs")
	}
	_ = s.requests.Wait(r.Context()) // fails only if the client is gone
	return func() { <-s.slots }, nil
}

// forward passes a request to the student's exercise. The response keeps none of the container's headers.
func (h *hub) forward(w http.ResponseWriter, r *http.Request, s *student, route string) error {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return err
	}
	state := s.workspace.State()
	running := state.Run
	if running == nil {
		return errNoContainer
	}
	if err := checkAssignment(r, running); err != nil {
		return err
	}
	if err := checkRoute(route, h.course.Get(running.Assignment), state.Status.Solved); err != nil {
		return err
	}
	target := "/exercise/" + route + "?" + r.URL.Query().Encode()
	if route != "page/feed" {
		response, err := running.Call(r.Context(), r.Method, target, body, maxResponseBytes)
		if err != nil {
			return problem.New(http.StatusConflict, err.Error())
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(response)
		return nil
	}
	response, err := running.Do(r.Context(), r.Method, target, nil)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	w.Header().Set("Content-Type", "text/event-stream")
	w.Header().Set("X-Accel-Buffering", "no") // for nginx
	_, _ = io.Copy(flusher{w}, workspace.Throttle(response.Body, workspace.MaxTerminalRate))
	return nil
}

// checkRoute rejects the routes that would reveal an answer.
func checkRoute(route string, a *coursework.Assignment, solved bool) error {
	switch {
	case !strings.HasPrefix(route, "page/"):
	case a.Exam: // the ripple reads the whole database
		return problem.New(http.StatusForbidden, "an exam has no ripple")
	case a.Exercise.Traits().Unaided != "" && !solved: // its findings would be a hint that nothing records
		return problem.New(http.StatusForbidden, "a drill has no ripple until it is solved")
	}
	return nil
}

type flusher struct{ w http.ResponseWriter }

func (f flusher) Write(p []byte) (int, error) {
	n, err := f.w.Write(p)
	return n, errors.Join(err, http.NewResponseController(f.w).Flush())
}

// rippleRoutes are those of the web UI that return JSON or events.
var rippleRoutes = strings.Fields("feed ripple state findings version row entry object podlogs sql")

// serveRipple serves the web UI for a student's cluster: the hub's own files, and the container's data. Those scripts
// were written for a server that they can trust, so they run in a sandbox, with an origin of their own and no cookies.
func (h *hub) serveRipple(w http.ResponseWriter, r *http.Request) (any, error) {
	s := h.find(func(s *student) bool { return signin.EqualSecrets(s.rippleToken(), r.PathValue("token")) })
	done, err := admit(r, s)
	if err != nil {
		return nil, err
	}
	defer done()
	defer h.gate.Streams.Track(r, s.currentKey())()
	w.Header().Set("Content-Security-Policy", policy+"; frame-ancestors 'self'; sandbox allow-scripts allow-downloads")
	w.Header().Set("Access-Control-Allow-Origin", "*")
	switch name := r.PathValue("name"); {
	case slices.Contains(rippleRoutes, name):
		return nil, h.forward(w, r, s, "page/"+name)
	case web.RippleAdditions[name] != "":
		file, err := fs.ReadFile(webui.Files(), name)
		file = append(file, web.RippleAdditions[name]...)
		if err == nil {
			http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(file))
		}
		return nil, err
	default:
		http.ServeFileFS(w, r, webui.Files(), cmp.Or(name, "index.html"))
		return nil, nil
	}
}
