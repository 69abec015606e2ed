package coursework

import (
	"errors"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
)

// Extend replaces the student's extension for one assignment.
func (s *Student) Extend(a *Assignment, e classdb.Extension) error {
	return s.editRecord("", a.ID, func(r classdb.Record) (classdb.Record, error) {
		return a.Extend(r, e, s.course.now())
	})
}

// ExtendAll replaces the student's general extension, or withdraws it if until is 0. With replacesOwn, it also ends
// their running extensions of single assignments.
func (s *Student) ExtendAll(until int64, replacesOwn bool) error {
	if until != 0 && until <= s.course.now() {
		return errors.New("the extension must end in the future")
	}
	s.course.recording.Lock()
	defer s.course.recording.Unlock()
	if err := s.course.db.Grades.ExtendAll(s.ID, until, replacesOwn); err != nil {
		return err
	}
	return s.loadRecords()
}

// Extensions summarizes those that the student has.
func (s *Student) Extensions() classdb.Extensions {
	s.mu.Lock()
	all := s.extension.Summary()
	s.mu.Unlock()
	for _, a := range s.course.Graded() {
		all.Add(&a.Assignment, s.Record(a.ID), s.course.now())
	}
	return all
}

// CheckNewAttempt returns why the student cannot take an exam again. until is the end of an extension, or 0.
func (s *Student) CheckNewAttempt(a *Assignment, until int64) error {
	switch r := s.Record(a.ID); {
	case !a.Exam || !r.Started:
		return errors.New("a new attempt needs an exam that the student has started")
	case a.Phase(a.NewAttempt(r, until), s.course.now()+60*(a.Minutes+r.ExtraMinutes)) == classdb.Closed:
		return errors.New("the exam closes too early for a whole attempt; enter a time to extend it until")
	}
	return nil
}

// RecordNewAttempt deletes the saved work of an exam, so the caller must have collected that.
func (s *Student) RecordNewAttempt(a *Assignment, until int64) error {
	s.course.recording.Lock()
	defer s.course.recording.Unlock()
	if err := s.course.db.Grades.Restart(a.NewAttempt(s.Record(a.ID), until)); err != nil {
		return err
	}
	return s.loadRecords()
}
