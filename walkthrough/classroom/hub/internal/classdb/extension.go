package classdb

import (
	"errors"
	"fmt"
)

// Extension is more time for one student. The zero value withdraws it.
type Extension struct {
	Until    string // see ParseLocalTime
	TimeZone string
	Minutes  int64
}

// Extend returns the record with the extension in place of the one that it has.
func (a *Assignment) Extend(before Record, e Extension, now int64) (Record, error) {
	until, err := ParseLocalTime(e.Until, e.TimeZone)
	isNew := until != 0 && until != before.ExtendedTo
	switch {
	case err != nil:
		return before, err
	case e.Minutes < 0 || e.Minutes > maxMinutes:
		return before, fmt.Errorf("the extra time must be from 0 to %d minutes", maxMinutes)
	case e.Minutes > 0 && a.Minutes == 0:
		return before, errors.New("extra minutes need an exam with a time limit")
	case isNew && until <= now:
		return before, errors.New("the extension must end in the future")
	case isNew && a.Open && a.DueAt == 0 && a.Minutes > 0:
		return before, errors.New("this exam has a time limit and no due date; enter extra minutes instead of a time")
	case isNew && a.Open && a.DueAt == 0:
		return before, errors.New("this assignment is open, and has no due date to extend")
	case isNew && a.Open && until <= a.DueAt:
		return before, errors.New("the extension must end after the assignment's due date")
	case isNew && until < a.withGeneral(Record{general: before.general}).ExtendedTo:
		return before, fmt.Errorf("all of this student's assignments are extended until %s; shorten that first",
			a.FormatTime(before.general.until))
	}
	after := before
	after.ExtendedTo = until
	after.AfterClose = until != 0 && !a.Open
	after.ExtraMinutes = e.Minutes
	if isNew || e.Minutes > before.ExtraMinutes {
		err = a.checkExtension(before, after, now)
	}
	return after, err
}

// checkExtension rejects more time that the student could not use.
func (a *Assignment) checkExtension(before, after Record, now int64) error {
	limit := after.StartedAt + 60*(a.Minutes+after.ExtraMinutes)
	limited := a.Minutes > 0 && after.Started
	switch {
	case limited && limit <= now:
		return fmt.Errorf("the time limit counts from the student's start, so the extra minutes must exceed %d",
			(now-after.StartedAt)/60-a.Minutes)
	case a.Phase(after, now) == Closed:
		return errors.New("the exam would stay closed for this student; also enter a time to extend it until")
	case limited && a.Phase(before, now) != Closed && a.Deadline(before) == limit:
		return fmt.Errorf("the student's time limit still ends at %s; enter extra minutes", a.FormatTime(limit))
	}
	return nil
}

// extendedTo returns a record with an extension, unless it already allows work until then.
func (a *Assignment) extendedTo(r Record, until int64) Record {
	if until > a.OpensAt && a.Phase(r, until-1) == Closed {
		r.ExtendedTo = until
		r.AfterClose = !a.Open
	}
	return r
}

// NewAttempt keeps the extra minutes, which may be an accommodation.
func (a *Assignment) NewAttempt(r Record, until int64) Record {
	r.Started = false
	r.StartedAt = 0
	return a.extendedTo(r, until)
}
