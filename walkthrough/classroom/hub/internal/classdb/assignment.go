package classdb

import (
	"encoding/json"
	"errors"

	"github.com/jmoiron/sqlx"
)

// Assignments has the assigned work, its corrections and the schedule.
type Assignments tables

// Assignment is a row of its table.
type Assignment struct {
	ID     int64  `json:"id"`
	Kind   string `json:"kind"`
	Name   string `json:"name"`
	Open   bool   `json:"open"`
	Source []byte `json:"-"`
	Settings
	Deleted   bool  `json:"-"`
	Optional  bool  `json:"optional,omitempty"`  // it was removed from the schedule
	Practices int64 `json:"practices,omitempty"` // the ID of the lesson whose practice it holds
}

// All includes the deleted ones, in the order of their IDs.
func (all Assignments) All() (rows []Assignment, err error) {
	err = all.db.Select(&rows, `SELECT *, id IN deleted_assignment AS deleted, id IN optional_assignment AS optional,
		coalesce((SELECT lesson FROM lesson_practice WHERE assignment = id), 0) AS practices
		FROM assignment ORDER BY id`)
	return rows, err
}

// Used returns the IDs of those for which anyone has a record or a submission, including removed students.
func (all Assignments) Used() (ids []int64, err error) {
	err = all.db.Select(&ids, `SELECT assignment FROM record UNION SELECT assignment FROM submission`)
	return ids, err
}

// SetOpen closes an assignment for everyone, including students with extensions, or undoes that.
func (all Assignments) SetOpen(id int64, open bool) error {
	return transact(all.db, func(tx *sqlx.Tx) error {
		if _, err := tx.Exec(`UPDATE assignment SET open = ? WHERE id = ?`, open, id); err != nil {
			return err
		}
		// Version 1 closed assignments without collecting them.
		_, err := tx.Exec(`UPDATE record SET after_close = 0, uncollected = uncollected OR started AND collected_at = 0
			WHERE assignment = ?1;
			DELETE FROM extension_after_close WHERE assignment = ?1`, id)
		return err
	})
}

// AddPractice stores the hidden assignment for the practice of a lesson, and sets its ID.
func (all Assignments) AddPractice(a *Assignment) error {
	return transact(all.db, func(tx *sqlx.Tx) error {
		err := tx.Get(&a.ID, `INSERT INTO assignment (kind, name) VALUES (?, ?) RETURNING id`, a.Kind, a.Name)
		if err != nil {
			return err
		}
		_, err = tx.Exec(`INSERT INTO lesson_practice VALUES (?1, ?2);
			INSERT INTO deleted_assignment VALUES (?1)`, a.ID, a.Practices)
		return err
	})
}

// EarlierText returns the checksum of a replaced text that differs from the present one only in prose, or "".
func (all Assignments) EarlierText(id int64, identity string) (string, error) {
	return earlierText(all.db, id, identity)
}

func earlierText(db sqlx.Queryer, id int64, identity string) (checksum string, err error) {
	_, err = getOptional(db, &checksum, `SELECT checksum FROM replaced_text WHERE assignment = ? AND identity = ?`,
		id, identity)
	return checksum, err
}

// Origin is a row of the table assignment_origin.
type Origin struct {
	Place    string
	Checksum string
	Exam     bool
	Base     map[string]string `db:"-"`
}

// Origins returns what each argument held when it was last given.
func (all Assignments) Origins(id int64) ([]Origin, error) {
	var rows []struct {
		Origin
		Text []byte
	}
	err := all.db.Select(&rows,
		`SELECT place, checksum, exam, base AS text FROM assignment_origin WHERE assignment = ?`, id)
	origins := make([]Origin, len(rows))
	for i, r := range rows {
		origins[i] = r.Origin
		err = errors.Join(err, json.Unmarshal(r.Text, &origins[i].Base))
	}
	return origins, err
}

// Schedule is the row of the table class_schedule.
type Schedule struct {
	Text     string `json:"text"`
	Start    string `json:"start"`
	TimeZone string `json:"timeZone" db:"time_zone"`
	Weeks    string `json:"-"`
	Command  string `json:"-"`
	FromPage bool   `json:"-" db:"from_page"`
}

// Schedule has no text if the class has no schedule.
func (all Assignments) Schedule() (Schedule, error) {
	s := Schedule{Weeks: "[]"}
	_, err := getOptional(all.db, &s, `SELECT text, start, time_zone, weeks, command, from_page FROM class_schedule`)
	return s, err
}
