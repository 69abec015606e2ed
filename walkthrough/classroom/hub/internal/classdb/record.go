package classdb

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/jmoiron/sqlx"
)

const (
	// MaxPoints bounds a score and its maximum.
	MaxPoints        = 1e6
	maxCommentLength = 2000
)

// Grades has what the staff and the hub record about each student's work.
type Grades tables

// Pair identifies the work of one student on one assignment.
type Pair struct {
	Student    int64 `json:"student"`
	Assignment int64 `json:"assignment"`
}

// Record is a row of its table. The zero value stands for a missing row.
type Record struct {
	Student      int64 `json:"student"`
	Assignment   int64 `json:"assignment"`
	Started      bool  `json:"started"`
	StartedAt    int64 `json:"startedAt" db:"started_at"`
	Uncollected  bool  `json:"-"`
	CollectedAt  int64 `json:"collectedAt" db:"collected_at"`
	ExtendedTo   int64 `json:"extendedTo" db:"extended_to"`
	AfterClose   bool  `json:"-" db:"after_close"`
	ExtraMinutes int64 `json:"extraMinutes" db:"extra_minutes"`
	Override

	general general // see [GeneralExtension.Cover]
}

// Override is any of a teacher's score, an excusal and a comment.
type Override struct {
	Points   float64 `json:"points"`
	Maximum  float64 `json:"maximum"` // only the proportion counts; 0 leaves the score to the grader
	Excused  bool    `json:"excused"` // sets aside every score, including Points
	Comment  string  `json:"comment"`
	GradedBy string  `json:"gradedBy" db:"graded_by"`
}

// OverrideEdit is a new override. With Replaces, it applies only if that is still the stored one.
type OverrideEdit struct {
	Override
	Replaces *Override `json:"replaces"`
}

// Apply returns the record with the new override. It allows more points than the maximum, for extra credit.
func (edit OverrideEdit) Apply(r Record) (Record, error) {
	o := edit.Override
	o.Comment = strings.TrimSpace(o.Comment)
	switch {
	case min(o.Points, o.Maximum) < 0 || max(o.Points, o.Maximum) > MaxPoints:
		return r, fmt.Errorf("the score and its maximum must be from 0 to %d", int(MaxPoints))
	case o.Points > 0 && o.Maximum == 0:
		return r, errors.New("the score needs a maximum")
	case utf8.RuneCountInString(o.Comment) > maxCommentLength:
		return r, fmt.Errorf("the comment is longer than %d characters", maxCommentLength)
	case edit.Replaces != nil && *edit.Replaces != r.Override:
		return r, fmt.Errorf("%s has changed this score or comment meanwhile; open it again to see that",
			cmp.Or(r.GradedBy, "someone"))
	case o.Maximum == 0 && o.Comment == "" && !o.Excused:
		o = Override{}
	}
	r.Override = o
	return r, nil
}

// Records returns those that the student has a row for.
func (g Grades) Records(student int64) (all []Record, err error) {
	err = g.db.Select(&all, `SELECT record.*, (student, assignment) IN excused_record AS excused
		FROM record WHERE student = ?`, student)
	return all, err
}

// Put stores records. If that changes a score, its history names the author.
func (g Grades) Put(author string, records ...Record) error {
	return transact(g.db, func(tx *sqlx.Tx) error {
		for _, r := range records {
			why := ScoreChange{At: g.now(), Cause: byOverride, Author: author}
			write := func() error { return r.store(tx) }
			if err := changeScore(tx, why, write, Pair{r.Student, r.Assignment}); err != nil {
				return err
			}
		}
		return nil
	})
}

// Restart stores the record of a new attempt at an exam, and deletes the work of the last one.
func (g Grades) Restart(r Record) error {
	return transact(g.db, func(tx *sqlx.Tx) error {
		_, err := tx.Exec(`DELETE FROM work WHERE student = ?1 AND assignment = ?2;
			DELETE FROM snapshot WHERE student = ?1 AND assignment = ?2;
			INSERT INTO aid VALUES (?1, ?2, 'restart', ?3, ?4)`, r.Student, r.Assignment, rand.Text(), g.now())
		return errors.Join(err, r.store(tx))
	})
}

// store deletes an empty record, so that a withdrawn extension does not make the assignment count as used.
func (r Record) store(tx *sqlx.Tx) error {
	_, err := tx.Exec(`DELETE FROM record WHERE student = ?1 AND assignment = ?2;
		DELETE FROM excused_record WHERE student = ?1 AND assignment = ?2`, r.Student, r.Assignment)
	if err != nil || r == (Record{Student: r.Student, Assignment: r.Assignment, general: r.general}) {
		return err
	}
	_, err = tx.NamedExec(`INSERT INTO record VALUES (:student, :assignment, :started, :started_at, :uncollected,
		:collected_at, :extended_to, :after_close, :extra_minutes, :points, :maximum, :comment, :graded_by)`, r)
	if err != nil {
		return err
	}
	_, err = tx.Exec(`INSERT INTO excused_record SELECT ?1, ?2 WHERE ?3`, r.Student, r.Assignment, r.Excused)
	return err
}
