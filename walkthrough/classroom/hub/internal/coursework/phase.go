package coursework

import (
	"slices"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
)

// Phase returns where an assignment stands for the student now.
func (s *Student) Phase(id int64) classdb.Phase {
	a := s.course.Get(id)
	if a.Practices != 0 && s.checkPractice(s.course.ContentOf(a)) == nil {
		return classdb.Opened
	}
	return a.Phase(s.Record(id), s.course.now())
}

// AnnouncePhases returns the student's phases, and updates their page if time has changed one.
func (s *Student) AnnouncePhases(before []classdb.Phase) (phases []classdb.Phase) {
	now := s.course.now()
	for _, a := range s.course.Graded() {
		phases = append(phases, a.Phase(s.Record(a.ID), now))
	}
	if !slices.Equal(phases, before) {
		s.Notify()
	}
	return phases
}

// FirstAssignment is where a client begins that has chosen nothing. In a class without a schedule, that is the oldest
// open assignment. The student's page always chooses, so that signing in starts nothing.
func (s *Student) FirstAssignment() int64 {
	if len(s.course.scheduledWeeks()) > 0 {
		return PlaygroundID
	}
	for _, a := range s.course.Graded() {
		if s.Phase(a.ID) == classdb.Opened {
			return a.ID
		}
	}
	return PlaygroundID
}

// FirstAssignment returns that of a student who has no records yet.
func (c *Course) FirstAssignment() int64 { return (&Student{course: c}).FirstAssignment() }
