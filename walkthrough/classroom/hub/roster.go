package hub

import (
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"
	"golang.org/x/text/unicode/norm"

	"kuberow/walkthrough/classroom/internal/lms"
	"kuberow/walkthrough/classroom/submission"
)

// member is a student on the roster. No two share an account, and no two who are in the class share a name.
type member struct {
	lms.Person
	ID      int64 `json:"id"` // 0 until it is stored
	Removed bool  `json:"removed"`
}

func (h *hub) members() ([]member, error) {
	all := []member{}
	err := h.db.Select(&all, `SELECT id, name, email, login, number, removed_at <> 0 AS removed FROM student ORDER BY id`)
	return all, err
}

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

func (m member) hasName(name string) bool { return !m.Removed && strings.EqualFold(m.Name, name) }

func (m member) checkDistinct(others []member) error {
	for _, other := range others {
		account := m.SharedAccount(other.Person)
		switch {
		case m.ID != 0 && other.ID == m.ID:
		case account != "" && other.Removed:
			return fmt.Errorf("%q belongs to %s, who was removed from the class", account, other.Name)
		case account != "":
			return fmt.Errorf("%q already belongs to %s", account, other.Name)
		case other.hasName(m.Name):
			return fmt.Errorf("another student is named %q; rename one of them", other.Name)
		}
	}
	return nil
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
		return strings.EqualFold(s.Name, p.Name) || s.person().Account() != "" && s.person().IsCalled(p.Name)
	}
	listed := func(s *student) bool { return named(s) || s.resembles(login) }
	switch {
	case login != "" && h.find(listed) != nil: // a personal link would not work for this user
		return nil, fmt.Errorf("the roster has a student with this name or a similar login; "+
			"ask your teacher to enter your login there, which is %s", login)
	case h.find(named) != nil:
		return nil, errors.New("this name has already joined or is on the roster; " +
			"if it is yours, ask the teacher for your personal link")
	case !enrolling:
		return nil, problem{http.StatusForbidden, "enrollment is closed"}
	case h.checkRoom(1) != nil:
		return nil, problem{http.StatusForbidden, "the class is full"}
	}
	if err := h.putMember(member{Person: p}); err != nil {
		return nil, err
	}
	return h.find(named), nil
}

// putMember adds, changes or restores one student. It needs h.roster.
func (h *hub) putMember(m member) (err error) {
	if m.Person, err = tidy(m.Person); err != nil {
		return err
	}
	all, err := h.members()
	if err == nil {
		err = m.checkDistinct(all)
	}
	if err == nil && h.student(m.ID) == nil {
		err = h.checkRoom(1)
	}
	if err != nil {
		return err
	}
	return h.storeMembers([]member{m})
}

// storeMembers stores all of the valid members or none, and admits those who are not in the class. It needs h.roster.
func (h *hub) storeMembers(changed []member) error {
	if h.ctx.Err() != nil {
		return errShuttingDown
	}
	first := h.firstAssignment(&student{})
	rows := make([]student, len(changed))
	err := transact(h.db, func(tx *sqlx.Tx) error {
		for i, m := range changed {
			err := tx.Get(&rows[i], `INSERT INTO student (id, name, work_name, email, login, number, key, assignment,
				active_at) VALUES (nullif(?1, 0), ?2, ?2, ?3, ?4, ?5, ?6, ?7, 0)
				ON CONFLICT (id) DO UPDATE SET name = ?2, email = ?3, login = ?4, number = ?5, removed_at = 0
				RETURNING *`, m.ID, m.Name, m.Email, m.Login, m.Number, rand.Text(), first)
			if err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	for i, m := range changed {
		if s := h.student(m.ID); s != nil {
			h.update(s, func() { s.setPerson(m.Person) })
			continue
		}
		s := &rows[i]
		s.init()
		if err := h.loadRecords(s); err != nil {
			return err
		}
		h.locked(func() { h.students = append(h.students, s) })
		h.workers.Go(func() { h.tend(s) })
	}
	return nil
}

// remove locks a student out, and hides them from the exports. Their work and record are kept.
func (h *hub) remove(s *student) error {
	h.roster.Lock() // to the end, so that a restored student does not meet the old container
	defer h.roster.Unlock()
	if _, err := h.db.Exec(`UPDATE student SET removed_at = ? WHERE id = ?`, h.now(), s.ID); err != nil {
		return err
	}
	h.update(s, func() {
		h.students = slices.DeleteFunc(h.students, func(other *student) bool { return other == s })
		s.RemovedAt = h.now()
	})
	defer h.seize(s)()
	return h.saveOrAbandon(s, removedStudent)
}

func (h *hub) restore(id int64) error {
	h.roster.Lock()
	defer h.roster.Unlock()
	var m member
	err := h.db.Get(&m, `SELECT id, name, email, login, number FROM student WHERE id = ? AND removed_at <> 0`, id)
	if errors.Is(err, sql.ErrNoRows) {
		return errNotFound
	}
	if err != nil {
		return err
	}
	return h.putMember(m)
}

// purge deletes a removed student with their work and record.
func (h *hub) purge(id int64) error {
	h.roster.Lock()
	defer h.roster.Unlock()
	if h.student(id) != nil {
		return errors.New("remove the student first")
	}
	_, err := h.db.Exec(`DELETE FROM student WHERE id = ?`, id)
	return err
}
