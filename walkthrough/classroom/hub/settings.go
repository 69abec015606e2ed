package hub

import (
	"errors"
	"fmt"

	"github.com/jmoiron/sqlx"
)

const maxMinutes = 7 * 24 * 60

// counting selects the submission that makes a student's score.
type counting string

const countLatest, countBest counting = "latest", "best"

// settings are the teacher's choices for an assignment. version2.sql describes them.
type settings struct {
	OpensAt  int64    `json:"opensAt" db:"opens_at"`
	DueAt    int64    `json:"dueAt" db:"due_at"`
	TimeZone string   `json:"timeZone" db:"time_zone"`
	Counts   counting `json:"counts"`
	Released bool     `json:"released"`
	Exam     bool     `json:"exam"`
	Minutes  int64    `json:"minutes"`
}

// defaultSettings returns those of a new assignment.
func (h *hub) defaultSettings(a *assignment) settings {
	return settings{Counts: h.counts, Released: !a.exercise.Traits().Unchecked}
}

// settingsForm changes the settings that are not nil.
type settingsForm struct {
	Opens, Due *string // see parseLocalTime
	TimeZone   *string
	Counts     *counting
	Released   *bool
	Exam       *bool
	Minutes    *int64
}

func setIfGiven[T any](field, value *T) {
	if value != nil {
		*field = *value
	}
}

func (s *settings) apply(form settingsForm) (err error) {
	if form.Exam != nil && *form.Exam && !s.Exam { // neither feedback nor repeated guesses should help in an exam
		s.Released = false
		s.Counts = countLatest
	}
	setIfGiven(&s.TimeZone, form.TimeZone)
	setIfGiven(&s.Counts, form.Counts)
	setIfGiven(&s.Released, form.Released)
	setIfGiven(&s.Exam, form.Exam)
	setIfGiven(&s.Minutes, form.Minutes)
	if form.TimeZone != nil {
		_, err = loadZone(s.TimeZone)
	}
	if err == nil && form.Opens != nil {
		s.OpensAt, err = parseLocalTime(*form.Opens, s.TimeZone)
	}
	if err == nil && form.Due != nil {
		s.DueAt, err = parseLocalTime(*form.Due, s.TimeZone)
	}
	switch {
	case err != nil:
		return err
	case s.DueAt != 0 && s.DueAt <= s.OpensAt:
		return errors.New("the due date must be after the opening time")
	case s.Counts != countLatest && s.Counts != countBest:
		return fmt.Errorf("the submission that counts must be %q or %q, not %q", countLatest, countBest, s.Counts)
	case s.Minutes < 0 || s.Minutes > maxMinutes:
		return fmt.Errorf("the time limit must be from 1 to %d minutes", maxMinutes)
	case s.Minutes > 0 && !s.Exam:
		return errors.New("only an exam can have a time limit")
	}
	return nil
}

// storeSettings needs h.recording until a is published, so that nobody starts to work in between.
func (h *hub) storeSettings(tx *sqlx.Tx, a *assignment) error {
	var tooLate bool
	err := tx.Get(&tooLate, `SELECT EXISTS (SELECT 1 FROM record JOIN assignment ON id = assignment
		WHERE id = ? AND started AND exam <> ?)`, a.ID, a.Exam)
	if err != nil {
		return err
	}
	if tooLate {
		return fmt.Errorf("a student has work in %s, so its exam option cannot change; assign it under another name",
			a.Name)
	}
	var recounted []pair
	err = tx.Select(&recounted, `SELECT DISTINCT student, assignment FROM submission
		WHERE assignment = (SELECT id FROM assignment WHERE id = ? AND counts <> ?)`, a.ID, a.Counts)
	if err != nil {
		return err
	}
	write := func() error {
		_, err := tx.NamedExec(`UPDATE assignment SET opens_at = :opens_at, due_at = :due_at, time_zone = :time_zone,
			counts = :counts, released = :released, exam = :exam, minutes = :minutes WHERE id = :id`, a)
		return err
	}
	return h.changeScore(tx, byCounting, "", write, recounted...)
}

func (h *hub) configure(id int64, form settingsForm) error {
	h.roster.Lock()
	defer h.roster.Unlock()
	a := *h.assignment(id)
	if err := a.apply(form); err != nil {
		return err
	}
	if err := h.checkExam(&a); err != nil {
		return err
	}
	h.recording.Lock()
	defer h.recording.Unlock()
	if err := transact(h.db, func(tx *sqlx.Tx) error { return h.storeSettings(tx, &a) }); err != nil {
		return err
	}
	h.publish(&a)
	return nil
}

// setOpen closes an assignment for everyone, including students with extensions, or undoes that.
func (h *hub) setOpen(id int64, open bool) error {
	h.roster.Lock()
	defer h.roster.Unlock()
	h.recording.Lock()
	defer h.recording.Unlock()
	err := transact(h.db, func(tx *sqlx.Tx) error {
		if _, err := tx.Exec(`UPDATE assignment SET open = ? WHERE id = ?`, open, id); err != nil {
			return err
		}
		// Version 1 closed assignments without collecting them.
		_, err := tx.Exec(`UPDATE record SET after_close = 0, uncollected = uncollected OR started AND collected_at = 0
			WHERE assignment = ?`, id)
		return err
	})
	if err != nil {
		return err
	}
	a := *h.assignment(id)
	a.Open = open
	h.publish(&a)
	for _, s := range h.everyone() {
		err = errors.Join(err, h.loadRecords(s))
	}
	return err
}
