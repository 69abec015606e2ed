package hub

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jmoiron/sqlx"
)

// assignRequest is a prepared assignment, with the changes to the settings that it has or inherits.
type assignRequest struct {
	assignment *assignment
	form       settingsForm
	reopen     bool
	origin     origin

	argument     string // empty for a request from the teacher's page
	firstMinutes *int64 // see Config.ExamMinutes
}

// assign adds a prepared assignment, or replaces the one with its name, whose submissions are then graded again.
// A closed one stays closed unless reopen is set. It logs and returns what the teacher may not have intended.
func (h *hub) assign(request assignRequest) (warning string, err error) {
	h.roster.Lock()
	defer h.roster.Unlock()
	a := request.assignment
	old := h.replacedBy(a)
	a.settings = h.defaultSettings(a)
	if old != nil {
		a.settings = old.settings
		a.Optional = old.Optional && old.Deleted == a.Deleted // restoring it makes it required again
	}
	h.setFirstLimit(a, request.firstMinutes)
	if err := a.apply(request.form); err != nil {
		return "", err
	}
	if err := h.checkQueries(a, old); err != nil {
		return "", err
	}
	if err := h.checkExam(a); err != nil {
		return "", err
	}
	h.recording.Lock()
	defer h.recording.Unlock()
	if err := transact(h.db, func(tx *sqlx.Tx) error { return h.storeAssignment(tx, request, old) }); err != nil {
		return "", err
	}
	if warning = h.warningFor(a, old); warning != "" {
		h.log.Print(warning)
	}
	h.publish(a)
	wake(h.ungraded)
	return warning, nil
}

// checkQueries accepts the stored files as they are, so that a class with a broken query still starts.
func (h *hub) checkQueries(a, old *assignment) error {
	if a.Source == nil || old != nil && bytes.Equal(a.Source, old.Source) {
		return nil
	}
	ctx, cancel := context.WithTimeout(h.ctx, gradingTimeout)
	defer cancel()
	if err := a.grader.CompileQueries(ctx); err != nil {
		return fmt.Errorf("%s cannot be graded: %w", a.Name, err)
	}
	if old == nil {
		return nil
	}
	return h.tryCorrection(a, old)
}

// storeAssignment replaces old, which may be nil.
func (h *hub) storeAssignment(tx *sqlx.Tx, request assignRequest, old *assignment) error {
	a := request.assignment
	uploaded := request.argument == ""
	if err := h.recordReplacedText(tx, a); err != nil {
		return err
	}
	err := tx.QueryRow(`INSERT INTO assignment (kind, name, source) VALUES (?, ?, ?)
		ON CONFLICT DO UPDATE SET source = excluded.source, open = open OR ? RETURNING id, open`,
		a.Kind, a.Name, a.Source, request.reopen).Scan(&a.ID, &a.Open)
	if err != nil {
		return err
	}
	if old != nil && !bytes.Equal(a.Source, old.Source) {
		if err := h.beginCorrection(tx, a.ID, uploaded); err != nil {
			return err
		}
	}
	if old == nil || !uploaded {
		if err := request.origin.store(tx, a.ID); err != nil {
			return err
		}
	}
	if !a.Deleted {
		if _, err := tx.Exec(`DELETE FROM deleted_assignment WHERE assignment = ?`, a.ID); err != nil {
			return err
		}
	}
	if err := a.storeOptional(tx); err != nil {
		return err
	}
	if err := h.storeSettings(tx, a); err != nil {
		return err
	}
	return a.acceptReplacedText(tx)
}

func (a *assignment) storeOptional(tx *sqlx.Tx) error {
	_, err := tx.Exec(`DELETE FROM optional_assignment WHERE assignment = ?1;
		INSERT INTO optional_assignment SELECT ?1 WHERE ?2`, a.ID, a.Optional)
	return err
}

func (h *hub) warningFor(a, old *assignment) string {
	if twin := h.twinOf(a); old == nil && twin != nil {
		return fmt.Sprintf("%s was added beside %s, which has the same title; a correction needs the same name",
			a.Name, twin.Name)
	}
	if warning := h.restartWarning(a); warning != "" {
		return warning
	}
	if old != nil && old.Deleted && !a.Deleted && !a.Open {
		return fmt.Sprintf("the deleted assignment %s is restored with its work, and is still closed", a.Name)
	}
	return ""
}

func (a *assignment) hasNameOf(other *assignment) bool {
	return a.Kind == other.Kind && a.Name == other.Name
}

// hasTitleOf ignores whether either is an exam.
func (a *assignment) hasTitleOf(other *assignment) bool {
	return a.Kind == other.Kind && a.exercise.Title() == other.exercise.Title()
}

// twinOf returns the newest of the teacher's own assignments that has the title of a, or nil.
func (h *hub) twinOf(a *assignment) *assignment {
	for _, other := range slices.Backward(h.graded()) {
		if a.Source != nil && other.Source != nil && a.hasTitleOf(other) {
			return other
		}
	}
	return nil
}

// deleteAssignment hides a closed assignment. Its work and scores are kept, and return if it is assigned again.
func (h *hub) deleteAssignment(id int64) error {
	h.roster.Lock()
	defer h.roster.Unlock()
	a := *h.assignment(id)
	unfinished := func(s *student) bool { return h.phaseFor(s, id) != closed }
	if a.phase(record{}, h.now()) != closed || slices.ContainsFunc(h.everyone(), unfinished) {
		return errors.New("students can still work on this assignment; close it first")
	}
	if _, err := h.db.Exec(`INSERT OR IGNORE INTO deleted_assignment VALUES (?)`, id); err != nil {
		return err
	}
	a.Deleted = true
	h.publish(&a)
	return nil
}
