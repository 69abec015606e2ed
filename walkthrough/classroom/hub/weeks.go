package hub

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
	Slots []*slot `json:"slots"`
}

// slot is an assignment with the settings that the schedule gave it. The staff may have changed them since.
type slot struct {
	Assignment int64 `json:"assignment"`
	OpensAt    int64 `json:"opensAt"`
	DueAt      int64 `json:"dueAt"`
	Minutes    int64 `json:"minutes"` // 0 unless it is an exam

	// Only while the schedule is being loaded.
	request assignRequest
	line    int
}

func (h *hub) loadWeeks() error {
	s, err := h.db.Assignments.Schedule()
	if err != nil {
		return err
	}
	return json.Unmarshal([]byte(s.Weeks), &h.weeks)
}

func (h *hub) scheduledWeeks() (weeks []week) {
	h.locked(func() { weeks = h.weeks })
	return weeks
}

// group is a week as the pages and the gradebook show it.
type group struct {
	heading
	Assignments []int64 `json:"assignments"`
}

// groups divides assignments by week. Those that are in no week form a last group.
func (h *hub) groups(assignments []*assignment) []group {
	left := map[int64]bool{}
	for _, a := range assignments {
		left[a.ID] = !a.Deleted
	}
	groups := []group{}
	others := group{heading: heading{Label: "Assignments"}}
	for _, w := range h.scheduledWeeks() {
		others.Label = "Other assignments"
		g := group{w.heading, []int64{}}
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
