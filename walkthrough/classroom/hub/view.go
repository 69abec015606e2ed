package hub

import (
	"errors"
	"net/http"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/coursework"
	"kuberow/walkthrough/classroom/hub/workspace"
)

// view is what a student's page shows.
type view struct {
	Name        string                   `json:"name"`
	Assignments []*coursework.Assignment `json:"assignments"` // Open applies to this student
	Assignment  int64                    `json:"assignment"`
	Submitted   map[int64]int64          `json:"submitted"`   // when the student last submitted, by assignment
	Unconfirmed bool                     `json:"unconfirmed"` // the hub lacks the newest submission
	Done        map[int64]bool           `json:"done"`        // see isDone
	Status      workspace.Status         `json:"status"`
	Size        workspace.Size           `json:"size"`
	Waiting     bool                     `json:"waiting"` // for help
	Replies     []classdb.Reply          `json:"replies"` // the unread ones
	Watched     bool                     `json:"watched"`
	Warning     string                   `json:"warning"`
	Exam        bool                     `json:"exam"`
	Grades      []classdb.Grade          `json:"grades"`
	MovedFrom   int64                    `json:"movedFrom"`
	Now         int64                    `json:"now"`      // the browser's clock may be wrong
	Recovery    *classdb.Recovery        `json:"recovery"` // of the current assignment
	Retry       bool                     `json:"retry"`    // the engine failed to start the container
	Running     bool                     `json:"running"`  // the student has a container
	Groups      []coursework.Group       `json:"groups"`
}

func (h *hub) viewOf(s *student) (v view, changed <-chan struct{}) {
	changed = s.Changed()
	now := h.now()
	w := s.workspace.State()
	p := s.currentPresence()
	v = view{
		Name: s.Name(), Assignment: w.Assignment, Submitted: map[int64]int64{}, Status: w.Status, Size: p.size,
		Waiting: p.helpAt > 0, Watched: p.watchers > 0, Warning: w.Warning, MovedFrom: w.MovedFrom, Now: now,
		Running: w.Container != "", Done: map[int64]bool{},
	}
	var err error
	if v.Unconfirmed, err = s.workspace.Unconfirmed(w); err != nil {
		v.Warning = "your submissions could not be read: " + err.Error()
	}
	var graded []*coursework.Assignment
	for _, a := range h.course.All() {
		if a.Deleted && a.ID != w.Assignment {
			continue
		}
		if a.Grader != nil {
			graded = append(graded, a)
		}
		own := *a
		own.Open = a.Phase(s.Record(a.ID), now) == classdb.Opened
		if own.Practices != 0 {
			own.Label = "Practice: " + h.course.ContentOf(a).Label
			own.Open = s.Phase(a.ID) == classdb.Opened
		}
		v.Assignments = append(v.Assignments, &own)
	}
	v.Exam = h.course.Get(v.Assignment).Exam
	v.Groups = h.course.Groups(graded)
	grades, err := h.grades(graded, s)
	recovery, unread := h.db.Work.Recovery(s.Pair(v.Assignment)) // the playground has no grade
	v.Recovery = recovery
	if err := errors.Join(err, unread); err != nil {
		v.Warning = "your scores could not be read: " + err.Error()
	}
	if v.Replies, err = h.db.Help.Unread(s.ID); err != nil {
		v.Warning = "the replies to your questions could not be read: " + err.Error()
	}
	for i, g := range grades {
		for _, one := range g.Submissions {
			earlierAttempt := graded[i].Exam && (!g.Record.Started || one.ReceivedAt < g.Record.StartedAt)
			if !one.Collected && !earlierAttempt { // after an extension, collected work must not look finished
				v.Submitted[g.Assignment] = one.ReceivedAt
			}
		}
		if !graded[i].Released {
			g = g.Withheld()
		}
		if isDone(&g, v.Submitted[g.Assignment] != 0) {
			v.Done[g.Assignment] = true
		}
		v.Grades = append(v.Grades, g)
	}
	return v, changed
}

// isDone reports whether a student has nothing left to do, as far as they can see. While the score is hidden, that is
// once they have submitted.
func isDone(shown *classdb.Grade, submitted bool) bool {
	if shown.Maximum > 0 {
		return shown.Points >= shown.Maximum
	}
	return submitted && !shown.Grading && shown.Failure == ""
}

// serveView is for a page without a socket, as after its assignment has closed. It starts no container.
func (h *hub) serveView(_ http.ResponseWriter, _ *http.Request, s *student) (any, error) {
	v, _ := h.viewOf(s)
	return v, nil
}

// serveOwnGrades returns the feedback that the teacher has released.
func (h *hub) serveOwnGrades(_ http.ResponseWriter, _ *http.Request, s *student) (any, error) {
	all := []feedback{}
	for _, a := range h.course.Graded() {
		f, err := h.feedback(s, a)
		if err != nil {
			return nil, err
		}
		if !a.Released {
			f = feedback{Grade: f.Withheld()}
		}
		f.Notes = nil                   // they are for the teacher
		if n := len(f.Changes); n > 0 { // earlier scores may never have been released
			f.Changes = f.Changes[n-1:]
			f.Changes[0].Old = classdb.Score{}
		}
		all = append(all, f)
	}
	return all, nil
}
