package hub

import (
	"errors"
	"fmt"
	"net/http"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/problem"
)

// checkExam tries an unpublished exam in a container, unless the published one is the same.
func (h *hub) checkExam(a *assignment) error {
	old := h.replacedBy(a)
	if !a.Exam || old != nil && old.Exam && a.checksum == old.checksum {
		return nil
	}
	if a.Source == nil || !a.exercise.Traits().SecretAnswers {
		return errors.New("only a lab of your own can be an exam, because students can read the answers of " +
			"lessons, drills and built-in labs")
	}
	work, err := a.workFor("Teacher")
	if err == nil {
		ctx, cancel := operation()
		defer cancel()
		err = h.pool.TryExam(ctx, work)
	}
	if err != nil {
		return fmt.Errorf("%s cannot be an exam: %w", a.Name, err)
	}
	h.log.Printf("if %s keeps a task of a built-in lab or exam, students can read its answer during the exam: "+
		"it is in every student's kuberow binary", a.Name)
	return nil
}

// setFirstLimit applies --time-limit to an assignment that is becoming an exam. Repeating the command after a crash
// must not undo a change on the teacher's page, which could end the exams that are under way.
func (h *hub) setFirstLimit(a *assignment, minutes *int64) {
	switch {
	case minutes == nil:
	case !a.Exam:
		a.Minutes = *minutes
	case a.Minutes != *minutes:
		h.log.Printf("--time-limit is ignored for %s, which is already an exam; change its limit on the teacher's page",
			a.Name)
	}
}

// startExam is the student's confirmation. The time runs only once their other work is saved.
func (h *hub) startExam(_ http.ResponseWriter, r *http.Request, s *student) (any, error) {
	form, err := decode[struct{ Assignment int64 }](r)
	if err != nil {
		return nil, err
	}
	a := h.assignment(form.Assignment)
	if a == nil || !a.Exam {
		return nil, problem.ErrNotFound
	}
	s.life.Lock()
	defer s.life.Unlock()
	if p := h.phaseFor(s, a.ID); p != classdb.Unstarted && p != classdb.Opened {
		return nil, errors.New("this exam is not open")
	}
	if err := h.switchTo(s, a.ID); err != nil {
		return nil, err
	}
	return nil, h.markStarted(s, a.ID)
}

func (h *hub) inExam(s *student) bool {
	var id int64
	h.locked(func() { id = s.Assignment })
	return h.assignment(id).Exam
}
