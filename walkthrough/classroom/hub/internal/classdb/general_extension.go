package classdb

import (
	"errors"
	"slices"

	"github.com/jmoiron/sqlx"
)

// A GeneralExtension is a rule for all of a student's assignments, including later ones. It covers no exam, and no
// assignment that was closed after it was granted. The zero value extends nothing.
type GeneralExtension struct {
	until      int64
	afterClose []int64 // the assignments that were closed before
}

// general is what the rule says about one assignment. It is never stored with a record.
type general struct {
	until      int64
	afterClose bool
}

// Cover returns a record whose deadline follows the rule.
func (e GeneralExtension) Cover(r Record) Record {
	r.general = general{e.until, slices.Contains(e.afterClose, r.Assignment)}
	return r
}

// withGeneral returns the record with the later of its own extension and the general one.
func (a *Assignment) withGeneral(r Record) Record {
	switch rule := r.general; {
	case a.Exam || rule.until <= a.OpensAt:
	case a.Open && a.DueAt != 0, rule.afterClose && r.AfterClose:
		r.ExtendedTo = max(r.ExtendedTo, rule.until)
	case !a.Open && rule.afterClose: // closing has ended the record's own
		r.ExtendedTo = rule.until
		r.AfterClose = true
	}
	return r
}

// GeneralExtension returns that of a student.
func (g Grades) GeneralExtension(student int64) (e GeneralExtension, err error) {
	_, err = getOptional(g.db, &e.until, `SELECT until FROM student_extension WHERE student = ?`, student)
	const closedSQL = `SELECT assignment FROM extension_after_close WHERE student = ?`
	return e, errors.Join(err, g.db.Select(&e.afterClose, closedSQL, student))
}

// ExtendAll replaces a student's general extension, or withdraws it if until is 0. With replacesOwn, it also ends the
// running extensions of single assignments, except exams.
func (g Grades) ExtendAll(student, until int64, replacesOwn bool) error {
	records, err := g.Records(student)
	if err != nil {
		return err
	}
	return transact(g.db, func(tx *sqlx.Tx) error {
		var exams []int64
		if err := tx.Select(&exams, `SELECT id FROM assignment WHERE exam`); err != nil {
			return err
		}
		for _, r := range records {
			if !replacesOwn || r.ExtendedTo <= g.now() || slices.Contains(exams, r.Assignment) {
				continue
			}
			r.ExtendedTo = 0
			r.AfterClose = false
			if err := r.store(tx); err != nil {
				return err
			}
		}
		_, err := tx.Exec(`DELETE FROM student_extension WHERE student = ?1;
			INSERT INTO student_extension SELECT ?1, ?2 WHERE ?2 <> 0;
			INSERT INTO extension_after_close SELECT ?1, id FROM assignment WHERE NOT open AND ?2 <> 0`, student, until)
		return err
	})
}

// Extensions summarizes those of one student, except for exams.
type Extensions struct {
	General  int   `json:"general"`  // the number of assignments whose deadline the general extension moves
	Until    int64 `json:"until"`    // when that ends; 0 if there is none
	Own      int   `json:"own"`      // the number that have a running extension of their own
	OwnUntil int64 `json:"ownUntil"` // when the last of those ends
}

// Summary returns the rule's part of the summary.
func (e GeneralExtension) Summary() Extensions { return Extensions{Until: e.until} }

// Add counts the student's record for one assignment.
func (e *Extensions) Add(a *Assignment, r Record, now int64) {
	if a.Deadline(r) != a.Deadline(GeneralExtension{}.Cover(r)) {
		e.General++
	}
	if r.ExtendedTo > now && !a.Exam {
		e.Own++
		e.OwnUntil = max(e.OwnUntil, r.ExtendedTo)
	}
}
