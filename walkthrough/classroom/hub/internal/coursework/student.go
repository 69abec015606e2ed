package coursework

import (
	"slices"
	"sync"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/internal/lms"
)

// Student is one person's standing in a course: what they have started, and until when they may work.
type Student struct {
	ID     int64
	course *Course

	mu        sync.Mutex
	person    lms.Person
	records   map[int64]classdb.Record // by assignment
	extension classdb.GeneralExtension
	changed   chan struct{} // closed and replaced by Notify
}

// Add loads the records of a stored student, and includes the student in the course.
func (c *Course) Add(id int64, p lms.Person) (*Student, error) {
	s := &Student{ID: id, course: c, person: p, records: map[int64]classdb.Record{}, changed: make(chan struct{})}
	c.recording.Lock()
	defer c.recording.Unlock()
	if err := s.loadRecords(); err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.students = append(c.students, s)
	return s, nil
}

// Remove undoes Add. The stored records are kept.
func (c *Course) Remove(s *Student) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.students = slices.DeleteFunc(c.students, func(other *Student) bool { return other == s })
}

// Students returns those who have not been removed.
func (c *Course) Students() []*Student {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.students)
}

// NotifyAll updates every student's page.
func (c *Course) NotifyAll() {
	for _, s := range c.Students() {
		s.Notify()
	}
}

// Pair returns the key of the student's rows for an assignment.
func (s *Student) Pair(id int64) classdb.Pair { return classdb.Pair{Student: s.ID, Assignment: id} }

// Person returns the student's name and accounts.
func (s *Student) Person() lms.Person {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.person
}

// Name returns the student's present name.
func (s *Student) Name() string { return s.Person().Name }

// SetPerson takes what the roster has already stored.
func (s *Student) SetPerson(p lms.Person) { s.update(func() { s.person = p }) }

// Changed returns a channel that the next Notify closes. To miss no change, call it before reading what a page shows.
func (s *Student) Changed() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.changed
}

// Notify reports that something on the student's page has changed, in this package or another.
func (s *Student) Notify() { s.update(func() {}) }

func (s *Student) update(change func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change()
	close(s.changed)
	s.changed = make(chan struct{})
}
