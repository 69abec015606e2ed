package classdb

import "cmp"

// No timer opens or closes an assignment. Its phase follows from the stored times whenever it is needed, so a hub
// that was down at a deadline behaves like one that was running.

// Phase is where an assignment stands for one student.
type Phase string

// The phases, in their usual order.
const (
	Scheduled Phase = "scheduled" // before its opening time
	Unstarted Phase = "unstarted" // an exam whose start the student has yet to confirm
	Opened    Phase = "open"
	Closed    Phase = "closed"
)

// Deadline returns when the assignment closes for the student with this record, or 0.
func (a *Assignment) Deadline(r Record) int64 {
	r = a.withGeneral(r)
	var due int64
	switch {
	case !a.Open && r.AfterClose:
		due = r.ExtendedTo
	case a.DueAt != 0:
		due = max(a.DueAt+60*r.ExtraMinutes, r.ExtendedTo)
	}
	if a.Minutes == 0 || !r.Started {
		return due
	}
	limit := r.StartedAt + 60*(a.Minutes+r.ExtraMinutes)
	return min(limit, cmp.Or(due, limit))
}

// isExtended is false for an extension that a later due date has overtaken.
func (a *Assignment) isExtended(r Record) bool {
	r = a.withGeneral(r)
	return r.ExtraMinutes != 0 || r.ExtendedTo > a.DueAt || r.AfterClose && r.ExtendedTo != 0
}

// Phase returns where the assignment stands for the student with this record.
func (a *Assignment) Phase(r Record, now int64) Phase {
	r = a.withGeneral(r)
	switch due := a.Deadline(r); {
	case a.Deleted, !a.Open && !r.AfterClose, due != 0 && now >= due:
		return Closed
	case now < a.OpensAt:
		return Scheduled
	case a.Exam && !r.Started:
		return Unstarted
	}
	return Opened
}
