package hub

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/jmoiron/sqlx"
)

const (
	maxPoints        = 1e6
	maxCommentLength = 2000
)

// record is a row of its table. The zero value stands for a missing row.
type record struct {
	Student      int64 `json:"student"`
	Assignment   int64 `json:"assignment"`
	Started      bool  `json:"started"`
	StartedAt    int64 `json:"startedAt" db:"started_at"`
	Uncollected  bool  `json:"-"`
	CollectedAt  int64 `json:"collectedAt" db:"collected_at"`
	ExtendedTo   int64 `json:"extendedTo" db:"extended_to"`
	AfterClose   bool  `json:"-" db:"after_close"`
	ExtraMinutes int64 `json:"extraMinutes" db:"extra_minutes"`
	override
}

// override is any of a teacher's score, an excusal and a comment.
type override struct {
	Points   float64 `json:"points"`
	Maximum  float64 `json:"maximum"` // 0 leaves the score to the grader
	Excused  bool    `json:"excused"` // sets aside every score, including Points
	Comment  string  `json:"comment"`
	GradedBy string  `json:"gradedBy" db:"graded_by"`
}

// loadRecords replaces the student's copy of their rows. Once the student is published, it needs h.recording.
func (h *hub) loadRecords(s *student) error {
	var all []record
	const query = `SELECT *, (student, assignment) IN excused_record AS excused FROM record WHERE student = ?`
	if err := h.db.Select(&all, query, s.ID); err != nil {
		return err
	}
	h.update(s, func() {
		for _, r := range all {
			s.records[r.Assignment] = r
		}
	})
	return nil
}

func (h *hub) recordOf(s *student, assignment int64) record {
	h.mu.Lock()
	defer h.mu.Unlock()
	return s.records[assignment]
}

// changeRecord commits a change before anyone sees it.
func (h *hub) changeRecord(s *student, assignment int64, change func(*record)) error {
	return h.changeRecordAs("", s, assignment, change)
}

// changeRecordAs names the author of a change to the override.
func (h *hub) changeRecordAs(author string, s *student, assignment int64, change func(*record)) error {
	h.recording.Lock()
	defer h.recording.Unlock()
	before := h.recordOf(s, assignment)
	r := before
	change(&r)
	if r == before {
		return nil
	}
	r.Student = s.ID
	r.Assignment = assignment
	err := transact(h.db, func(tx *sqlx.Tx) error {
		return h.changeScore(tx, byOverride, author, func() error { return r.store(tx) }, pair{s.ID, assignment})
	})
	if err == nil {
		h.update(s, func() { s.records[assignment] = r })
	}
	return err
}

func (r record) store(tx *sqlx.Tx) error {
	_, err := tx.NamedExec(`REPLACE INTO record VALUES (:student, :assignment, :started, :started_at, :uncollected,
		:collected_at, :extended_to, :after_close, :extra_minutes, :points, :maximum, :comment, :graded_by)`, r)
	if err != nil {
		return err
	}
	_, err = tx.Exec(`DELETE FROM excused_record WHERE student = ?1 AND assignment = ?2;
		INSERT INTO excused_record SELECT ?1, ?2 WHERE ?3`, r.Student, r.Assignment, r.Excused)
	return err
}

// markStarted notes that there will be work to collect. The first call starts an exam's time limit.
func (h *hub) markStarted(s *student, assignment int64) error {
	if !h.isGraded(assignment) {
		return nil
	}
	return h.changeRecord(s, assignment, func(r *record) {
		if !r.Started {
			r.StartedAt = h.now()
		}
		r.Started = true
		r.Uncollected = true
	})
}

// extension is more time for one student. The zero value withdraws it.
type extension struct {
	Until    string // see parseLocalTime
	TimeZone string
	Minutes  int64
}

func (h *hub) extend(s *student, a *assignment, e extension) error {
	until, err := parseLocalTime(e.Until, e.TimeZone)
	isNew := until != 0 && until != h.recordOf(s, a.ID).ExtendedTo
	switch {
	case err != nil:
		return err
	case e.Minutes < 0 || e.Minutes > maxMinutes:
		return fmt.Errorf("the extra time must be from 0 to %d minutes", maxMinutes)
	case e.Minutes > 0 && a.Minutes == 0:
		return errors.New("extra minutes need an exam with a time limit")
	case isNew && until <= h.now():
		return errors.New("the extension must end in the future")
	case isNew && a.Open && a.DueAt == 0 && a.Minutes > 0:
		return errors.New("this exam has a time limit and no due date; enter extra minutes instead of a time")
	case isNew && a.Open && a.DueAt == 0:
		return errors.New("this assignment is open, and has no due date to extend")
	case isNew && a.Open && until <= a.DueAt:
		return errors.New("the extension must end after the assignment's due date")
	}
	grant := func(r *record) {
		r.ExtendedTo = until
		r.AfterClose = until != 0 && !a.Open
		r.ExtraMinutes = e.Minutes
	}
	before := h.recordOf(s, a.ID)
	after := before
	grant(&after)
	if isNew || e.Minutes > before.ExtraMinutes {
		if err := a.checkExtension(before, after, h.now()); err != nil {
			return err
		}
	}
	return h.changeRecord(s, a.ID, grant)
}

// checkExtension rejects more time that the student could not use.
func (a *assignment) checkExtension(before, after record, now int64) error {
	limit := after.StartedAt + 60*(a.Minutes+after.ExtraMinutes)
	limited := a.Minutes > 0 && after.Started
	switch {
	case limited && limit <= now:
		return fmt.Errorf("the time limit counts from the student's start, so the extra minutes must exceed %d",
			(now-after.StartedAt)/60-a.Minutes)
	case a.phase(after, now) == closed:
		return errors.New("the exam would stay closed for this student; also enter a time to extend it until")
	case limited && a.phase(before, now) != closed && a.deadline(before) == limit:
		return fmt.Errorf("the student's time limit still ends at %s; enter extra minutes", a.formatTime(limit))
	}
	return nil
}

// overrideEdit is a new override. With Replaces, it applies only if that is still the stored one.
type overrideEdit struct {
	override
	Replaces *override `json:"replaces"`
}

// setOverride allows more points than the maximum, for extra credit.
func (h *hub) setOverride(s *student, a *assignment, edit overrideEdit) error {
	o := edit.override
	o.Comment = strings.TrimSpace(o.Comment)
	switch {
	case min(o.Points, o.Maximum) < 0 || max(o.Points, o.Maximum) > maxPoints:
		return fmt.Errorf("the score and its maximum must be from 0 to %d", int(maxPoints))
	case o.Points > 0 && o.Maximum == 0:
		return errors.New("the score needs a maximum")
	case utf8.RuneCountInString(o.Comment) > maxCommentLength:
		return fmt.Errorf("the comment is longer than %d characters", maxCommentLength)
	case o.Maximum == 0 && o.Comment == "" && !o.Excused:
		o = override{}
	}
	var conflict error
	err := h.changeRecordAs(edit.GradedBy, s, a.ID, func(r *record) {
		if edit.Replaces != nil && *edit.Replaces != r.override {
			conflict = fmt.Errorf("%s has changed this score or comment meanwhile; open it again to see that",
				cmp.Or(r.GradedBy, "someone"))
			return
		}
		r.override = o
	})
	return cmp.Or(err, conflict)
}
