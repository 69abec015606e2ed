package hub

import (
	"slices"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
)

// An edited schedule is merged like a branch: the last schedule is the base, and a setting that differs from the base
// was changed by the staff, and stays. Records and submissions are never written.

// effect is what loading a schedule does to an assignment, in the words of the preview.
type effect string

const (
	unaffected   effect = ""
	added        effect = "new"
	addedLate    effect = "new, and already past due"
	restored     effect = "restored"
	required     effect = "required again"
	rescheduled  effect = "rescheduled"
	regrouped    effect = "moves to this week"
	closesNow    effect = "rescheduled, and closes now"
	reopens      effect = "rescheduled, and no longer past due"
	keptSettings effect = "keeps the settings that you entered"
	keptDeleted  effect = "stays deleted"
	keptClosed   effect = "stays closed"
	keptUnlisted effect = "no longer required; it stays for its work, scores, extensions or your own dates"
	withdrawn    effect = "deleted; nobody has started it"
)

// plannedChange is a line of the preview.
type plannedChange struct {
	Week   string      `json:"week"`
	Effect effect      `json:"effect"`
	Before *assignment `json:"before"` // nil if it is new
	After  *assignment `json:"after"`

	slot *slot // nil if the schedule no longer lists it
}

// plan needs h.roster. To store the result, h.recording must be held too, so that nobody starts withdrawn work.
func (h *hub) plan(t *timetable) ([]plannedChange, error) {
	bases := map[int64]*slot{}
	labels := map[int64]string{}
	for _, w := range h.scheduledWeeks() {
		for _, s := range w.Slots {
			bases[s.Assignment] = s
			labels[s.Assignment] = w.Label
		}
	}
	changes := []plannedChange{}
	for _, w := range t.weeks {
		for _, s := range w.Slots {
			c := h.beginChange(s)
			c.Week = w.Label + ": " + w.Title
			if err := c.merge(bases[c.After.ID], t.TimeZone); err != nil {
				return nil, t.mistake(s.line, err)
			}
			c.Effect = c.effect(h.now())
			if c.Effect == unaffected && labels[c.After.ID] != w.Label {
				c.Effect = regrouped
			}
			delete(bases, c.After.ID)
			changes = append(changes, c)
		}
	}
	unlisted, err := h.planUnlisted(bases)
	return append(changes, unlisted...), err
}

// beginChange keeps the stored files of an existing assignment. See scheduledSources for corrections.
func (h *hub) beginChange(s *slot) plannedChange {
	if old := h.replacedBy(s.request.assignment); old != nil {
		return plannedChange{Before: old, After: new(*old), slot: s}
	}
	a := *s.request.assignment
	a.Settings = h.defaultSettings(&a)
	return plannedChange{After: &a, slot: s}
}

func (s *slot) hasDatesOf(a *assignment) bool { return s.OpensAt == a.OpensAt && s.DueAt == a.DueAt }

// merge applies the slot to After. base is nil if the last schedule did not list the assignment.
func (c *plannedChange) merge(base *slot, zone string) error {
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
	a.setTitle(a.exercise)
	return err
}

func (c *plannedChange) effect(now int64) effect {
	isClosed := c.After.Phase(classdb.Record{}, now) == classdb.Closed
	if c.Before == nil {
		if c.After.DueAt != 0 && c.After.DueAt <= now {
			return addedLate
		}
		return added
	}
	wasClosed := c.Before.Phase(classdb.Record{}, now) == classdb.Closed
	switch {
	case c.After.Deleted:
		return keptDeleted
	case c.Before.Deleted:
		return restored
	case c.Before.Optional:
		return required
	case isClosed && !wasClosed:
		return closesNow
	case wasClosed && !isClosed:
		return reopens
	case !c.After.Open:
		return keptClosed
	case c.Before.Settings != c.After.Settings:
		return rescheduled
	case !c.slot.hasDatesOf(c.After) || c.slot.Minutes != c.After.Minutes:
		return keptSettings
	}
	return unaffected
}

// planUnlisted handles the assignments that only the last schedule lists.
func (h *hub) planUnlisted(bases map[int64]*slot) (changes []plannedChange, err error) {
	used, err := h.db.Assignments.Used()
	if err != nil {
		return nil, err
	}
	for _, a := range h.graded() {
		if bases[a.ID] == nil {
			continue
		}
		c := plannedChange{Week: "No longer in the schedule", Effect: keptUnlisted, Before: a, After: new(*a)}
		if !slices.Contains(used, a.ID) && bases[a.ID].hasDatesOf(a) {
			c.Effect = withdrawn
			c.After.Deleted = true
		}
		c.After.Optional = !c.After.Deleted
		changes = append(changes, c)
	}
	return changes, nil
}
