package coursework

import (
	"errors"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
)

// DefaultSettings returns those of a new assignment.
func (c *Course) DefaultSettings(a *Assignment) classdb.Settings {
	return classdb.Settings{Counts: c.Counts, Released: !a.Exercise.Traits().Unchecked}
}

// Configure changes the dates and other settings of an assignment.
func (c *Course) Configure(id int64, form classdb.SettingsForm) error {
	c.editing.Lock()
	defer c.editing.Unlock()
	a := *c.Get(id)
	if err := a.Apply(form); err != nil {
		return err
	}
	if err := c.checkExam(&a); err != nil {
		return err
	}
	c.recording.Lock() // until it is published, so that nobody starts to work in between
	defer c.recording.Unlock()
	if err := c.db.Assignments.Edit(func(e classdb.Edit) error { return e.SetSettings(&a.Assignment) }); err != nil {
		return err
	}
	c.publish(&a)
	return nil
}

// SetOpen closes an assignment for everyone, including students with extensions, or undoes that.
func (c *Course) SetOpen(id int64, open bool) error {
	c.editing.Lock()
	defer c.editing.Unlock()
	c.recording.Lock()
	defer c.recording.Unlock()
	err := c.db.Assignments.SetOpen(id, open)
	if err != nil {
		return err
	}
	a := *c.Get(id)
	a.Open = open
	c.publish(&a)
	for _, s := range c.Students() {
		err = errors.Join(err, s.loadRecords())
	}
	return err
}
