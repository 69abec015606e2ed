package workspaces

import (
	"context"
	"net/http"

	"kuberow/walkthrough/classroom/hub/internal/coursework"
	"kuberow/walkthrough/classroom/hub/internal/problem"
	"kuberow/walkthrough/classroom/hub/workspace"
)

var errNoFiles = problem.New(http.StatusNotFound, "there are no saved files for this assignment")

// Files returns a student's working directory as a zip file. A container packs it, because the hub unpacks nothing.
func (w *Workspace) Files(ctx context.Context, a *coursework.Assignment) ([]byte, error) {
	const route = "/exercise/download"
	const limit = 2 * workspace.MaxTransferBytes // the container does not count the archive's index
	w.packing.Lock()
	defer w.packing.Unlock()
	ctx, cancel := context.WithTimeout(ctx, operationTimeout)
	defer cancel()
	if r := w.State().Run; r != nil && r.Assignment == a.ID {
		file, err := r.Call(ctx, http.MethodGet, route, nil, limit)
		if err == nil || !r.lost() { // otherwise it was stopped meanwhile
			return file, err
		}
	}
	if err := w.starts.Wait(ctx); err != nil {
		return nil, err
	}
	file, err := w.fromSavedWork(ctx, a, route, limit)
	if err == nil && file == nil {
		err = errNoFiles
	}
	return file, err
}

// History returns the current cluster as a submission. It changes nothing for the student.
func (w *Workspace) History(ctx context.Context) ([]byte, error) {
	const route = "/exercise/history"
	state := w.State()
	ctx, cancel := context.WithTimeout(ctx, operationTimeout)
	defer cancel()
	if state.Run != nil {
		return state.Run.Call(ctx, http.MethodGet, route, nil, maxSubmissionBytes)
	}
	file, err := w.savedSubmission(ctx, w.course.Get(state.Assignment), route)
	if err == nil && file == nil {
		err = problem.New(http.StatusNotFound, "this student has no work in their current assignment yet")
	}
	return file, err
}
