package hub

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"sync"

	"golang.org/x/time/rate"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/coursework"
	"kuberow/walkthrough/classroom/hub/internal/workspaces"
	"kuberow/walkthrough/classroom/hub/workspace"
	"kuberow/walkthrough/classroom/internal/lms"
)

// student joins the parts of one person: their standing in the course, their workspace, and their browsers.
type student struct {
	*coursework.Student
	workspace *workspaces.Workspace

	requests *rate.Limiter // from the student's browsers
	slots    chan struct{} // holds a value for each of those in progress

	helping sync.Mutex // held from writing a request for help until memory has it too; it comes before mu

	mu       sync.Mutex
	key      string
	token    string // in the address of the student's ripple, which cannot use cookies
	presence presence
}

// presence is what the browsers add to a workspace.
type presence struct {
	size     workspace.Size
	tabs     int   // open in the student's browsers
	watchers int   // open in the teacher's
	helpAt   int64 // 0 unless the student waits for help
	question string
}

func (s *student) setKey(key string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.key = key
	s.token = fmt.Sprintf("%.16x", sha256.Sum256([]byte("ripple "+key)))
}

func (s *student) currentKey() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.key
}

func (s *student) rippleToken() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.token
}

func (s *student) currentPresence() presence {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.presence
}

// update changes the presence and informs the browsers.
func (s *student) update(change func()) {
	s.mu.Lock()
	change()
	s.mu.Unlock()
	s.Notify()
}

// include adds a stored student to the running class. The caller must tend their workspace.
func (h *hub) include(row classdb.Student) (*student, error) {
	person := lms.Person{Name: row.Name, Email: row.Email, Login: row.Login, Number: row.Number}
	standing, err := h.course.Add(row.ID, person)
	if err != nil {
		return nil, err
	}
	s := &student{
		Student: standing, workspace: h.workspaces.Open(standing, row),
		requests: rate.NewLimiter(100, 200), slots: make(chan struct{}, 32),
		presence: presence{size: workspace.Size{Cols: 80, Rows: 24}, helpAt: row.HelpAt, question: row.Question},
	}
	s.setKey(row.Key)
	h.locked(func() { h.students = append(h.students, s) })
	return s, nil
}

func (h *hub) loadStudents() error {
	rows, err := h.db.People.Students()
	for _, row := range rows {
		_, unread := h.include(row)
		err = errors.Join(err, unread)
	}
	return err
}

// find returns the first student that matches, or nil.
func (h *hub) find(matches func(*student) bool) *student {
	h.mu.Lock()
	defer h.mu.Unlock()
	if i := slices.IndexFunc(h.students, matches); i >= 0 {
		return h.students[i]
	}
	return nil
}

func (h *hub) everyone() []*student {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.students)
}

// student returns nil for an unknown or removed student.
func (h *hub) student(id int64) *student {
	return h.find(func(s *student) bool { return s.ID == id })
}
