package hub

import (
	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/lab"
)

// grades returns one grade for each assignment and student, ordered by assignment.
func (h *hub) grades(assignments []*assignment, students ...*student) ([]classdb.Grade, error) {
	now := h.now()
	grades := make([]classdb.Grade, 0, len(assignments)*len(students))
	// The records come first: if one says that the work was collected, Complete finds it.
	h.locked(func() {
		for _, a := range assignments {
			for _, s := range students {
				g := classdb.NewGrade(&a.Assignment, s.ID, s.person(), s.record(a.ID), s.failures[a.ID].reason, now)
				g.Worth = h.maximumOf(a).Points
				grades = append(grades, g)
			}
		}
	})
	return grades, h.db.Grades.Complete(grades)
}

// byAssignment divides the result of hub.grades. Each part has the same students, in the same order.
func byAssignment(grades []classdb.Grade) map[int64][]classdb.Grade {
	parts := map[int64][]classdb.Grade{}
	for i, g := range grades {
		first := i - len(parts[g.Assignment])
		parts[g.Assignment] = grades[first : i+1]
	}
	return parts
}

// feedback is a grade with its details.
type feedback struct {
	classdb.Grade
	Record      classdb.Record        `json:"record"`
	Submissions []classdb.Submission  `json:"submissions"`
	Counted     int64                 `json:"counted"` // the ID of the one that Results and Notes belong to
	Results     []lab.Result          `json:"results"`
	Notes       []string              `json:"notes"`
	Unready     []string              `json:"unready"` // the notes that the student sees too
	Changes     []classdb.ScoreChange `json:"changes"`
}

func (h *hub) feedback(s *student, a *assignment) (f feedback, err error) {
	grades, err := h.grades([]*assignment{a}, s)
	if err != nil {
		return f, err
	}
	g := grades[0]
	changes, err := h.db.Grades.Changes(g.Pair)
	if err != nil {
		return f, err
	}
	var result lab.Handin
	if g.Counted.ID != 0 {
		result, err = h.result(g.Counted)
	}
	return feedback{g, g.Record, g.Submissions, g.Counted.ID, result.Results, result.Notes, result.Unready, changes}, err
}
