package coursework

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"kuberow/internal/base/textfile"
	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/syllabus"
	"kuberow/walkthrough/manual"
)

// A schedule is loaded in three steps, of which only the last writes, in one transaction:
//
//	read:   turn the file, a start date and a time zone into a timetable (this file)
//	plan:   compare that with the last schedule, and with the assignments as they are (timetable_plan.go)
//	store:  commit the plan (timetable_load.go)

// Timetable is a valid schedule with its dates and prepared exercises.
type Timetable struct {
	classdb.Schedule
	name     string // of the file
	first    time.Time
	zone     *time.Location
	weeks    []week
	slots    []*Slot // of all weeks
	checksum string  // of the file, without its comments and layout
	warnings []string
}

// exerciseFinder returns a request for the exercise that a schedule names.
type exerciseFinder func(name string) (assignRequest, error)

func readTimetable(name string, raw []byte, start, zone string, find exerciseFinder) (*Timetable, error) {
	weeks, err := syllabus.Parse(name, raw)
	if err != nil {
		return nil, err
	}
	first, err := time.Parse(time.DateOnly, start)
	if err != nil || first.Year() < 2000 {
		return nil, fmt.Errorf("invalid start date %q; expected one such as 2030-01-31", start)
	}
	location, err := classdb.LoadZone(zone)
	if err != nil {
		return nil, err
	}
	text, _ := textfile.Decode(name, raw) // Parse has decoded it too
	meaning, _ := json.Marshal(weeks)     // it has only texts and integers
	t := &Timetable{
		Schedule: classdb.Schedule{Text: string(text), Start: start, TimeZone: zone},
		name:     name, first: first, zone: location, checksum: fmt.Sprintf("%x", sha256.Sum256(meaning)),
	}
	for _, warning := range syllabus.Warnings(weeks, first) {
		t.warnings = append(t.warnings, name+": "+warning)
	}
	if warning := classdb.ZoneWarning(zone); warning != "" {
		t.warnings = append(t.warnings, warning)
	}
	for _, w := range weeks {
		if err := t.addWeek(w, find); err != nil {
			return nil, err
		}
	}
	return t, nil
}

// mistake returns nil if err is nil.
func (t *Timetable) mistake(line int, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: line %d: %w", t.name, line, err)
}

func (t *Timetable) timeOf(m syllabus.Moment) (int64, error) {
	seconds, err := classdb.ParseLocalTime(m.Local(t.first), t.TimeZone)
	if err == nil && seconds != 0 {
		err = m.Check(time.Unix(seconds, 0).In(t.zone))
	}
	return seconds, t.mistake(m.Line, err)
}

// startOfWeek returns the first midnight of a calendar week.
func (t *Timetable) startOfWeek(week int) int64 {
	year, month, day := t.first.Date()
	return time.Date(year, month, day+7*week, 0, 0, 0, 0, t.zone).Unix()
}

// describeBreaks lets the teacher see how long each break was taken to be.
func (t *Timetable) describeBreaks() (all []string) {
	day := func(seconds int64) string { return time.Unix(seconds, 0).In(t.zone).Format(syllabus.DayLayout) }
	for _, w := range t.weeks {
		for _, b := range w.Breaks {
			all = append(all, fmt.Sprintf("the break %q lasts from %s to %s", b.Title, day(b.StartsAt), day(b.EndsAt-1)))
		}
	}
	return all
}

func (t *Timetable) addWeek(from syllabus.Week, find exerciseFinder) (err error) {
	w := week{heading: heading{Label: from.Label, Title: from.Title}}
	if w.OpensAt, err = t.timeOf(from.Opens); err != nil {
		return err
	}
	for _, b := range from.Breaks {
		w.Breaks = append(w.Breaks, freeTime{b.Title, t.startOfWeek(b.Week), t.startOfWeek(b.Week + b.Weeks)})
	}
	for _, r := range from.Reading {
		if r.Link, err = addressOf(r); err != nil {
			return t.mistake(r.Line, err)
		}
		w.Reading = append(w.Reading, r)
	}
	for _, e := range from.Exercises {
		s := &Slot{Minutes: e.ExamMinutes, line: e.Line}
		if s.OpensAt, err = t.timeOf(e.Opens); err != nil {
			return err
		}
		if s.DueAt, err = t.timeOf(e.Due); err != nil {
			return err
		}
		if s.DueAt != 0 && s.DueAt <= s.OpensAt {
			return t.mistake(e.Line, fmt.Errorf("the exercise would open at %s (line %d), but be due at %s (line %d)",
				e.Opens.Local(t.first), e.Opens.Line, e.Due.Local(t.first), e.Due.Line))
		}
		if s.request, err = find(e.Name); err != nil {
			return t.mistake(e.Line, err)
		}
		if err := t.addSlot(s); err != nil {
			return t.mistake(e.Line, err)
		}
		w.Slots = append(w.Slots, s)
	}
	t.weeks = append(t.weeks, w)
	return nil
}

func (t *Timetable) addSlot(s *Slot) error {
	a := s.request.assignment
	if i := slices.IndexFunc(t.slots, func(other *Slot) bool { return a.hasNameOf(other.request.assignment) }); i >= 0 {
		return fmt.Errorf("%s %s is already in line %d", a.Kind, a.Name, t.slots[i].line)
	}
	t.slots = append(t.slots, s)
	return nil
}

// addressOf returns a reading's link as the student's page needs it.
func addressOf(r syllabus.Reading) (string, error) {
	if !r.InManual() {
		return r.Link, nil
	}
	pages, err := manual.Builtin()
	if err != nil {
		return "", err
	}
	page := pages.Page(r.Link)
	if page == nil {
		return "", errors.New("a reading's link must start with https://, or name a page that kuberow docs lists")
	}
	return "docs/" + page.File(), nil
}
