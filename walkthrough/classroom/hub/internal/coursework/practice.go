package coursework

import (
	"errors"
	"fmt"
	"slices"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/problem"
)

// The practice of a closed lesson is a hidden assignment, which runs the lesson and has no grader. Work and hints are
// stored by assignment, so practicing cannot change the graded attempt, even if an extension reopens that later.

const lessonKind = "lesson"

// IsGraded is false for the playground, and for practice.
func (c *Course) IsGraded(id int64) bool { return c.Get(id).Grader != nil }

// ContentOf returns the assignment whose exercise a container runs for a.
func (c *Course) ContentOf(a *Assignment) *Assignment {
	if a.Practices != 0 {
		return c.Get(a.Practices)
	}
	return a
}

// HasRunningExam reports whether the student has started an exam that is still open.
func (s *Student) HasRunningExam() bool {
	isRunning := func(a *Assignment) bool { return a.Exam && s.Phase(a.ID) == classdb.Opened }
	return slices.ContainsFunc(s.course.Graded(), isRunning)
}

// Practice returns the assignment in which the student may practice a closed lesson.
func (s *Student) Practice(lesson int64) (*Assignment, error) {
	if err := s.checkPractice(s.course.Get(lesson)); err != nil {
		return nil, err
	}
	return s.course.practiceOf(lesson)
}

func (s *Student) checkPractice(lesson *Assignment) error {
	switch {
	case lesson == nil || lesson.Deleted:
		return problem.ErrNotFound
	case lesson.Kind != lessonKind || s.course.now() < lesson.OpensAt || s.Phase(lesson.ID) != classdb.Closed:
		return errors.New("only a lesson that has closed can be practiced")
	case s.HasRunningExam():
		return errors.New("closed lessons are unavailable during an exam")
	}
	return nil
}

// practiceOf creates the hidden assignment for the first student who needs it.
func (c *Course) practiceOf(lesson int64) (*Assignment, error) {
	c.recording.Lock()
	defer c.recording.Unlock()
	a := *c.Get(PlaygroundID)
	a.Name = fmt.Sprint("practice-", lesson)
	a.Practices = lesson
	a.Deleted = true
	if existing := c.ReplacedBy(&a); existing != nil {
		return existing, nil
	}
	if err := c.db.Assignments.AddPractice(&a.Assignment); err != nil {
		return nil, err
	}
	c.publish(&a)
	return &a, nil
}
