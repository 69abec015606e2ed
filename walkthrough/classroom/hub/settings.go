package hub

import (
	"errors"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
)

// defaultSettings returns those of a new assignment.
func (h *hub) defaultSettings(a *assignment) classdb.Settings {
	return classdb.Settings{Counts: h.counts, Released: !a.exercise.Traits().Unchecked}
}

func (h *hub) configure(id int64, form classdb.SettingsForm) error {
	h.roster.Lock()
	defer h.roster.Unlock()
	a := *h.assignment(id)
	if err := a.Apply(form); err != nil {
		return err
	}
	if err := h.checkExam(&a); err != nil {
		return err
	}
	h.recording.Lock() // until it is published, so that nobody starts to work in between
	defer h.recording.Unlock()
	if err := h.db.Assignments.Edit(func(e classdb.Edit) error { return e.SetSettings(&a.Assignment) }); err != nil {
		return err
	}
	h.publish(&a)
	return nil
}

// setOpen closes an assignment for everyone, including students with extensions, or undoes that.
func (h *hub) setOpen(id int64, open bool) error {
	h.roster.Lock()
	defer h.roster.Unlock()
	h.recording.Lock()
	defer h.recording.Unlock()
	err := h.db.Assignments.SetOpen(id, open)
	if err != nil {
		return err
	}
	a := *h.assignment(id)
	a.Open = open
	h.publish(&a)
	for _, s := range h.everyone() {
		err = errors.Join(err, h.loadRecords(s))
	}
	return err
}
