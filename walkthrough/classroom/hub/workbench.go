package hub

import (
	"errors"
	"fmt"
	"io"
	"net/http"

	"kuberow/walkthrough/classroom/hub/internal/problem"
	"kuberow/walkthrough/classroom/hub/workspace"
)

var (
	errNoContainer = problem.New(http.StatusServiceUnavailable, "your container is not running")
	// A container outlives a killed hub, and keeps the program of the hub that started it.
	errOldContainer = problem.New(http.StatusConflict, "your container does not offer this; "+
		"if the class was just upgraded, choose Restart under your name, which keeps your work")
)

// workbenchRoutes adds the routes for the tools around a student's terminal.
func (h *hub) workbenchRoutes(mux *http.ServeMux) {
	h.studentRoute(mux, "GET /api/second", maxFormBytes, h.serveSecondSocket)
	h.studentRoute(mux, "POST /api/upload", workspace.MaxTransferBytes, h.uploadFile)
	h.studentRoute(mux, "GET /api/download", maxFormBytes, h.downloadFile)
	h.studentRoute(mux, "GET /api/applications", maxFormBytes, h.listApplications)
	h.studentRoute(mux, "GET /api/image", maxFormBytes, h.serveImage)
}

// containerOf starts no container.
func (h *hub) containerOf(s *student) (*run, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if s.run == nil {
		return nil, errNoContainer
	}
	return s.run, nil
}

// callExercise sends a request to the student's exercise, for as long as r lasts.
func (h *hub) callExercise(r *http.Request, s *student, method, route string, body []byte) ([]byte, error) {
	running, err := h.containerOf(s)
	if err != nil {
		return nil, err
	}
	if err := running.checkAssignment(r); err != nil {
		return nil, err
	}
	response, err := running.Call(r.Context(), method, "/exercise/"+route, body, workspace.MaxTransferBytes)
	if err != nil {
		return nil, containerProblem(err)
	}
	return response, nil
}

func containerProblem(err error) problem.Error {
	if p, ok := errors.AsType[problem.Error](err); ok { // the hub itself refused
		return p
	}
	switch refusal, _ := errors.AsType[workspace.Refusal](err); refusal.Status {
	case http.StatusNotFound:
		return errOldContainer
	case http.StatusPreconditionFailed: // the page asks before it replaces the file
		return problem.New(refusal.Status, refusal.Text)
	}
	return problem.New(http.StatusConflict, err.Error())
}

func (h *hub) uploadFile(_ http.ResponseWriter, r *http.Request, s *student) (any, error) {
	data, err := io.ReadAll(r.Body)
	if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
		text := fmt.Sprintf("the file is larger than %d MiB", workspace.MaxTransferBytes>>20)
		return nil, problem.New(http.StatusRequestEntityTooLarge, text)
	} else if err != nil {
		return nil, err
	}
	defer h.touch(s) // afterwards, because a save that runs meanwhile lacks the file
	_, err = h.callExercise(r, s, http.MethodPost, "upload?"+r.URL.Query().Encode(), data)
	return nil, err
}

// downloadFile responds with bytes that no browser displays, whatever the file's name and contents.
func (h *hub) downloadFile(w http.ResponseWriter, r *http.Request, s *student) (any, error) {
	data, err := h.callExercise(r, s, http.MethodGet, "download?"+r.URL.Query().Encode(), nil)
	if err != nil {
		return nil, err
	}
	markAsDownload(w)
	_, _ = w.Write(data)
	return nil, nil
}
