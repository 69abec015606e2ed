package coursework

import (
	"fmt"
	"slices"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
)

// An edited schedule is merged like a branch: the last schedule is the base, and a setting that differs from the base
// was changed by the staff, and stays. Records and submissions are never written.

// Effect is what loading a schedule does to an assignment, in the words of the preview.
type Effect string

// The effects. The preview omits Unaffected, and noteInterrupted can extend the others.
const (
	Unaffected   Effect = ""
	Added        Effect = "new"
	AddedLate    Effect = "new, and already past due"
	Restored     Effect = "restored"
	Required     Effect = "required again"
	Rescheduled  Effect = "rescheduled"
	Regrouped    Effect = "moves to this week"
	ClosesNow    Effect = "rescheduled, and closes now"
	Reopens      Effect = "rescheduled, and no longer past due"
	KeptSettings Effect = "keeps the settings that you entered"
	KeptDeleted  Effect = "stays deleted"
	KeptClosed   Effect = "stays closed"
	KeptUnlisted Effect = "no longer required; it stays for its work, scores, extensions or your own dates"
	Withdrawn    Effect = "deleted; nobody has started it"
)

// Change is a line of the preview.
type Change struct {
	Week   string      `json:"week"`
	Effect Effect      `json:"effect"`
	Before *Assignment `json:"before"` // nil if it is new
	After  *Assignment `json:"after"`

	slot *Slot // nil if the schedule no longer lists it
}

// plan needs c.editing. To store the result, c.recording must be held too, so that nobody starts withdrawn work.
func (c *Course) plan(t *Timetable) ([]Change, error) {
	bases := map[int64]*Slot{}
	labels := map[int64]string{}
	for _, w := range c.scheduledWeeks() {
		for _, s := range w.Slots {
			bases[s.Assignment] = s
			labels[s.Assignment] = w.Label
		}
	}
	changes := []Change{}
	for _, w := range t.weeks {
		for _, s := range w.Slots {
			change := c.beginChange(s)
			change.Week = w.Label + ": " + w.Title
			if err := change.merge(bases[change.After.ID], t.TimeZone); err != nil {
				return nil, t.mistake(s.line, err)
			}
			change.Effect = change.effect(c.now())
			if change.Effect == Unaffected && labels[change.After.ID] != w.Label {
				change.Effect = Regrouped
			}
			change.noteInterrupted(c.Students(), c.now())
			delete(bases, change.After.ID)
			changes = append(changes, change)
		}
	}
	unlisted, err := c.planUnlisted(bases)
	return append(changes, unlisted...), err
}

// beginChange keeps the stored files of an existing assignment. See scheduledSources for corrections.
func (c *Course) beginChange(s *Slot) Change {
	if old := c.ReplacedBy(s.request.assignment); old != nil {
		return Change{Before: old, After: new(*old), slot: s}
	}
	a := *s.request.assignment
	a.Settings = c.DefaultSettings(&a)
	return Change{After: &a, slot: s}
}

func (s *Slot) hasDatesOf(a *Assignment) bool { return s.OpensAt == a.OpensAt && s.DueAt == a.DueAt }

// merge applies the slot to After. base is nil if the last schedule did not list the assignment.
func (c *Change) merge(base *Slot, zone string) error {
	a := c.After
	if base == nil {
		a.Deleted = false
		a.Optional = false
	}
	if base == nil || base.hasDatesOf(a) { // both or neither, or it could be due before it opens
		a.OpensAt = c.slot.OpensAt
		a.DueAt = c.slot.DueAt
		a.TimeZone = zone
	}
	// A schedule never turns an exam into a lab, which would hand out its files.
	var form classdb.SettingsForm
	if c.slot.Minutes > 0 && (base == nil || base.Minutes == a.Minutes) {
		form = classdb.SettingsForm{Exam: new(true), Minutes: &c.slot.Minutes}
	}
	err := a.Apply(form)
	a.setTitle(a.Exercise)
	return err
}

func (c *Change) effect(now int64) Effect {
	isClosed := c.After.Phase(classdb.Record{}, now) == classdb.Closed
	if c.Before == nil {
		if c.After.DueAt != 0 && c.After.DueAt <= now {
			return AddedLate
		}
		return Added
	}
	wasClosed := c.Before.Phase(classdb.Record{}, now) == classdb.Closed
	switch {
	case c.After.Deleted:
		return KeptDeleted
	case c.Before.Deleted:
		return Restored
	case c.Before.Optional:
		return Required
	case isClosed && !wasClosed:
		return ClosesNow
	case wasClosed && !isClosed:
		return Reopens
	case !c.After.Open:
		return KeptClosed
	case c.Before.Settings != c.After.Settings:
		return Rescheduled
	case !c.slot.hasDatesOf(c.After) || c.slot.Minutes != c.After.Minutes:
		return KeptSettings
	}
	return Unaffected
}

// noteInterrupted counts the students who have started the assignment, and would lose access until it opens again.
func (c *Change) noteInterrupted(students []*Student, now int64) {
	if c.Before == nil || c.After.OpensAt <= now {
		return
	}
	working := 0
	for _, s := range students {
		r := s.Record(c.Before.ID)
		if r.Started && c.Before.Phase(r, now) == classdb.Opened {
			working++
		}
	}
	if working == 0 {
		return
	}
	who := fmt.Sprint(working, " students are")
	if working == 1 {
		who = "1 student is"
	}
	c.Effect += Effect("; " + who + " working on it, and must wait until it opens again")
}

// planUnlisted handles the assignments that only the last schedule lists.
func (c *Course) planUnlisted(bases map[int64]*Slot) (changes []Change, err error) {
	used, err := c.db.Assignments.Used()
	if err != nil {
		return nil, err
	}
	for _, a := range c.Graded() {
		if bases[a.ID] == nil {
			continue
		}
		change := Change{Week: "No longer in the schedule", Effect: KeptUnlisted, Before: a, After: new(*a)}
		if !slices.Contains(used, a.ID) && bases[a.ID].hasDatesOf(a) {
			change.Effect = Withdrawn
			change.After.Deleted = true
		}
		change.After.Optional = !change.After.Deleted
		changes = append(changes, change)
	}
	return changes, nil
}
