package hub

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
)

// assignRequest is a prepared assignment, with the changes to the settings that it has or inherits.
type assignRequest struct {
	assignment *assignment
	form       classdb.SettingsForm
	reopen     bool
	origin     classdb.Origin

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
	a.Settings = h.defaultSettings(a)
	if old != nil {
		a.Settings = old.Settings
		a.Optional = old.Optional && old.Deleted == a.Deleted // restoring it makes it required again
	}
	h.setFirstLimit(a, request.firstMinutes)
	if err := a.Apply(request.form); err != nil {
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
	if err := h.db.Assignments.Edit(func(e classdb.Edit) error { return request.store(e, old) }); err != nil {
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
	if a.Source == nil || old != nil && a.checksum == old.checksum {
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

// store replaces old, which may be nil.
func (request assignRequest) store(e classdb.Edit, old *assignment) error {
	a := request.assignment
	uploaded := request.argument == ""
	if err := a.recordReplacedText(e, old); err != nil {
		return err
	}
	if err := e.Put(&a.Assignment, request.reopen); err != nil {
		return err
	}
	if old != nil && a.checksum != old.checksum {
		if err := e.BeginCorrection(a.ID, uploaded); err != nil {
			return err
		}
	}
	if old == nil || !uploaded {
		if err := e.SetOrigin(a.ID, request.origin); err != nil {
			return err
		}
	}
	return a.acceptReplacedText(e.EarlierText)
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
	unfinished := func(s *student) bool { return h.phaseFor(s, id) != classdb.Closed }
	if a.Phase(classdb.Record{}, h.now()) != classdb.Closed || slices.ContainsFunc(h.everyone(), unfinished) {
		return errors.New("students can still work on this assignment; close it first")
	}
	a.Deleted = true
	if err := h.db.Assignments.Edit(func(e classdb.Edit) error { return e.SetListing(&a.Assignment) }); err != nil {
		return err
	}
	h.publish(&a)
	return nil
}
