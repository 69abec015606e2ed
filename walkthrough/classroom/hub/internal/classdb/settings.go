package classdb

import (
	"errors"
	"fmt"
)

const maxMinutes = 7 * 24 * 60

// Counting selects the submission that makes a student's score.
type Counting string

// The rules for which submission counts.
const CountLatest, CountBest Counting = "latest", "best"

// Settings are the teacher's choices for an assignment. version2.sql describes them.
type Settings struct {
	OpensAt  int64    `json:"opensAt" db:"opens_at"`
	DueAt    int64    `json:"dueAt" db:"due_at"`
	TimeZone string   `json:"timeZone" db:"time_zone"`
	Counts   Counting `json:"counts"`
	Released bool     `json:"released"`
	Exam     bool     `json:"exam"`
	Minutes  int64    `json:"minutes"`
}

// SettingsForm changes the settings that are not nil.
type SettingsForm struct {
	Opens, Due *string // see ParseLocalTime
	TimeZone   *string
	Counts     *Counting
	Released   *bool
	Exam       *bool
	Minutes    *int64
}

func setIfGiven[T any](field, value *T) {
	if value != nil {
		*field = *value
	}
}

// Apply may have changed s even if it returns an error.
func (s *Settings) Apply(form SettingsForm) (err error) {
	if form.Exam != nil && *form.Exam && !s.Exam { // neither feedback nor repeated guesses should help in an exam
		s.Released = false
		s.Counts = CountLatest
	}
	setIfGiven(&s.TimeZone, form.TimeZone)
	setIfGiven(&s.Counts, form.Counts)
	setIfGiven(&s.Released, form.Released)
	setIfGiven(&s.Exam, form.Exam)
	setIfGiven(&s.Minutes, form.Minutes)
	if form.TimeZone != nil {
		_, err = LoadZone(s.TimeZone)
	}
	if err == nil && form.Opens != nil {
		s.OpensAt, err = ParseLocalTime(*form.Opens, s.TimeZone)
	}
	if err == nil && form.Due != nil {
		s.DueAt, err = ParseLocalTime(*form.Due, s.TimeZone)
	}
	switch {
	case err != nil:
		return err
	case s.DueAt != 0 && s.DueAt <= s.OpensAt:
		return errors.New("the due date must be after the opening time")
	case s.Counts != CountLatest && s.Counts != CountBest:
		return fmt.Errorf("the submission that counts must be %q or %q, not %q", CountLatest, CountBest, s.Counts)
	case s.Minutes < 0 || s.Minutes > maxMinutes:
		return fmt.Errorf("the time limit must be from 1 to %d minutes", maxMinutes)
	case s.Minutes > 0 && !s.Exam:
		return errors.New("only an exam can have a time limit")
	}
	return nil
}
