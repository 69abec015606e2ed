package hub

import (
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"

	"github.com/jmoiron/sqlx"

	"kuberow/walkthrough/classroom/hub/workspace"
)

// requestedUntil returns the end of the extension in a request, or 0 if it has none.
func requestedUntil(r *http.Request) (int64, error) {
	e, err := decode[extension](r)
	if err != nil {
		return 0, err
	}
	return parseLocalTime(e.Until, e.TimeZone)
}

// extendedTo returns a record with an extension, unless it already allows work until then.
func (a *assignment) extendedTo(r record, until int64) record {
	if until > a.OpensAt && a.phase(r, until-1) == closed {
		r.ExtendedTo = until
		r.AfterClose = !a.Open
	}
	return r
}

// extendAll keeps all assignments but exams open for a student until a time. It returns how many it extended.
func (h *hub) extendAll(_ http.ResponseWriter, r *http.Request, s *student) (any, error) {
	until, err := requestedUntil(r)
	if err != nil {
		return nil, err
	}
	if until <= h.now() {
		return nil, errors.New("the extension must end in the future")
	}
	h.recording.Lock()
	defer h.recording.Unlock()
	var changed []record
	for _, a := range h.graded() {
		before := h.recordOf(s, a.ID)
		before.Student = s.ID
		before.Assignment = a.ID
		if after := a.extendedTo(before, until); after != before && !a.Exam {
			changed = append(changed, after)
		}
	}
	err = transact(h.db, func(tx *sqlx.Tx) error {
		for _, one := range changed {
			if err := one.store(tx); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return len(changed), h.loadRecords(s)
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
	case a.phase(a.newAttempt(before, until), h.now()+60*(a.Minutes+before.ExtraMinutes)) == closed:
		return nil, errors.New("the exam closes too early for a whole attempt; enter a time to extend it until")
	case before.Uncollected:
		defer wake(h.ungraded)
		if err := h.collectWork(s, a); err != nil {
			return nil, fmt.Errorf("collect the interrupted attempt: %w", err)
		}
	}
	h.recording.Lock()
	defer h.recording.Unlock()
	after := a.newAttempt(h.recordOf(s, a.ID), until)
	err = transact(h.db, func(tx *sqlx.Tx) error {
		_, err := tx.Exec(`DELETE FROM work WHERE student = ?1 AND assignment = ?2;
			DELETE FROM snapshot WHERE student = ?1 AND assignment = ?2;
			INSERT INTO aid VALUES (?1, ?2, ?3, ?4, ?5)`, s.ID, a.ID, workspace.Restart, rand.Text(), h.now())
		return errors.Join(err, after.store(tx))
	})
	if err != nil {
		return nil, err
	}
	return nil, h.loadRecords(s)
}

// newAttempt keeps the extra minutes, which may be an accommodation.
func (a *assignment) newAttempt(r record, until int64) record {
	r.Started = false
	r.StartedAt = 0
	return a.extendedTo(r, until)
}
