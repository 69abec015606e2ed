package coursework

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
)

// assignRequest is a prepared assignment, with the changes to the settings that it has or inherits.
type assignRequest struct {
	assignment *Assignment
	form       classdb.SettingsForm
	reopen     bool
	origin     classdb.Origin

	argument     string // empty for a request from the teacher's page
	firstMinutes *int64 // see Command.ExamMinutes
}

// Assign adds a prepared assignment, or replaces the one with its name, whose submissions must then be graded again.
// A closed one stays closed unless reopen is set. It logs and returns what the teacher may not have intended.
func (c *Course) Assign(ctx context.Context, a *Assignment, form classdb.SettingsForm, reopen bool) (string, error) {
	origin := classdb.Origin{Checksum: a.checksum, Base: a.files}
	return c.assign(ctx, assignRequest{assignment: a, form: form, reopen: reopen, origin: origin})
}

func (c *Course) assign(ctx context.Context, request assignRequest) (warning string, err error) {
	c.editing.Lock()
	defer c.editing.Unlock()
	a := request.assignment
	old := c.ReplacedBy(a)
	a.Settings = c.DefaultSettings(a)
	if old != nil {
		a.Settings = old.Settings
		a.Optional = old.Optional && old.Deleted == a.Deleted // restoring it makes it required again
	}
	c.setFirstLimit(a, request.firstMinutes)
	if err := a.Apply(request.form); err != nil {
		return "", err
	}
	if err := c.checkQueries(ctx, a, old); err != nil {
		return "", err
	}
	if err := c.checkExam(a); err != nil {
		return "", err
	}
	c.recording.Lock()
	defer c.recording.Unlock()
	if err := c.db.Assignments.Edit(func(e classdb.Edit) error { return request.store(e, old) }); err != nil {
		return "", err
	}
	if warning = c.warningFor(a, old); warning != "" {
		c.log.Print(warning)
	}
	c.publish(a)
	return warning, nil
}

// checkQueries accepts the stored files as they are, so that a class with a broken query still starts.
func (c *Course) checkQueries(ctx context.Context, a, old *Assignment) error {
	if a.Source == nil || old != nil && a.checksum == old.checksum {
		return nil
	}
	compiling, cancel := context.WithTimeout(ctx, GradingTimeout)
	defer cancel()
	if err := a.Grader.CompileQueries(compiling); err != nil {
		return fmt.Errorf("%s cannot be graded: %w", a.Name, err)
	}
	if old == nil {
		return nil
	}
	return c.tryCorrection(ctx, a, old)
}

// store replaces old, which may be nil.
func (request assignRequest) store(e classdb.Edit, old *Assignment) error {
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

func (c *Course) warningFor(a, old *Assignment) string {
	if twin := c.TwinOf(a); old == nil && twin != nil {
		return fmt.Sprintf("%s was added beside %s, which has the same title; a correction needs the same name",
			a.Name, twin.Name)
	}
	if warning := c.restartWarning(a); warning != "" {
		return warning
	}
	if old != nil && old.Deleted && !a.Deleted && !a.Open {
		return fmt.Sprintf("the deleted assignment %s is restored with its work, and is still closed", a.Name)
	}
	return ""
}

func (a *Assignment) hasNameOf(other *Assignment) bool {
	return a.Kind == other.Kind && a.Name == other.Name
}

// hasTitleOf ignores whether either is an exam.
func (a *Assignment) hasTitleOf(other *Assignment) bool {
	return a.Kind == other.Kind && a.Exercise.Title() == other.Exercise.Title()
}

// TwinOf returns the newest of the teacher's own assignments that has the title of a, or nil.
func (c *Course) TwinOf(a *Assignment) *Assignment {
	for _, other := range slices.Backward(c.Graded()) {
		if a.Source != nil && other.Source != nil && a.hasTitleOf(other) {
			return other
		}
	}
	return nil
}

// Delete hides a closed assignment. Its work and scores are kept, and return if it is assigned again.
func (c *Course) Delete(id int64) error {
	c.editing.Lock()
	defer c.editing.Unlock()
	c.recording.Lock() // so that nobody gets an extension, or returns with one, in between
	defer c.recording.Unlock()
	a := *c.Get(id)
	unfinished := func(s *Student) bool { return s.Phase(id) != classdb.Closed }
	if a.Phase(classdb.Record{}, c.now()) != classdb.Closed || slices.ContainsFunc(c.Students(), unfinished) {
		return errors.New("students can still work on this assignment; close it first")
	}
	a.Deleted = true
	if err := c.db.Assignments.Edit(func(e classdb.Edit) error { return e.SetListing(&a.Assignment) }); err != nil {
		return err
	}
	c.publish(&a)
	return nil
}
