package hub

import (
	"encoding/json"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
)

// loadTimetable assigns all of a schedule or nothing. With preview, it only returns what would change.
func (h *hub) loadTimetable(t *timetable, preview bool) ([]plannedChange, error) {
	h.roster.Lock()
	defer h.roster.Unlock()
	changes, err := h.plan(t)
	if err != nil {
		return nil, err
	}
	for _, c := range changes {
		if err := h.checkChange(t, c); err != nil {
			return nil, err
		}
	}
	if preview {
		return changes, nil
	}
	h.recording.Lock()
	defer h.recording.Unlock()
	if changes, err = h.plan(t); err != nil { // students kept working during the checks, which can start containers
		return nil, err
	}
	if err := h.db.Assignments.Edit(func(e classdb.Edit) error { return t.store(e, changes) }); err != nil {
		return nil, err
	}
	h.locked(func() { h.weeks = t.weeks })
	for _, c := range changes {
		h.publish(c.After)
	}
	return changes, nil
}

func (h *hub) checkChange(t *timetable, c plannedChange) error {
	if c.slot == nil {
		return nil
	}
	err := h.checkQueries(c.After, c.Before)
	if err == nil {
		err = h.checkExam(c.After)
	}
	return t.mistake(c.slot.line, err)
}

func (t *timetable) store(e classdb.Edit, changes []plannedChange) error {
	for _, c := range changes {
		if c.slot == nil {
			if err := e.SetListing(&c.After.Assignment); err != nil {
				return err
			}
			continue
		}
		request := assignRequest{assignment: c.After}
		if c.Before == nil {
			request.origin = c.slot.request.origin
		}
		if err := request.store(e, c.Before); err != nil {
			return t.mistake(c.slot.line, err)
		}
		c.slot.Assignment = c.After.ID
	}
	weeks, err := json.Marshal(t.weeks)
	if err != nil {
		return err
	}
	t.Weeks = string(weeks)
	return e.SetSchedule(t.Schedule)
}
