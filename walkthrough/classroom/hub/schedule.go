package hub

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"time"
)

// No timer opens or closes an assignment. Its phase follows from the stored times whenever it is needed, so a hub
// that was down at a deadline behaves like one that was running.

// phase is where an assignment stands for one student.
type phase string

const (
	scheduled phase = "scheduled" // before its opening time
	unstarted phase = "unstarted" // an exam whose start the student has yet to confirm
	opened    phase = "open"
	closed    phase = "closed"
)

var errClosed = problem{http.StatusConflict, "this assignment has closed"}

// now returns the time of the grade record, in Unix seconds.
func (h *hub) now() int64 {
	if h.Clock != nil {
		return h.Clock().Unix()
	}
	return time.Now().Unix()
}

// deadline returns when the assignment closes for the student with this record, or 0.
func (a *assignment) deadline(r record) int64 {
	var due int64
	switch {
	case !a.Open && r.AfterClose:
		due = r.ExtendedTo
	case a.DueAt != 0:
		due = max(a.DueAt+60*r.ExtraMinutes, r.ExtendedTo)
	}
	if a.Minutes == 0 || !r.Started {
		return due
	}
	limit := r.StartedAt + 60*(a.Minutes+r.ExtraMinutes)
	return min(limit, cmp.Or(due, limit))
}

// isExtended is false for an extension that a later due date has overtaken.
func (a *assignment) isExtended(r record) bool {
	return r.ExtraMinutes != 0 || r.ExtendedTo > a.DueAt || r.AfterClose && r.ExtendedTo != 0
}

func (a *assignment) phase(r record, now int64) phase {
	switch due := a.deadline(r); {
	case a.Deleted, !a.Open && !r.AfterClose, due != 0 && now >= due:
		return closed
	case now < a.OpensAt:
		return scheduled
	case a.Exam && !r.Started:
		return unstarted
	}
	return opened
}

func (h *hub) phaseFor(s *student, assignment int64) phase {
	a := h.assignment(assignment)
	if a.Practices != 0 && h.checkPractice(s, h.contentOf(a)) == nil {
		return opened
	}
	return a.phase(h.recordOf(s, assignment), h.now())
}

// announcePhases returns the student's phases, and updates their page if time has changed one.
func (h *hub) announcePhases(s *student, before []phase) (phases []phase) {
	now := h.now()
	for _, a := range h.graded() {
		phases = append(phases, a.phase(h.recordOf(s, a.ID), now))
	}
	if !slices.Equal(phases, before) {
		h.locked(s.notify)
	}
	return phases
}

// firstAssignment is where a client begins that has chosen nothing. In a class without a schedule, that is the oldest
// open assignment. The student's page always chooses, so that signing in starts nothing.
func (h *hub) firstAssignment(s *student) int64 {
	if len(h.scheduledWeeks()) > 0 {
		return playgroundID
	}
	for _, a := range h.graded() {
		if h.phaseFor(s, a.ID) == opened {
			return a.ID
		}
	}
	return playgroundID
}

const localTime = "2006-01-02T15:04"

// parseLocalTime reads a time as a clock in the zone shows it. It returns 0 for an empty text.
func parseLocalTime(text, zone string) (int64, error) {
	if text == "" {
		return 0, nil
	}
	location, err := loadZone(zone)
	if err != nil {
		return 0, err
	}
	t, err := time.ParseInLocation(localTime, text, location)
	if err != nil || t.Year() < 2000 {
		return 0, fmt.Errorf("invalid time %q; expected one such as 2030-01-31T23:59", text)
	}
	if t.Format(localTime) != text {
		return 0, fmt.Errorf("%s does not exist in %s, because the clocks go forward; choose another time", text, zone)
	}
	for _, shift := range []time.Duration{-time.Hour, -time.Hour / 2, time.Hour / 2, time.Hour} {
		if t.Add(shift).Format(localTime) == text {
			return 0, fmt.Errorf("%s occurs twice in %s, because the clocks go back; choose another time", text, zone)
		}
	}
	return t.Unix(), nil
}

// formatTime returns a time in the assignment's zone, or "" for 0.
func (a *assignment) formatTime(seconds int64) string {
	if seconds == 0 {
		return ""
	}
	location, _ := loadZone(a.TimeZone) // an assignment without dates has none
	return time.Unix(seconds, 0).In(cmp.Or(location, time.UTC)).Format(time.RFC3339)
}
