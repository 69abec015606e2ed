package coursework

import (
	"encoding/json"

	"kuberow/walkthrough/classroom/syllabus"
)

// heading is what the pages show of a week besides its assignments.
type heading struct {
	Label   string             `json:"label"`
	Title   string             `json:"title"`
	OpensAt int64              `json:"opensAt"` // 0 for the assignments that are in no week
	Reading []syllabus.Reading `json:"reading"`
	Breaks  []freeTime         `json:"breaks,omitempty"` // just before the week
}

// freeTime is a break of the schedule.
type freeTime struct {
	Title    string `json:"title"`
	StartsAt int64  `json:"startsAt"`
	EndsAt   int64  `json:"endsAt"`
}

// week is an element of class_schedule.weeks.
type week struct {
	heading
	Slots []*Slot `json:"slots"`
}

// Slot is an assignment with the settings that the schedule gave it. The staff may have changed them since.
type Slot struct {
	Assignment int64 `json:"assignment"`
	OpensAt    int64 `json:"opensAt"`
	DueAt      int64 `json:"dueAt"`
	Minutes    int64 `json:"minutes"` // 0 unless it is an exam

	// Only while the schedule is being loaded.
	request assignRequest
	line    int
}

func (c *Course) loadWeeks() error {
	s, err := c.db.Assignments.Schedule()
	if err != nil {
		return err
	}
	return json.Unmarshal([]byte(s.Weeks), &c.weeks)
}

func (c *Course) scheduledWeeks() []week {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.weeks
}

// Slots returns the schedule's dates, by assignment.
func (c *Course) Slots() map[int64]*Slot {
	slots := map[int64]*Slot{}
	for _, w := range c.scheduledWeeks() {
		for _, s := range w.Slots {
			slots[s.Assignment] = s
		}
	}
	return slots
}

// Group is a week as the pages and the gradebook show it.
type Group struct {
	heading
	Assignments []int64 `json:"assignments"`
}

// Groups divides assignments by week. Those that are in no week form a last group.
func (c *Course) Groups(assignments []*Assignment) []Group {
	left := map[int64]bool{}
	for _, a := range assignments {
		left[a.ID] = !a.Deleted
	}
	groups := []Group{}
	others := Group{heading: heading{Label: "Assignments"}}
	for _, w := range c.scheduledWeeks() {
		others.Label = "Other assignments"
		g := Group{w.heading, []int64{}}
		for _, s := range w.Slots {
			if left[s.Assignment] {
				g.Assignments = append(g.Assignments, s.Assignment)
				delete(left, s.Assignment)
			}
		}
		groups = append(groups, g)
	}
	for _, a := range assignments {
		if left[a.ID] {
			others.Assignments = append(others.Assignments, a.ID)
		}
	}
	if others.Assignments != nil {
		groups = append(groups, others)
	}
	return groups
}
