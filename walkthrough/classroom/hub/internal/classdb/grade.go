package classdb

import (
	"cmp"
	"slices"

	"kuberow/walkthrough/classroom/internal/lms"
)

// Grade is everything about one student and assignment. Both pages and all exports are made from it.
type Grade struct {
	Pair
	Aids
	Phase      Phase   `json:"phase"`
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
	Recovery  *Recovery `json:"recovery"` // nil unless the work returned to a save

	Person      lms.Person   `json:"-"`
	Record      Record       `json:"-"`
	Submissions []Submission `json:"-"`
	Counted     Submission   `json:"-"` // the zero value if there is none

	// Worth is the assignment's maximum, which is the same for every student. It is 0 if that is unknown.
	Worth float64 `json:"-"`

	assignment *Assignment
}

// NewGrade returns what follows from a student's record. failure is that of the last try to collect the work.
// The caller sets Worth, and [Grades.Complete] adds the rest.
func NewGrade(a *Assignment, student int64, person lms.Person, r Record, failure string, now int64) Grade {
	g := Grade{
		Pair: Pair{student, a.ID}, Phase: a.Phase(r, now), Deadline: a.Deadline(r), Started: r.Started,
		Extended: a.isExtended(r), StartedAt: r.StartedAt, Excused: r.Excused, Person: person, Record: r, assignment: a,
	}
	if a.Minutes > 0 {
		g.Minutes = a.Minutes + r.ExtraMinutes
	}
	if r.Uncollected && g.Phase == Closed {
		g.Failure = failure
		g.Collecting = failure == ""
	}
	return g
}

// Complete adds the submissions, scores, aids and recoveries to the results of NewGrade.
func (g Grades) Complete(grades []Grade) error {
	if len(grades) == 0 {
		return nil
	}
	where := `true`
	var args []any
	student := grades[0].Student
	if !slices.ContainsFunc(grades, func(one Grade) bool { return one.Student != student }) {
		where = `student = ?`
		args = []any{student}
	}
	all, err := selectSubmissions(g.db, where, args...)
	if err != nil {
		return err
	}
	submitted := map[Pair][]Submission{}
	for _, one := range all {
		submitted[one.Pair] = append(submitted[one.Pair], one)
	}
	recovered, err := recoveries(g.db, where, args...)
	if err != nil {
		return err
	}
	aided, err := countAids(g.db, where, args...)
	for i := range grades {
		one := &grades[i]
		one.Aids = aided[one.Pair]
		one.Recovery = recovered[one.Pair]
		one.setScore(submitted[one.Pair])
	}
	return err
}

func (g *Grade) setScore(all []Submission) {
	g.Submissions = all
	g.Grading = slices.ContainsFunc(all, func(one Submission) bool { return !one.Graded })
	if len(all) > 0 {
		g.Counted = g.assignment.Counts.Choose(all)
	}
	g.ReceivedAt = g.Counted.ReceivedAt
	g.Collected = g.Counted.Collected
	if g.Excused {
		return
	}
	g.Points = g.Counted.score().Points
	g.Maximum = g.Counted.Maximum
	g.Note = g.Counted.Note
	if g.Record.Maximum > 0 {
		g.Overridden = true
		g.Maximum = cmp.Or(g.Worth, g.Record.Maximum)
		g.Points = round(g.entered().outOf(g.Maximum))
	}
}

// entered returns the score as the staff or the grader gave it, which may have any maximum.
func (g *Grade) entered() Score {
	if g.Overridden {
		return Score{g.Record.Points, g.Record.Maximum}
	}
	return Score{g.Points, g.Maximum}
}

// HasEntry reports whether there is a submission or a teacher's score.
func (g *Grade) HasEntry() bool { return g.Counted.ID != 0 || g.Overridden }

// Withheld returns the grade without anything that depends on a score, such as which submission counts.
func (g *Grade) Withheld() Grade {
	w := Grade{
		Pair: g.Pair, Aids: g.Aids, Phase: g.Phase, Deadline: g.Deadline, Extended: g.Extended, Started: g.Started,
		Minutes: g.Minutes, Collecting: g.Collecting, Failure: g.Failure, StartedAt: g.StartedAt, Recovery: g.Recovery,
		Excused: g.Excused,
	}
	if n := len(g.Submissions); n > 0 {
		w.ReceivedAt = g.Submissions[n-1].ReceivedAt
		w.Collected = g.Submissions[n-1].Collected
	}
	return w
}

// Status is the word for the grade in an export.
func (g *Grade) Status() string {
	switch {
	case g.Excused:
		return "excused"
	case g.Failure != "":
		return "not collected: " + g.Failure
	case g.Collected:
		return "collected"
	case g.Counted.ID != 0:
		return "submitted"
	case g.Started:
		return "started"
	}
	return "not started"
}
