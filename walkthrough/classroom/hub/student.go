package hub

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/workspace"
	"kuberow/walkthrough/classroom/internal/lms"
)

// student is a row of its table, and the state of the student's container.
type student struct {
	classdb.Student // guarded by the hub's mutex; changing Assignment or Container also needs life

	requests *rate.Limiter // from the student's browsers
	slots    chan struct{} // holds a value for each of those in progress
	starts   *rate.Limiter // of containers

	packing sync.Mutex // held while the student's files are fetched, which can take a container
	life    sync.Mutex // held while the container is started, saved or removed

	// Guarded by the hub's mutex. Changing run also needs life.
	run *run // nil unless the hub is attached to Container

	token     string                   // in the address of the student's ripple, which cannot use cookies
	records   map[int64]classdb.Record // by assignment
	extension classdb.GeneralExtension
	failures  map[int64]failure // by assignment
	movedFrom int64             // the assignment whose closing moved the student to the current one

	status     workspace.Status
	advancedAt int64 // when a step or check was last completed
	size       workspace.Size
	unsaved    bool          // there was input since the last save
	warning    string        // why saving or submitting failed
	tabs       int           // open in the student's browsers
	watchers   int           // open in the teacher's
	changed    chan struct{} // closed and replaced when a browser should be updated
}

func (s *student) init() {
	s.setKey(s.Key)
	s.records = map[int64]classdb.Record{}
	s.failures = map[int64]failure{}
	s.requests = rate.NewLimiter(100, 200)
	s.slots = make(chan struct{}, 32)
	s.starts = rate.NewLimiter(rate.Every(5*time.Second), 5)
	s.changed = make(chan struct{})
	s.advancedAt = time.Now().Unix()
	s.size = workspace.Size{Cols: 80, Rows: 24}
	_ = json.Unmarshal(s.Progress, &s.status.Progress) // the container reports it again
}

// setKey needs the hub's mutex, as do person and setPerson.
func (s *student) setKey(key string) {
	s.Key = key
	s.token = fmt.Sprintf("%.16x", sha256.Sum256([]byte("ripple "+key)))
}

func (s *student) person() lms.Person {
	return lms.Person{Name: s.Name, Email: s.Email, Login: s.Login, Number: s.Number}
}

func (s *student) setPerson(p lms.Person) {
	s.Name = p.Name
	s.Email = p.Email
	s.Login = p.Login
	s.Number = p.Number
}

func (h *hub) nameOf(s *student) (name string) {
	h.locked(func() { name = s.Name })
	return name
}

func (h *hub) currentKey(s *student) (key string) {
	h.locked(func() { key = s.Key })
	return key
}

// notify needs the hub's mutex.
func (s *student) notify() {
	close(s.changed)
	s.changed = make(chan struct{})
}

// update changes a student and informs the browsers.
func (h *hub) update(s *student, change func()) {
	h.locked(func() {
		change()
		s.notify()
	})
}

// touch records input.
func (h *hub) touch(s *student) {
	h.locked(func() {
		s.ActiveAt = time.Now().Unix()
		s.unsaved = true
	})
}

func (h *hub) loadStudents() error {
	rows, err := h.db.People.Students()
	for _, row := range rows {
		s := &student{Student: row}
		h.students = append(h.students, s)
		s.init()
		err = errors.Join(err, h.loadRecords(s))
	}
	return err
}
