package hub

import (
	"archive/zip"
	"errors"
	"fmt"
	"net/http"
	"time"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/coursework"
	"kuberow/walkthrough/classroom/hub/internal/problem"
	"kuberow/walkthrough/classroom/submission"
)

func sendFiles(w http.ResponseWriter, r *http.Request, s *student, a *coursework.Assignment) error {
	file, err := s.workspace.Files(r.Context(), a)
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
	a := h.course.Get(number(r.PathValue("id")))
	switch {
	case a == nil || a.Deleted:
		return nil, problem.ErrNotFound
	case a.Exam:
		return nil, problem.New(http.StatusForbidden, "only the staff can download the files of an exam")
	case s.Phase(a.ID) != classdb.Opened && s.HasRunningExam():
		return nil, problem.New(http.StatusForbidden, "the files of a closed assignment are unavailable during an exam")
	}
	return nil, sendFiles(w, r, s, a)
}

func (h *hub) serveStudentFiles(w http.ResponseWriter, r *http.Request, a *coursework.Assignment) (any, error) {
	s := h.student(number(r.PathValue("student")))
	if s == nil {
		return nil, problem.ErrNotFound
	}
	return nil, sendFiles(w, r, s, a)
}

// serveAllFiles sends a zip file that holds one for each student who has started, or else a text that says why not.
func (h *hub) serveAllFiles(w http.ResponseWriter, r *http.Request, a *coursework.Assignment) (any, error) {
	markAsDownload(w)
	all := zip.NewWriter(flusher{w}) // a proxy gives up on a silent response
	for _, s := range h.everyone() {
		if !s.Record(a.ID).Started {
			continue
		}
		name := fmt.Sprintf("%.60s-%d.zip", submission.FileStem(s.Name()), s.ID)
		file, err := s.workspace.Files(r.Context(), a)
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
