package hub

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/coursework"
	"kuberow/walkthrough/classroom/hub/internal/workspaces"
	"kuberow/walkthrough/classroom/hub/workspace"
)

// stuckAfter is how long a student may go without progress before the teacher's page points them out.
const stuckAfter = 5 * time.Minute

// state is how a student is doing. The teacher's page sorts by it.
type state int

const (
	asking state = iota
	stuck
	working
	away
	done
)

func (s state) MarshalText() ([]byte, error) {
	return []byte([]string{"help", "stuck", "working", "away", "done"}[s]), nil
}

// row is a student on the teacher's page. Durations are in seconds.
type row struct {
	workspace.Progress
	ID         int64  `json:"id"`
	Name       string `json:"name"`
	Assignment int64  `json:"assignment"`
	Practices  int64  `json:"practices"` // the lesson, if Assignment is its practice
	State      state  `json:"state"`
	Since      int64  `json:"since"` // the request for help, or else the last progress
	Idle       int64  `json:"idle"`
	Question   string `json:"question"`
	Replies    int64  `json:"replies"`
	Unread     int64  `json:"unread"` // of the replies
	Seen       bool   `json:"seen"`   // otherwise Idle means nothing
	Running    bool   `json:"running"`
	Warning    string `json:"warning"`
}

// newRow leaves out who the student is.
func newRow(w workspaces.State, p presence, now int64) row {
	r := row{
		Progress: w.Status.Progress, Assignment: w.Assignment, State: working, Since: now - w.AdvancedAt,
		Idle: now - w.ActiveAt, Question: p.question, Running: w.Run != nil, Warning: w.Warning, Seen: w.ActiveAt != 0,
	}
	if r.Steps == 0 && r.Checks == 0 { // a lab reports nothing until the student runs its check
		r.Since = r.Idle
	}
	switch {
	case p.helpAt > 0:
		r.State = asking
		r.Since = now - p.helpAt
	case r.Solved:
		r.State = done
	case p.tabs == 0:
		r.State = away
	case w.Assignment != coursework.PlaygroundID && r.Since >= int64(stuckAfter.Seconds()):
		r.State = stuck
	}
	return r
}

// sortRows puts first who has waited longest. The others are sorted by name, so that they do not jump around.
func sortRows(rows []row) {
	slices.SortFunc(rows, func(a, b row) int {
		if a.State == b.State && a.State <= stuck && a.Since != b.Since {
			return cmp.Compare(b.Since, a.Since)
		}
		return cmp.Or(cmp.Compare(a.State, b.State), cmp.Compare(a.Name, b.Name))
	})
}

// overview is what the teacher's page shows.
type overview struct {
	URL         string                   `json:"url"`
	Code        string                   `json:"code"`
	Enrolling   bool                     `json:"enrolling"`
	Now         int64                    `json:"now"`
	Counts      classdb.Counting         `json:"counts"`
	You         *classdb.Staff           `json:"you"`
	Assistants  []classdb.Staff          `json:"assistants"`
	Assignments []*coursework.Assignment `json:"assignments"`
	Roster      []classdb.Member         `json:"roster"`
	Students    []row                    `json:"students"`
	Scores      []classdb.Grade          `json:"scores"`      // with a submission or a teacher's score
	Unsubmitted []classdb.Grade          `json:"unsubmitted"` // the others that were started, extended or excused
	Corrections []classdb.Correction     `json:"corrections"`
	Outage      string                   `json:"outage"`
	Strangers   []string                 `json:"strangers"`

	Groups []coursework.Group `json:"groups"`

	// By assignment.
	Worth   map[int64]float64          `json:"worth"`   // 0 if it is unknown
	Unknown map[int64]string           `json:"unknown"` // why, unless it is still being found
	Planned map[int64]*coursework.Slot `json:"planned"` // the schedule's dates
}

func (h *hub) serveOverview(_ http.ResponseWriter, r *http.Request) (any, error) {
	o := overview{
		URL: h.URL.String(), Now: h.now(), Counts: h.course.Counts, You: h.gate.StaffOf(r),
		Code: h.gate.Code(), Assistants: h.gate.Staff()[1:], Outage: h.engines.Outage(), Planned: h.course.Slots(),
		Students: []row{}, Scores: []classdb.Grade{}, Unsubmitted: []classdb.Grade{},
	}
	h.locked(func() { o.Enrolling = h.enrolling })
	for _, s := range h.everyone() {
		one := newRow(s.workspace.State(), s.currentPresence(), time.Now().Unix())
		one.ID = s.ID
		one.Name = s.Name()
		one.Practices = h.course.Get(one.Assignment).Practices
		o.Students = append(o.Students, one)
	}
	if err := h.countReplies(o.Students); err != nil {
		return nil, err
	}
	sortRows(o.Students)
	o.Assignments = append([]*coursework.Assignment{h.course.Get(coursework.PlaygroundID)}, h.course.Graded()...)
	grades, err := h.grades(o.Assignments[1:], h.everyone()...)
	if err != nil {
		return nil, err
	}
	o.Groups = h.course.Groups(o.Assignments[1:])
	h.addMaxima(&o)
	for _, g := range grades {
		if g.HasEntry() {
			o.Scores = append(o.Scores, g)
		} else if g.Started || g.Extended || g.Excused {
			o.Unsubmitted = append(o.Unsubmitted, g)
		}
	}
	if o.Corrections, err = h.db.Assignments.LastCorrections(); err != nil {
		return nil, err
	}
	o.Roster, err = h.db.People.Members()
	o.Strangers = h.gate.Strangers.Unknown(o.Roster, h.gate.Proxy.User(r))
	return o, err
}

func (h *hub) addMaxima(o *overview) {
	o.Worth = map[int64]float64{}
	o.Unknown = map[int64]string{}
	for _, a := range o.Assignments[1:] {
		m := h.maxima.Of(a)
		o.Worth[a.ID] = m.Points
		if m.Failure.Reason != "" {
			o.Unknown[a.ID] = m.Failure.Reason
		}
	}
}
