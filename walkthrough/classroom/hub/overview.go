package hub

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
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

// row needs the hub's mutex.
func (s *student) row(now int64) row {
	r := row{
		Progress: s.status.Progress, ID: s.ID, Name: s.Name, Assignment: s.Assignment, State: working,
		Since: now - s.advancedAt, Idle: now - s.ActiveAt, Question: s.Question, Running: s.run != nil, Warning: s.warning,
		Seen: s.ActiveAt != 0,
	}
	if r.Steps == 0 && r.Checks == 0 { // a lab reports nothing until the student runs its check
		r.Since = r.Idle
	}
	switch {
	case s.HelpAt > 0:
		r.State = asking
		r.Since = now - s.HelpAt
	case r.Solved:
		r.State = done
	case s.tabs == 0:
		r.State = away
	case s.Assignment != playgroundID && r.Since >= int64(stuckAfter.Seconds()):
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
	URL         string               `json:"url"`
	Code        string               `json:"code"`
	Enrolling   bool                 `json:"enrolling"`
	Now         int64                `json:"now"`
	Counts      classdb.Counting     `json:"counts"`
	You         *classdb.Staff       `json:"you"`
	Assistants  []classdb.Staff      `json:"assistants"`
	Assignments []*assignment        `json:"assignments"`
	Roster      []classdb.Member     `json:"roster"`
	Students    []row                `json:"students"`
	Scores      []classdb.Grade      `json:"scores"`      // with a submission or a teacher's score
	Unsubmitted []classdb.Grade      `json:"unsubmitted"` // the others that were started, extended or excused
	Corrections []classdb.Correction `json:"corrections"`
	Outage      string               `json:"outage"`
	Strangers   []string             `json:"strangers"`

	Groups []group `json:"groups"`

	// By assignment.
	Worth   map[int64]float64 `json:"worth"`   // 0 if it is unknown
	Unknown map[int64]string  `json:"unknown"` // why, unless it is still being found
	Planned map[int64]*slot   `json:"planned"` // the schedule's dates
}

func (h *hub) serveOverview(_ http.ResponseWriter, r *http.Request) (any, error) {
	o := overview{
		URL: h.URL.String(), Now: h.now(), Counts: h.counts, You: h.gate.StaffOf(r),
		Code: h.gate.Code(), Assistants: h.gate.Staff()[1:],
		Students: []row{}, Scores: []classdb.Grade{}, Unsubmitted: []classdb.Grade{},
	}
	h.locked(func() {
		o.Enrolling = h.enrolling
		o.Outage = h.outage
		for _, s := range h.students {
			o.Students = append(o.Students, s.row(time.Now().Unix()))
		}
	})
	for i, r := range o.Students {
		o.Students[i].Practices = h.assignment(r.Assignment).Practices
	}
	if err := h.countReplies(o.Students); err != nil {
		return nil, err
	}
	sortRows(o.Students)
	o.Assignments = append([]*assignment{h.assignment(playgroundID)}, h.graded()...)
	grades, err := h.grades(o.Assignments[1:], h.everyone()...)
	if err != nil {
		return nil, err
	}
	o.Groups = h.groups(o.Assignments[1:])
	h.describeAssignments(&o)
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

func (h *hub) describeAssignments(o *overview) {
	o.Worth = map[int64]float64{}
	o.Unknown = map[int64]string{}
	o.Planned = map[int64]*slot{}
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, a := range o.Assignments[1:] {
		m := h.maximumOf(a)
		o.Worth[a.ID] = m.Points
		if m.failure.reason != "" {
			o.Unknown[a.ID] = m.failure.reason
		}
	}
	for _, w := range h.weeks {
		for _, s := range w.Slots {
			o.Planned[s.Assignment] = s
		}
	}
}
