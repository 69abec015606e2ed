package classdb

// A general extension covers all of a student's assignments except exams. A student has at most one, so the next
// one corrects it. Each record remembers the extension that it has without it.

// general is a row of the table general_extension. The zero value stands for a missing row.
type general struct {
	IsGeneral     bool  `json:"-" db:"is_general"`
	OwnUntil      int64 `json:"-" db:"own_until"`
	OwnAfterClose bool  `json:"-" db:"own_after_close"`
}

// withoutGeneral returns the record with the extension that was granted for its assignment alone, if there is one.
func (r Record) withoutGeneral() Record {
	if r.IsGeneral {
		r.ExtendedTo = r.OwnUntil
		r.AfterClose = r.AfterClose && r.OwnAfterClose // closing the assignment has ended both
		r.general = general{}
	}
	return r
}

// GeneralExtension replaces the one that a student has.
type GeneralExtension struct {
	Until       int64 // 0 withdraws it
	ReplacesOwn bool  // it also ends the running extensions of single assignments
}

// Apply returns the student's record for one assignment. That is extended only if it would close sooner.
func (e GeneralExtension) Apply(a *Assignment, r Record, now int64) Record {
	if a.Exam {
		return r
	}
	r = r.withoutGeneral()
	if e.ReplacesOwn && r.ExtendedTo > now {
		r.ExtendedTo = 0
		r.AfterClose = false
	}
	after := a.extendedTo(r, e.Until)
	if after != r {
		after.general = general{IsGeneral: true, OwnUntil: r.ExtendedTo, OwnAfterClose: r.AfterClose}
	}
	return after
}

// Extensions summarizes those of one student, except for exams.
type Extensions struct {
	General  int   `json:"general"`  // the number of assignments that the general extension covers
	Until    int64 `json:"until"`    // when that ends
	Own      int   `json:"own"`      // the number that have a running extension of their own
	OwnUntil int64 `json:"ownUntil"` // when the last of those ends
}

// Add counts the student's record for one assignment.
func (e *Extensions) Add(a *Assignment, r Record, now int64) {
	if r.IsGeneral {
		e.General++
		e.Until = max(e.Until, r.ExtendedTo)
	}
	if own := r.withoutGeneral().ExtendedTo; own > now && !a.Exam {
		e.Own++
		e.OwnUntil = max(e.OwnUntil, own)
	}
}
