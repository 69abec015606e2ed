package hub

import (
	"errors"
	"fmt"
	"net/http"
	"slices"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/problem"
)

// The practice of a closed lesson is a hidden assignment, which runs the lesson and has no grader. Work and hints are
// stored by assignment, so practicing cannot change the graded attempt, even if an extension reopens that later.

const lessonKind = "lesson"

func (h *hub) isGraded(assignment int64) bool { return h.assignment(assignment).grader != nil }

// contentOf returns the assignment whose exercise a container runs for a.
func (h *hub) contentOf(a *assignment) *assignment {
	if a.Practices != 0 {
		return h.assignment(a.Practices)
	}
	return a
}

func (h *hub) hasRunningExam(s *student) bool {
	isRunning := func(a *assignment) bool { return a.Exam && h.phaseFor(s, a.ID) == classdb.Opened }
	return slices.ContainsFunc(h.graded(), isRunning)
}

func (h *hub) checkPractice(s *student, lesson *assignment) error {
	switch {
	case lesson == nil || lesson.Deleted:
		return problem.ErrNotFound
	case lesson.Kind != lessonKind || h.now() < lesson.OpensAt || h.phaseFor(s, lesson.ID) != classdb.Closed:
		return errors.New("only a lesson that has closed can be practiced")
	case h.hasRunningExam(s):
		return errors.New("closed lessons are unavailable during an exam")
	}
	return nil
}

func (h *hub) openPractice(_ http.ResponseWriter, r *http.Request, s *student) (any, error) {
	form, err := decode[struct{ Assignment int64 }](r)
	if err != nil {
		return nil, err
	}
	if err := h.checkPractice(s, h.assignment(form.Assignment)); err != nil {
		return nil, err
	}
	practice, err := h.practiceOf(form.Assignment)
	if err != nil {
		return nil, err
	}
	s.life.Lock()
	defer s.life.Unlock()
	return nil, h.switchTo(s, practice.ID)
}

// practiceOf creates the hidden assignment for the first student who needs it.
func (h *hub) practiceOf(lesson int64) (*assignment, error) {
	h.recording.Lock()
	defer h.recording.Unlock()
	a := *h.assignment(playgroundID)
	a.Name = fmt.Sprint("practice-", lesson)
	a.Practices = lesson
	a.Deleted = true
	if existing := h.replacedBy(&a); existing != nil {
		return existing, nil
	}
	if err := h.db.Assignments.AddPractice(&a.Assignment); err != nil {
		return nil, err
	}
	h.publish(&a)
	return &a, nil
}
