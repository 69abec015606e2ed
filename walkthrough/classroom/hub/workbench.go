package hub

import (
	"errors"
	"fmt"
	"io"
	"net/http"

	"kuberow/walkthrough/classroom/hub/internal/problem"
	"kuberow/walkthrough/classroom/hub/internal/workspaces"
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
	h.studentRoute(mux, "POST /api/upload", workspace.MaxTransferBytes, uploadFile)
	h.studentRoute(mux, "GET /api/download", maxFormBytes, downloadFile)
	h.studentRoute(mux, "GET /api/applications", maxFormBytes, listApplications)
	h.studentRoute(mux, "GET /api/image", maxFormBytes, h.serveImage)
}

// container starts none.
func (s *student) container() (*workspaces.Run, error) {
	if running := s.workspace.State().Run; running != nil {
		return running, nil
	}
	return nil, errNoContainer
}

// checkAssignment refuses a request that names another assignment, which the student may have left on another device.
// A save must name one.
func checkAssignment(request *http.Request, r *workspaces.Run) error {
	named := request.URL.Query().Get("assignment")
	isSave := request.Method == http.MethodPost && request.URL.Path == "/api/file"
	switch {
	case named == "" && isSave:
		return problem.New(http.StatusBadRequest, "the save names no assignment; copy your text, and reload the page")
	case named != "" && number(named) != r.Assignment:
		return workspaces.ErrOtherAssignment
	}
	return nil
}

// callExercise sends a request to the student's exercise, for as long as r lasts.
func callExercise(r *http.Request, s *student, method, route string, body []byte) ([]byte, error) {
	running, err := s.container()
	if err != nil {
		return nil, err
	}
	if err := checkAssignment(r, running); err != nil {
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

func uploadFile(_ http.ResponseWriter, r *http.Request, s *student) (any, error) {
	data, err := io.ReadAll(r.Body)
	if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
		text := fmt.Sprintf("the file is larger than %d MiB", workspace.MaxTransferBytes>>20)
		return nil, problem.New(http.StatusRequestEntityTooLarge, text)
	} else if err != nil {
		return nil, err
	}
	defer s.workspace.Touch() // afterwards, because a save that runs meanwhile lacks the file
	_, err = callExercise(r, s, http.MethodPost, "upload?"+r.URL.Query().Encode(), data)
	return nil, err
}

// downloadFile responds with bytes that no browser displays, whatever the file's name and contents.
func downloadFile(w http.ResponseWriter, r *http.Request, s *student) (any, error) {
	data, err := callExercise(r, s, http.MethodGet, "download?"+r.URL.Query().Encode(), nil)
	if err != nil {
		return nil, err
	}
	markAsDownload(w)
	_, _ = w.Write(data)
	return nil, nil
}
