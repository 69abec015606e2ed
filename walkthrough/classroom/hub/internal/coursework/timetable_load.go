package coursework

import (
	"context"
	"encoding/json"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
)

// LoadTimetable assigns all of a schedule or nothing. With preview, it only returns what would change.
func (c *Course) LoadTimetable(ctx context.Context, t *Timetable, preview bool) ([]Change, error) {
	c.editing.Lock()
	defer c.editing.Unlock()
	changes, err := c.plan(t)
	if err != nil {
		return nil, err
	}
	for _, change := range changes {
		if err := c.checkChange(ctx, t, change); err != nil {
			return nil, err
		}
	}
	if preview {
		return changes, nil
	}
	c.recording.Lock()
	defer c.recording.Unlock()
	if changes, err = c.plan(t); err != nil { // students kept working during the checks, which can start containers
		return nil, err
	}
	if err := c.db.Assignments.Edit(func(e classdb.Edit) error { return t.store(e, changes) }); err != nil {
		return nil, err
	}
	c.mu.Lock()
	c.weeks = t.weeks
	c.mu.Unlock()
	for _, change := range changes {
		c.publish(change.After)
	}
	return changes, nil
}

func (c *Course) checkChange(ctx context.Context, t *Timetable, change Change) error {
	if change.slot == nil {
		return nil
	}
	err := c.checkQueries(ctx, change.After, change.Before)
	if err == nil {
		err = c.checkExam(change.After)
	}
	return t.mistake(change.slot.line, err)
}

func (t *Timetable) store(e classdb.Edit, changes []Change) error {
	for _, change := range changes {
		if change.slot == nil {
			if err := e.SetListing(&change.After.Assignment); err != nil {
				return err
			}
			continue
		}
		request := assignRequest{assignment: change.After}
		if change.Before == nil {
			request.origin = change.slot.request.origin
		}
		if err := request.store(e, change.Before); err != nil {
			return t.mistake(change.slot.line, err)
		}
		change.slot.Assignment = change.After.ID
	}
	weeks, err := json.Marshal(t.weeks)
	if err != nil {
		return err
	}
	t.Weeks = string(weeks)
	return e.SetSchedule(t.Schedule)
}
