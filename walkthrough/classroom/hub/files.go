package hub

import (
	"archive/zip"
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/problem"
	"kuberow/walkthrough/classroom/hub/workspace"
	"kuberow/walkthrough/classroom/submission"
)

var errNoFiles = problem.New(http.StatusNotFound, "there are no saved files for this assignment")

// filesOf returns a student's working directory as a zip file. A container packs it, because the hub unpacks nothing.
func (h *hub) filesOf(ctx context.Context, s *student, a *assignment) ([]byte, error) {
	const route = "/exercise/download"
	const limit = 2 * workspace.MaxTransferBytes // the container does not count the archive's index
	s.packing.Lock()
	defer s.packing.Unlock()
	ctx, cancel := context.WithTimeout(ctx, operationTimeout)
	defer cancel()
	if r, err := h.containerOf(s); err == nil && r.assignment == a.ID {
		file, err := r.Call(ctx, http.MethodGet, route, nil, limit)
		if err == nil || !r.lost() { // otherwise it was stopped meanwhile
			return file, err
		}
	}
	if err := s.starts.Wait(ctx); err != nil {
		return nil, err
	}
	file, err := h.fromSavedWork(ctx, s, a, route, limit)
	if err == nil && file == nil {
		err = errNoFiles
	}
	return file, err
}

func (h *hub) sendFiles(w http.ResponseWriter, r *http.Request, s *student, a *assignment) error {
	file, err := h.filesOf(r.Context(), s, a)
	if err == nil {
		markAsDownload(w)
		_, _ = w.Write(file)
	}
	return err
}

// markAsDownload keeps browsers from displaying a response, whatever its contents.
func markAsDownload(w http.ResponseWriter) {
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Content-Disposition", "attachment")
}

// serveOwnFiles withholds an exam's files, because they include the task, which others may have yet to see.
func (h *hub) serveOwnFiles(w http.ResponseWriter, r *http.Request, s *student) (any, error) {
	a := h.assignment(number(r.PathValue("id")))
	switch {
	case a == nil || a.Deleted:
		return nil, problem.ErrNotFound
	case a.Exam:
		return nil, problem.New(http.StatusForbidden, "only the staff can download the files of an exam")
	case h.phaseFor(s, a.ID) != classdb.Opened && h.hasRunningExam(s):
		return nil, problem.New(http.StatusForbidden, "the files of a closed assignment are unavailable during an exam")
	}
	return nil, h.sendFiles(w, r, s, a)
}

func (h *hub) serveStudentFiles(w http.ResponseWriter, r *http.Request, a *assignment) (any, error) {
	s := h.student(number(r.PathValue("student")))
	if s == nil {
		return nil, problem.ErrNotFound
	}
	return nil, h.sendFiles(w, r, s, a)
}

// serveAllFiles sends a zip file that holds one for each student who has started, or else a text that says why not.
func (h *hub) serveAllFiles(w http.ResponseWriter, r *http.Request, a *assignment) (any, error) {
	markAsDownload(w)
	all := zip.NewWriter(flusher{w}) // a proxy gives up on a silent response
	for _, s := range h.everyone() {
		if !h.recordOf(s, a.ID).Started {
			continue
		}
		name := fmt.Sprintf("%.60s-%d.zip", submission.FileStem(h.nameOf(s)), s.ID)
		file, err := h.filesOf(r.Context(), s, a)
		if err != nil {
			name += ".missing.txt"
			file = fmt.Appendln(nil, err)
		}
		entry, err := all.CreateHeader(&zip.FileHeader{Name: name, Modified: time.Unix(h.now(), 0)})
		if err == nil {
			_, err = entry.Write(file)
		}
		if err := errors.Join(err, all.Flush()); err != nil {
			return nil, err
		}
	}
	return nil, all.Close()
}
