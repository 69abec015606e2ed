package classdb

import (
	"crypto/rand"
	"fmt"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/walkthrough/classroom/internal/lms"
)

// People has the students and the assistants.
type People tables

// Student is a row of its table.
type Student struct {
	ID       int64
	WorkName string `db:"work_name"`

	Name, Email, Login, Number string

	Key        string
	RemovedAt  int64 `db:"removed_at"`
	Assignment int64
	Container  string
	Progress   []byte // as last saved
	ActiveAt   int64  `db:"active_at"`
	HelpAt     int64  `db:"help_at"`
	Question   string
}

// Member is a student on the roster. No two share an account, and no two who are in the class share a name.
type Member struct {
	lms.Person
	ID      int64 `json:"id"` // 0 until it is stored
	Removed bool  `json:"removed"`
}

// HasName is false for a removed student, whose name is free.
func (m Member) HasName(name string) bool { return !m.Removed && strings.EqualFold(m.Name, name) }

// CheckDistinct returns an error if another member has the name or an account of m.
func (m Member) CheckDistinct(others []Member) error {
	for _, other := range others {
		account := m.SharedAccount(other.Person)
		switch {
		case m.ID != 0 && other.ID == m.ID:
		case account != "" && other.Removed:
			return fmt.Errorf("%q belongs to %s, who was removed from the class", account, other.Name)
		case account != "":
			return fmt.Errorf("%q already belongs to %s; edit that student first", account, other.Name)
		case other.HasName(m.Name):
			return fmt.Errorf("another student is named %q; rename one of them", other.Name)
		}
	}
	return nil
}

// Students returns those who have not been removed.
func (p People) Students() (all []Student, err error) {
	err = p.db.Select(&all, `SELECT * FROM student WHERE removed_at = 0 ORDER BY id`)
	return all, err
}

// Members includes the removed students.
func (p People) Members() ([]Member, error) {
	all := []Member{}
	err := p.db.Select(&all, `SELECT id, name, email, login, number, removed_at <> 0 AS removed FROM student ORDER BY id`)
	return all, err
}

// PutMembers adds, changes or restores students, and returns their rows. New ones begin with the given assignment.
func (p People) PutMembers(changed []Member, assignment int64) ([]Student, error) {
	rows := make([]Student, len(changed))
	err := transact(p.db, func(tx *sqlx.Tx) error {
		for i, m := range changed {
			err := tx.Get(&rows[i], `INSERT INTO student (id, name, work_name, email, login, number, key, assignment,
				active_at) VALUES (nullif(?1, 0), ?2, ?2, ?3, ?4, ?5, ?6, ?7, 0)
				ON CONFLICT (id) DO UPDATE SET name = ?2, email = ?3, login = ?4, number = ?5, removed_at = 0
				RETURNING *`, m.ID, m.Name, m.Email, m.Login, m.Number, rand.Text(), assignment)
			if err != nil {
				return err
			}
		}
		return nil
	})
	return rows, err
}

// Remove keeps the student's work and record.
func (p People) Remove(student int64) error {
	_, err := p.db.Exec(`UPDATE student SET removed_at = ? WHERE id = ?`, p.now(), student)
	return err
}

// Delete deletes a student with their work and record.
func (p People) Delete(student int64) error {
	_, err := p.db.Exec(`DELETE FROM student WHERE id = ?`, student)
	return err
}

// ReplaceKey returns the student's new key.
func (p People) ReplaceKey(student int64) (string, error) {
	key := rand.Text()
	_, err := p.db.Exec(`UPDATE student SET key = ? WHERE id = ?`, key, student)
	return key, err
}

// Staff is a row of the table assistant, or the teacher, whose ID is 0.
type Staff struct {
	ID    int64  `json:"id"`
	Name  string `json:"name"`
	Login string `json:"login"`
	Key   string `json:"-"`
}

// IsTeacher is false for an assistant.
func (s *Staff) IsTeacher() bool { return s.ID == 0 }

// Assistants returns the oldest first.
func (p People) Assistants() (all []Staff, err error) {
	err = p.db.Select(&all, `SELECT * FROM assistant ORDER BY id`)
	return all, err
}

// AddAssistant returns the new row.
func (p People) AddAssistant(name, login string) (added Staff, err error) {
	err = p.db.Get(&added, `INSERT INTO assistant (name, login, key) VALUES (?, ?, ?) RETURNING *`,
		name, login, rand.Text())
	return added, err
}

// ReplaceAssistantKey returns the new key.
func (p People) ReplaceAssistantKey(id int64) (string, error) {
	key := rand.Text()
	_, err := p.db.Exec(`UPDATE assistant SET key = ? WHERE id = ?`, key, id)
	return key, err
}

// DeleteAssistant leaves the assistant's name in the grades and replies.
func (p People) DeleteAssistant(id int64) error {
	_, err := p.db.Exec(`DELETE FROM assistant WHERE id = ?`, id)
	return err
}
