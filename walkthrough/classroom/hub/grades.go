package hub

import (
	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/coursework"
	"kuberow/walkthrough/classroom/hub/internal/grading"
	"kuberow/walkthrough/classroom/lab"
)

// grades returns one grade for each assignment and student, ordered by assignment.
func (h *hub) grades(assignments []*coursework.Assignment, students ...*student) ([]classdb.Grade, error) {
	now := h.now()
	grades := make([]classdb.Grade, 0, len(assignments)*len(students))
	// The records come first: if one says that the work was collected, Complete finds it.
	for _, a := range assignments {
		worth := h.maxima.Of(a).Points
		for _, s := range students {
			g := classdb.NewGrade(&a.Assignment, s.ID, s.Person(), s.Record(a.ID), s.workspace.Failure(a.ID).Reason, now)
			g.Worth = worth
			grades = append(grades, g)
		}
	}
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

func (h *hub) feedback(s *student, a *coursework.Assignment) (f feedback, err error) {
	grades, err := h.grades([]*coursework.Assignment{a}, s)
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
		result, err = grading.ResultOf(h.db, g.Counted)
	}
	return feedback{g, g.Record, g.Submissions, g.Counted.ID, result.Results, result.Notes, result.Unready, changes}, err
}
