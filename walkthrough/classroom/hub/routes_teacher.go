package hub

import (
	"cmp"
	"encoding/json"
	"io"
	"net/http"
	"strconv"

	"kuberow/walkthrough/classroom/exercise"
	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/coursework"
	"kuberow/walkthrough/classroom/hub/internal/problem"
)

func (h *hub) addTeacherRoutes(mux *http.ServeMux) {
	teacher := staffRoutes{hub: h, mux: mux}
	h.addAssignmentRoutes(teacher)
	h.addRosterRoutes(teacher)
	anyStaff := staffRoutes{hub: h, mux: mux, assistants: true}
	h.addHelpRoutes(anyStaff)
	h.addGradeRoutes(anyStaff)
}

func (h *hub) addAssignmentRoutes(routes staffRoutes) {
	routes.add("POST", "assignments", h.addAssignment)
	routes.add("GET", "schedule", h.serveSchedule)
	routes.add("POST", "schedule", h.receiveSchedule)
	post := func(name string, serve handlerFor[*coursework.Assignment]) { routes.forAssignment("POST", name, serve) }
	post("open", func(_ http.ResponseWriter, r *http.Request, a *coursework.Assignment) (any, error) {
		open, err := decode[bool](r)
		if err != nil {
			return nil, err
		}
		return nil, h.course.SetOpen(a.ID, open)
	})
	post("delete", func(_ http.ResponseWriter, _ *http.Request, a *coursework.Assignment) (any, error) {
		return nil, h.course.Delete(a.ID)
	})
	post("settings", func(_ http.ResponseWriter, r *http.Request, a *coursework.Assignment) (any, error) {
		form, err := decode[classdb.SettingsForm](r)
		if err != nil {
			return nil, err
		}
		return nil, h.course.Configure(a.ID, form)
	})
}

func (h *hub) addHelpRoutes(routes staffRoutes) {
	routes.add("GET", "class", h.serveOverview)
	routes.add("GET", "catalog", catalog)
	routes.add("GET", "histories/{id}/", h.histories.serve)
	routes.add("POST", "histories/{id}/sql", h.histories.serve)
	routes.forStudent("GET", "socket", h.serveTeacherSocket)
	routes.forStudent("GET", "history", h.openHistory)
	routes.forStudent("POST", "helped", func(_ http.ResponseWriter, _ *http.Request, s *student) (any, error) {
		return nil, h.setHelp(s, false, "")
	})
	routes.forStudent("POST", "replies", h.receiveReply)
	routes.forStudent("GET", "replies", h.serveReplies)
}

func (h *hub) addGradeRoutes(routes staffRoutes) {
	routes.add("GET", "grades.csv", h.exportAll)
	routes.add("POST", "gradebook", h.serveCourseGradebook)
	routes.forStudent("GET", "extension", serveExtensions)
	routes.forStudent("POST", "extension", extendAll)
	routes.forGrade("POST", "attempt", grantAttempt)
	routes.forAssignment("GET", "grades.csv", h.exportAssignment)
	routes.forAssignment("GET", "submissions.zip", h.serveSubmissions)
	routes.forAssignment("GET", "files.zip", h.serveAllFiles)
	routes.forAssignment("GET", "students/{student}/files.zip", h.serveStudentFiles)
	routes.forAssignment("POST", "gradebook", h.serveGradebook)
	routes.forGrade("GET", "grade", func(_ *http.Request, s *student, a *coursework.Assignment) (any, error) {
		return h.feedback(s, a)
	})
	routes.forGrade("POST", "retry", func(_ *http.Request, s *student, a *coursework.Assignment) (any, error) {
		// This repeats a failed collection, and the grading of submissions that got no score, such as after a timeout.
		defer h.grader.Wake()
		s.workspace.RetryCollecting(a.ID)
		return nil, h.db.Submissions.Retry(s.Pair(a.ID))
	})
	routes.forGrade("POST", "extension", func(r *http.Request, s *student, a *coursework.Assignment) (any, error) {
		e, err := decode[classdb.Extension](r)
		if err != nil {
			return nil, err
		}
		return nil, s.Extend(a, e)
	})
	routes.forGrade("POST", "override", func(r *http.Request, s *student, a *coursework.Assignment) (any, error) {
		o, err := decode[coursework.GradeForm](r)
		if err != nil {
			return nil, err
		}
		who := h.gate.StaffOf(r)
		if who == nil { // the key was replaced during the request
			return nil, errNotStaff
		}
		o.GradedBy = who.Name
		return nil, s.SetOverride(a, o)
	})
}

func (h *hub) serveSubmissions(w http.ResponseWriter, _ *http.Request, a *coursework.Assignment) (any, error) {
	w.Header().Set("Content-Type", "application/zip")
	return nil, h.writeSubmissions(a, w)
}

// number returns 0, which is no ID, for anything else.
func number(text string) int64 {
	n, _ := strconv.ParseInt(text, 10, 64)
	return n
}

// catalog lists the built-in exercises, each as a name that addAssignment accepts and a title.
func catalog(_ http.ResponseWriter, r *http.Request) (any, error) {
	all, err := exercise.Catalog(r.Context())
	var entries [][2]string
	for _, e := range all {
		entries = append(entries, [2]string{e.Name().ID, e.Title()})
	}
	return entries, err
}

// preview is an assignment that the teacher has yet to confirm.
type preview struct {
	*coursework.Assignment
	Replaces *coursework.Assignment `json:"replaces"` // has its name; may be nil
	Twin     *coursework.Assignment `json:"twin"`     // has its title; may be nil
}

// assigned is the response once the teacher has confirmed.
type assigned struct {
	ID      int64  `json:"id"`
	Warning string `json:"warning,omitempty"`
}

func (h *hub) addAssignment(_ http.ResponseWriter, r *http.Request) (any, error) {
	a, err := requestedAssignment(r)
	if err != nil {
		return nil, err
	}
	if r.URL.Query().Has("preview") {
		a.Settings = h.course.DefaultSettings(a)
		return preview{a, h.course.ReplacedBy(a), h.course.TwinOf(a)}, nil
	}
	// The settings come with the assignment, so that it is not open in between. The page always sends them, and so
	// does not reopen what it corrects.
	given := r.URL.Query().Get("settings")
	var form classdb.SettingsForm
	if err := json.Unmarshal([]byte(cmp.Or(given, "{}")), &form); err != nil {
		return nil, err
	}
	defer h.grader.Wake() // for the submissions of a corrected assignment
	warning, err := h.course.Assign(h.ctx, a, form, given == "")
	return assigned{a.ID, warning}, err
}

// requestedAssignment returns the archive in the body, or else built-in work. It reads no file of this machine.
func requestedAssignment(r *http.Request) (*coursework.Assignment, error) {
	source, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	text := r.URL.Query().Get("name")
	if len(source) > 0 {
		return coursework.FromArchive(r.Context(), text, source)
	}
	name, err := exercise.Parse(text)
	if err != nil {
		return nil, problem.New(http.StatusNotFound, err.Error())
	}
	return coursework.BuiltIn(r.Context(), name)
}
