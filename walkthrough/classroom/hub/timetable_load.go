package hub

import (
	"encoding/json"

	"github.com/jmoiron/sqlx"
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
	if err := transact(h.db, func(tx *sqlx.Tx) error { return h.storeTimetable(tx, t, changes) }); err != nil {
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

func (h *hub) storeTimetable(tx *sqlx.Tx, t *timetable, changes []plannedChange) error {
	for _, c := range changes {
		if c.Effect == withdrawn {
			if _, err := tx.Exec(`INSERT INTO deleted_assignment VALUES (?)`, c.After.ID); err != nil {
				return err
			}
		}
		if c.slot == nil {
			if err := c.After.storeOptional(tx); err != nil {
				return err
			}
			continue
		}
		request := assignRequest{assignment: c.After}
		if c.Before == nil {
			request.origin = c.slot.request.origin
		}
		if err := h.storeAssignment(tx, request, c.Before); err != nil {
			return t.mistake(c.slot.line, err)
		}
		c.slot.Assignment = c.After.ID
	}
	weeks, err := json.Marshal(t.weeks)
	if err != nil {
		return err
	}
	_, err = tx.Exec(`INSERT INTO class_schedule VALUES (1, ?1, ?2, ?3, ?4, ?5 = '', ?5)
		ON CONFLICT DO UPDATE SET text = ?1, start = ?2, time_zone = ?3, weeks = ?4, from_page = ?5 = '',
			command = iif(?5 = '', command, ?5)`,
		t.Text, t.Start, t.TimeZone, string(weeks), t.Command)
	return err
}
