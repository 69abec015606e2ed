// Package coursework decides what a class works on, and when. A [Course] holds the assignments and their schedule, and
// a [Student] the records and extensions from which one person's deadlines follow. It starts no container.
package coursework

import (
	"context"
	"errors"
	"fmt"
	"log"
	"slices"
	"sync"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/workspace"
)

// Config is what a course needs from the rest of the hub.
type Config struct {
	DB      *classdb.DB
	Log     *log.Logger
	Now     func() int64               // in Unix seconds
	TryExam func(workspace.Work) error // reports whether a lab runs as an exam
}

// Course holds the assignments and the schedule of a class, and the students whom they apply to.
type Course struct {
	Counts classdb.Counting // for new assignments; set it before the first one

	db      *classdb.DB
	log     *log.Logger
	now     func() int64
	tryExam func(workspace.Work) error

	// The order of locking is editing, recording, and then either mu or one student's.
	editing   sync.Mutex // serializes changes to assignments, with their checks, which can take minutes
	recording sync.Mutex // held from writing a record or an assignment until memory has it too

	mu          sync.Mutex
	assignments []*Assignment // in the order of their IDs; an element is replaced, never changed
	weeks       []week        // of the schedule; replaced, never changed
	students    []*Student
}

// Open loads the stored assignments and schedule.
func Open(ctx context.Context, config Config) (*Course, error) {
	c := &Course{db: config.DB, log: config.Log, now: config.Now, tryExam: config.TryExam}
	if err := errors.Join(c.loadAssignments(ctx), c.loadWeeks()); err != nil {
		return nil, err
	}
	return c, nil
}

func (c *Course) loadAssignments(ctx context.Context) error {
	rows, err := c.db.Assignments.All()
	if err != nil {
		return err
	}
	for _, row := range rows {
		a := &Assignment{Assignment: row}
		c.assignments = append(c.assignments, a)
		err := a.prepareStored(ctx)
		if err == nil {
			err = a.acceptReplacedText(c.db.Assignments.EarlierText)
		}
		if err != nil {
			return fmt.Errorf("read the assignment %s: %w", a.Name, err)
		}
	}
	return nil
}

// publish shows a new or changed assignment to everyone. It needs c.recording.
func (c *Course) publish(a *Assignment) {
	a.setTitle(a.Exercise) // it may have become an exam
	defer c.NotifyAll()
	c.mu.Lock()
	defer c.mu.Unlock()
	if i := slices.IndexFunc(c.assignments, func(old *Assignment) bool { return old.ID == a.ID }); i >= 0 {
		c.assignments[i] = a
	} else {
		c.assignments = append(c.assignments, a)
	}
}

// Get returns nil for an unknown ID.
func (c *Course) Get(id int64) *Assignment {
	c.mu.Lock()
	defer c.mu.Unlock()
	if i := slices.IndexFunc(c.assignments, func(a *Assignment) bool { return a.ID == id }); i >= 0 {
		return c.assignments[i]
	}
	return nil
}

// All returns the assignments in the order of their IDs, including the playground and the deleted ones.
func (c *Course) All() []*Assignment {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.assignments)
}

// Graded returns all assignments but the playground, which is the first, and the deleted ones.
func (c *Course) Graded() []*Assignment {
	return slices.DeleteFunc(c.All()[1:], func(a *Assignment) bool { return a.Deleted })
}

// WhileCurrent calls commit unless a correction has replaced the grader of a. None can until commit returns.
func (c *Course) WhileCurrent(a *Assignment, commit func() error) error {
	c.recording.Lock()
	defer c.recording.Unlock()
	if c.Get(a.ID).Grader != a.Grader {
		return nil
	}
	return commit()
}

// Freeze waits for a change to the assignments, which may be using a container, and blocks further ones until thaw.
func (c *Course) Freeze() (thaw func()) {
	c.editing.Lock()
	return c.editing.Unlock
}
