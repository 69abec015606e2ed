package runner

import (
	"encoding/json"
	"net/http"
	"path/filepath"
)

// fallible is a handler whose error becomes the response.
type fallible func(http.ResponseWriter, *http.Request) error

func (serve fallible) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if err := serve(w, r); err != nil {
		http.Error(w, err.Error(), http.StatusConflict)
	}
}

func (h *host) routes() http.Handler {
	mux := http.NewServeMux()
	handle := func(pattern string, serve func(http.ResponseWriter, *http.Request, *shell) error) {
		mux.Handle(pattern, fallible(func(w http.ResponseWriter, r *http.Request) error {
			_, shell := h.await(r.Context(), "")
			if shell == nil {
				return r.Context().Err()
			}
			return serve(w, r, shell)
		}))
	}
	handle("GET /status", func(w http.ResponseWriter, r *http.Request, _ *shell) error {
		status, _ := h.await(r.Context(), r.FormValue("after"))
		return json.NewEncoder(w).Encode(status)
	})
	handle("POST /action", h.serveAction)
	handle("GET /submission", func(w http.ResponseWriter, r *http.Request, _ *shell) error {
		http.ServeFile(w, r, filepath.Join(h.dir, submissionFile))
		return nil
	})
	handle("GET /snapshot", h.serveSnapshot)
	handle("GET /history", h.serveHistory)
	addFileRoutes(mux, func(r *http.Request) string {
		if _, shell := h.await(r.Context(), ""); shell != nil {
			return shell.desk.Dir()
		}
		return ""
	})
	handle("POST /editor", h.serveEditor)
	mux.Handle("POST /draft", fallible(h.serveDraft))
	handle("GET /applications", listApplications)
	handle("POST /application", serveApplication)
	handle("/page/", func(w http.ResponseWriter, r *http.Request, s *shell) error {
		http.StripPrefix("/page", s.page()).ServeHTTP(w, r)
		return nil
	})
	return mux
}
