package classdb

import (
	"encoding/json"
	"fmt"

	"github.com/jmoiron/sqlx"
)

// An Edit changes several things about assignments in one transaction.
type Edit struct {
	tx  *sqlx.Tx
	now int64
}

// Edit commits all changes, or none if change returns an error.
func (all Assignments) Edit(change func(Edit) error) error {
	return transact(all.db, func(tx *sqlx.Tx) error { return change(Edit{tx, all.now()}) })
}

// Put adds an assignment or replaces the one with its name, and sets its ID and Open. A closed one stays closed
// unless reopen is set.
func (e Edit) Put(a *Assignment, reopen bool) error {
	err := e.tx.QueryRow(`INSERT INTO assignment (kind, name, source) VALUES (?, ?, ?)
		ON CONFLICT DO UPDATE SET source = excluded.source, open = open OR ? RETURNING id, open`,
		a.Kind, a.Name, a.Source, reopen).Scan(&a.ID, &a.Open)
	if err != nil {
		return err
	}
	if err := e.SetListing(a); err != nil {
		return err
	}
	return e.SetSettings(a)
}

// SetListing stores whether the assignment is deleted, and whether it is optional.
func (e Edit) SetListing(a *Assignment) error {
	_, err := e.tx.Exec(`DELETE FROM deleted_assignment WHERE assignment = ?1;
		INSERT INTO deleted_assignment SELECT ?1 WHERE ?2;
		DELETE FROM optional_assignment WHERE assignment = ?1;
		INSERT INTO optional_assignment SELECT ?1 WHERE ?3`, a.ID, a.Deleted, a.Optional)
	return err
}

// SetSettings records the scores that change because another submission counts.
func (e Edit) SetSettings(a *Assignment) error {
	var tooLate bool
	err := e.tx.Get(&tooLate, `SELECT EXISTS (SELECT 1 FROM record JOIN assignment ON id = assignment
		WHERE id = ? AND started AND exam <> ?)`, a.ID, a.Exam)
	if err != nil {
		return err
	}
	if tooLate {
		return fmt.Errorf("a student has work in %s, so its exam option cannot change; assign it under another name",
			a.Name)
	}
	var recounted []Pair
	err = e.tx.Select(&recounted, `SELECT DISTINCT student, assignment FROM submission
		WHERE assignment = (SELECT id FROM assignment WHERE id = ? AND counts <> ?)`, a.ID, a.Counts)
	if err != nil {
		return err
	}
	write := func() error {
		_, err := e.tx.NamedExec(`UPDATE assignment SET opens_at = :opens_at, due_at = :due_at, time_zone = :time_zone,
			counts = :counts, released = :released, exam = :exam, minutes = :minutes WHERE id = :id`, a)
		return err
	}
	return changeScore(e.tx, ScoreChange{At: e.now, Cause: byCounting}, write, recounted...)
}

// SetOrigin never forgets that an argument was given with --exam.
func (e Edit) SetOrigin(assignment int64, o Origin) error {
	base, _ := json.Marshal(o.Base) // it has only strings
	_, err := e.tx.Exec(`INSERT INTO assignment_origin VALUES (?, ?, ?, ?, ?)
		ON CONFLICT DO UPDATE SET checksum = excluded.checksum, exam = exam OR excluded.exam, base = excluded.base`,
		assignment, o.Place, o.Checksum, o.Exam, string(base))
	return err
}

// AddReplacedText remembers an edition that is being replaced, unless an earlier one is recorded.
func (e Edit) AddReplacedText(assignment int64, checksum, identity string) error {
	_, err := e.tx.Exec(`INSERT OR IGNORE INTO replaced_text VALUES (?, ?, ?)`, assignment, checksum, identity)
	return err
}

// EarlierText is [Assignments.EarlierText] with the changes of this edit.
func (e Edit) EarlierText(id int64, identity string) (string, error) {
	return earlierText(e.tx, id, identity)
}

// SetSchedule keeps the last command if s has none, which means that the teacher's page loaded it.
func (e Edit) SetSchedule(s Schedule) error {
	_, err := e.tx.Exec(`INSERT INTO class_schedule VALUES (1, ?1, ?2, ?3, ?4, ?5 = '', ?5)
		ON CONFLICT DO UPDATE SET text = ?1, start = ?2, time_zone = ?3, weeks = ?4, from_page = ?5 = '',
			command = iif(?5 = '', command, ?5)`,
		s.Text, s.Start, s.TimeZone, s.Weeks, s.Command)
	return err
}
