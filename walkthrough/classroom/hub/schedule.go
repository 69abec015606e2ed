package hub

import (
	"net/http"
	"slices"
	"time"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/problem"
)

var errClosed = problem.New(http.StatusConflict, "this assignment has closed")

// now returns the time of the grade record, in Unix seconds.
func (h *hub) now() int64 {
	if h.Clock != nil {
		return h.Clock().Unix()
	}
	return time.Now().Unix()
}

func (h *hub) phaseFor(s *student, assignment int64) classdb.Phase {
	a := h.assignment(assignment)
	if a.Practices != 0 && h.checkPractice(s, h.contentOf(a)) == nil {
		return classdb.Opened
	}
	return a.Phase(h.recordOf(s, assignment), h.now())
}

// announcePhases returns the student's phases, and updates their page if time has changed one.
func (h *hub) announcePhases(s *student, before []classdb.Phase) (phases []classdb.Phase) {
	now := h.now()
	for _, a := range h.graded() {
		phases = append(phases, a.Phase(h.recordOf(s, a.ID), now))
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
		if h.phaseFor(s, a.ID) == classdb.Opened {
			return a.ID
		}
	}
	return playgroundID
}
