package hub

import (
	"slices"

	"kuberow/walkthrough/classroom/internal/lms"
	"kuberow/walkthrough/classroom/lab"
)

// grade is everything about one student and assignment. Both pages and all exports are made from it.
type grade struct {
	pair
	aids
	Phase      phase   `json:"phase"`
	Deadline   int64   `json:"deadline"`
	Minutes    int64   `json:"minutes"` // the student's time limit
	Extended   bool    `json:"extended"`
	Started    bool    `json:"started"`
	Collecting bool    `json:"collecting"`
	Failure    string  `json:"failure"` // of the last try to collect
	Grading    bool    `json:"grading"` // a submission that may change the score
	ReceivedAt int64   `json:"receivedAt"`
	Collected  bool    `json:"collected"` // this and ReceivedAt describe the submission that counts
	Points     float64 `json:"points"`
	Maximum    float64 `json:"maximum"` // 0 if there is no score
	Note       string  `json:"note"`    // the first failing criterion, or why there is no score
	Overridden bool    `json:"overridden"`
	Excused    bool    `json:"excused"` // then there is no score

	StartedAt int64     `json:"startedAt"`
	Recovery  *recovery `json:"recovery"` // nil unless a container was lost

	person      lms.Person
	record      record
	submissions []submissionRow
	counted     submissionRow // the zero value if there is none
}

// grades returns one grade for each assignment and student, ordered by assignment.
func (h *hub) grades(assignments []*assignment, students ...*student) ([]grade, error) {
	now := h.now()
	grades := make([]grade, 0, len(assignments)*len(students))
	// The records come first: if one says that the work was collected, the queries below find it.
	h.locked(func() {
		for _, a := range assignments {
			for _, s := range students {
				grades = append(grades, s.newGrade(a, now))
			}
		}
	})
	where := `true`
	var args []any
	if len(students) == 1 {
		where = `student = ?`
		args = []any{students[0].ID}
	}
	all, err := h.submissions(where, args...)
	if err != nil {
		return nil, err
	}
	submitted := map[pair][]submissionRow{}
	for _, one := range all {
		submitted[one.pair] = append(submitted[one.pair], one)
	}
	recovered, err := h.recoveries(where, args...)
	if err != nil {
		return nil, err
	}
	aided, err := h.countAids(where, args...)
	for i := range grades {
		g := &grades[i]
		g.aids = aided[g.pair]
		g.Recovery = recovered[g.pair]
		g.setScore(assignments[i/len(students)].Counts, submitted[g.pair])
	}
	return grades, err
}

// byAssignment divides the result of hub.grades. Each part has the same students, in the same order.
func byAssignment(grades []grade) map[int64][]grade {
	parts := map[int64][]grade{}
	for i, g := range grades {
		first := i - len(parts[g.Assignment])
		parts[g.Assignment] = grades[first : i+1]
	}
	return parts
}

// newGrade needs the hub's mutex.
func (s *student) newGrade(a *assignment, now int64) grade {
	r := s.records[a.ID]
	g := grade{
		pair: pair{s.ID, a.ID}, Phase: a.phase(r, now), Deadline: a.deadline(r), Started: r.Started,
		Extended: a.isExtended(r), StartedAt: r.StartedAt, Excused: r.Excused, person: s.person(), record: r,
	}
	if a.Minutes > 0 {
		g.Minutes = a.Minutes + r.ExtraMinutes
	}
	if r.Uncollected && g.Phase == closed {
		g.Failure = s.failures[a.ID].reason
		g.Collecting = g.Failure == ""
	}
	return g
}

func (g *grade) setScore(counts counting, all []submissionRow) {
	g.submissions = all
	g.Grading = slices.ContainsFunc(all, func(one submissionRow) bool { return !one.Graded })
	if len(all) > 0 {
		g.counted = counts.choose(all)
	}
	g.ReceivedAt = g.counted.ReceivedAt
	g.Collected = g.counted.Collected
	if g.Excused {
		return
	}
	g.Points = g.counted.Points
	g.Maximum = g.counted.Maximum
	g.Note = g.counted.Note
	if g.record.Maximum > 0 {
		g.Overridden = true
		g.Points = g.record.Points
		g.Maximum = g.record.Maximum
	}
}

// hasEntry reports whether there is a submission or a teacher's score.
func (g *grade) hasEntry() bool { return g.counted.ID != 0 || g.Overridden }

// withheld returns the grade without anything that depends on a score, such as which submission counts.
func (g *grade) withheld() grade {
	w := grade{
		pair: g.pair, aids: g.aids, Phase: g.Phase, Deadline: g.Deadline, Extended: g.Extended, Started: g.Started,
		Minutes: g.Minutes, Collecting: g.Collecting, Failure: g.Failure, StartedAt: g.StartedAt, Recovery: g.Recovery,
		Excused: g.Excused,
	}
	if n := len(g.submissions); n > 0 {
		w.ReceivedAt = g.submissions[n-1].ReceivedAt
		w.Collected = g.submissions[n-1].Collected
	}
	return w
}

// feedback is a grade with its details.
type feedback struct {
	grade
	Record      record          `json:"record"`
	Submissions []submissionRow `json:"submissions"`
	Counted     int64           `json:"counted"` // the ID of the one that Results and Notes belong to
	Results     []lab.Result    `json:"results"`
	Notes       []string        `json:"notes"`
	Changes     []scoreChange   `json:"changes"`
}

func (h *hub) feedback(s *student, a *assignment) (f feedback, err error) {
	grades, err := h.grades([]*assignment{a}, s)
	if err != nil {
		return f, err
	}
	g := grades[0]
	changes, err := h.scoreChanges(g.pair)
	if err != nil {
		return f, err
	}
	var result lab.Handin
	if g.counted.ID != 0 {
		result, err = h.result(g.counted)
	}
	return feedback{g, g.record, g.submissions, g.counted.ID, result.Results, result.Notes, changes}, err
}
