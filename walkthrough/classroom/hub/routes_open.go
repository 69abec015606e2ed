package hub

import (
	"errors"
	"net/http"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/problem"
)

// These routes choose what a student works on. The student's socket then starts the container.

func (h *hub) openAssignment(_ http.ResponseWriter, r *http.Request, s *student) (any, error) {
	form, err := decode[struct{ Assignment int64 }](r)
	if err != nil {
		return nil, err
	}
	if a := h.course.Get(form.Assignment); a == nil || s.Phase(a.ID) != classdb.Opened {
		return nil, errors.New("this assignment is not open")
	}
	return nil, s.workspace.SwitchTo(form.Assignment)
}

func (h *hub) startExam(_ http.ResponseWriter, r *http.Request, s *student) (any, error) {
	form, err := decode[struct{ Assignment int64 }](r)
	if err != nil {
		return nil, err
	}
	a := h.course.Get(form.Assignment)
	if a == nil || !a.Exam {
		return nil, problem.ErrNotFound
	}
	return nil, s.workspace.StartExam(a.ID)
}

func openPractice(_ http.ResponseWriter, r *http.Request, s *student) (any, error) {
	form, err := decode[struct{ Assignment int64 }](r)
	if err != nil {
		return nil, err
	}
	practice, err := s.Practice(form.Assignment)
	if err != nil {
		return nil, err
	}
	return nil, s.workspace.SwitchTo(practice.ID)
}
