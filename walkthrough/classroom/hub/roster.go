package hub

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/problem"
	"kuberow/walkthrough/classroom/hub/internal/signin"
	"kuberow/walkthrough/classroom/internal/lms"
	"kuberow/walkthrough/classroom/submission"
)

// tidy normalizes and validates what was entered about a person.
func tidy(p lms.Person) (lms.Person, error) {
	for _, field := range []*string{&p.Name, &p.Email, &p.Login, &p.Number} {
		*field = norm.NFC.String(strings.Join(strings.Fields(*field), " "))
		if field != &p.Name && *field != "" && submission.CheckStudent(*field) != nil {
			return p, fmt.Errorf("invalid account %.40q: it is too long, or contains a control character", *field)
		}
	}
	return p, submission.CheckStudent(p.Name)
}

func (h *hub) checkRoom(more int) error {
	if total := len(h.everyone()) + more; more > 0 && total > h.MaxStudents {
		return fmt.Errorf("the class would have %d students, but --max-students is %d", total, h.MaxStudents)
	}
	return nil
}

// enroll adds a student who knows the code. login is empty without single sign-on.
func (h *hub) enroll(name, login string) (*student, error) {
	p, err := tidy(lms.Person{Name: name, Login: login})
	if err != nil {
		return nil, err
	}
	h.roster.Lock()
	defer h.roster.Unlock()
	var enrolling bool
	h.locked(func() { enrolling = h.enrolling })
	named := func(s *student) bool { // a roster may spell the name differently, as in "Lovelace, Ada"
		return strings.EqualFold(s.Name(), p.Name) || s.Person().Account() != "" && s.Person().IsCalled(p.Name)
	}
	listed := func(s *student) bool { return named(s) || signin.Resembles(s.Person(), login) }
	switch {
	case login != "" && h.find(listed) != nil: // a personal link would not work for this user
		return nil, fmt.Errorf("the roster has a student with this name or a similar login; "+
			"ask your teacher to enter your login there, which is %s", login)
	case h.find(named) != nil:
		return nil, errors.New("this name has already joined or is on the roster; " +
			"if it is yours, ask the teacher for your personal link")
	case !enrolling:
		return nil, problem.New(http.StatusForbidden, "enrollment is closed")
	case h.checkRoom(1) != nil:
		return nil, problem.New(http.StatusForbidden, "the class is full")
	}
	if err := h.putMember(classdb.Member{Person: p}); err != nil {
		return nil, err
	}
	return h.find(named), nil
}

// putMember adds, changes or restores one student. It needs h.roster.
func (h *hub) putMember(m classdb.Member) (err error) {
	if m.Person, err = tidy(m.Person); err != nil {
		return err
	}
	all, err := h.db.People.Members()
	if err == nil {
		err = m.CheckDistinct(all)
	}
	if err == nil && h.student(m.ID) == nil {
		err = h.checkRoom(1)
	}
	if err != nil {
		return err
	}
	return h.storeMembers([]classdb.Member{m})
}

// storeMembers stores all of the valid members or none, and admits those who are not in the class. It needs h.roster.
func (h *hub) storeMembers(changed []classdb.Member) error {
	if h.ctx.Err() != nil {
		return problem.ErrShuttingDown
	}
	rows, err := h.db.People.PutMembers(changed, h.course.FirstAssignment())
	if err != nil {
		return err
	}
	for i, m := range changed {
		if s := h.student(m.ID); s != nil {
			was := s.Person()
			s.SetPerson(m.Person)
			isLost := func(account string) bool { return account != "" && !m.SignsInAs(account) }
			if isLost(was.Login) || isLost(was.Email) { // its user must not keep the terminal
				h.gate.Streams.Disconnect(s.currentKey())
			}
			continue
		}
		s, err := h.include(rows[i])
		if err != nil {
			return err
		}
		h.workers.Go(func() { s.workspace.Tend(h.ctx) })
	}
	return nil
}

// remove locks a student out, and hides them from the exports. Their work and record are kept.
func (h *hub) remove(s *student) error {
	h.roster.Lock() // to the end, so that a restored student does not meet the old container
	defer h.roster.Unlock()
	if err := h.db.People.Remove(s.ID); err != nil {
		return err
	}
	h.locked(func() { h.students = slices.DeleteFunc(h.students, func(other *student) bool { return other == s }) })
	h.course.Remove(s.Student)
	return s.workspace.Remove()
}

func (h *hub) restore(id int64) error {
	h.roster.Lock()
	defer h.roster.Unlock()
	all, err := h.db.People.Members()
	if err != nil {
		return err
	}
	i := slices.IndexFunc(all, func(m classdb.Member) bool { return m.ID == id && m.Removed })
	if i < 0 {
		return problem.ErrNotFound
	}
	return h.putMember(all[i])
}

// purge deletes a removed student with their work and record.
func (h *hub) purge(id int64) error {
	h.roster.Lock()
	defer h.roster.Unlock()
	if h.student(id) != nil {
		return errors.New("remove the student first")
	}
	return h.db.People.Delete(id)
}
