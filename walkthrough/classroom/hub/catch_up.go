package hub

import (
	"errors"
	"fmt"
	"net/http"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
)

// requestedUntil returns the end of the extension in a request, or 0 if it has none.
func requestedUntil(r *http.Request) (int64, error) {
	e, err := decode[classdb.Extension](r)
	if err != nil {
		return 0, err
	}
	return classdb.ParseLocalTime(e.Until, e.TimeZone)
}

func (h *hub) serveExtensions(_ http.ResponseWriter, _ *http.Request, s *student) (any, error) {
	var all classdb.Extensions
	h.locked(func() { all = s.extension.Summary() })
	for _, a := range h.graded() {
		all.Add(&a.Assignment, h.recordOf(s, a.ID), h.now())
	}
	return all, nil
}

// extendAll replaces or withdraws the student's general extension, and returns the extensions that they then have.
func (h *hub) extendAll(w http.ResponseWriter, r *http.Request, s *student) (any, error) {
	form, err := decode[struct {
		Until, TimeZone string
		ReplacesOwn     bool
	}](r)
	if err != nil {
		return nil, err
	}
	until, err := classdb.ParseLocalTime(form.Until, form.TimeZone)
	if err != nil {
		return nil, err
	}
	if until != 0 && until <= h.now() {
		return nil, errors.New("the extension must end in the future")
	}
	h.recording.Lock()
	defer h.recording.Unlock()
	if err := h.db.Grades.ExtendAll(s.ID, until, form.ReplacesOwn); err != nil {
		return nil, err
	}
	if err := h.loadRecords(s); err != nil {
		return nil, err
	}
	return h.serveExtensions(w, r, s)
}

// grantAttempt lets a student start an exam again, with a new cluster and the full time. The interrupted attempt is
// collected first, and stays among the submissions, so the grant itself lowers no score.
func (h *hub) grantAttempt(r *http.Request, s *student, a *assignment) (any, error) {
	until, err := requestedUntil(r)
	if err != nil {
		return nil, err
	}
	s.life.Lock()
	defer s.life.Unlock()
	before := h.recordOf(s, a.ID)
	switch {
	case !a.Exam || !before.Started:
		return nil, errors.New("a new attempt needs an exam that the student has started")
	case a.Phase(a.NewAttempt(before, until), h.now()+60*(a.Minutes+before.ExtraMinutes)) == classdb.Closed:
		return nil, errors.New("the exam closes too early for a whole attempt; enter a time to extend it until")
	case before.Uncollected:
		defer wake(h.ungraded)
		if err := h.collectWork(s, a); err != nil {
			return nil, fmt.Errorf("collect the interrupted attempt: %w", err)
		}
	}
	h.recording.Lock()
	defer h.recording.Unlock()
	after := a.NewAttempt(h.recordOf(s, a.ID), until)
	if err := h.db.Grades.Restart(after); err != nil {
		return nil, err
	}
	return nil, h.loadRecords(s)
}
