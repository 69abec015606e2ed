package hub

import (
	"net/http"

	"kuberow/walkthrough/classroom/hub/internal/coursework"
	"kuberow/walkthrough/classroom/hub/internal/problem"
)

var errNotStaff = problem.New(http.StatusUnauthorized,
	"open the teacher's link, which kuberow class serve prints, or your assistant's link")

// staffRoutes adds routes below /api/teacher/, and checks who requests them.
type staffRoutes struct {
	hub        *hub
	mux        *http.ServeMux
	assistants bool // may use them too
}

// handlerFor is a handler that gets what its path or cookie names.
type handlerFor[T any] func(http.ResponseWriter, *http.Request, T) (any, error)

func (routes staffRoutes) add(method, path string, serve handler) {
	checked := func(w http.ResponseWriter, r *http.Request) (any, error) {
		who := routes.hub.gate.StaffOf(r)
		if user := routes.hub.gate.Proxy.User(r); who == nil && user != "" {
			// A redirect to the provider can drop the fragment, which holds the key.
			return nil, problem.New(errNotStaff.Status, "you are signed in as "+user+"; if you are on the staff, now "+
				errNotStaff.Text+", even if you opened it before signing in")
		}
		if who == nil {
			return nil, errNotStaff
		}
		if !who.IsTeacher() && !routes.assistants {
			return nil, problem.New(http.StatusForbidden, "only the teacher can do this")
		}
		defer routes.hub.gate.Streams.Track(r, who.Key)()
		return serve(w, r)
	}
	routes.mux.Handle(method+" /api/teacher/"+path, http.MaxBytesHandler(handler(checked), maxTeacherBytes))
}

func (routes staffRoutes) forStudent(method, name string, serve handlerFor[*student]) {
	routes.add(method, "students/{id}/"+name, func(w http.ResponseWriter, r *http.Request) (any, error) {
		if s := routes.hub.student(number(r.PathValue("id"))); s != nil {
			return serve(w, r, s)
		}
		return nil, problem.ErrNotFound
	})
}

func (routes staffRoutes) forAssignment(method, name string, serve handlerFor[*coursework.Assignment]) {
	routes.add(method, "assignments/{id}/"+name, func(w http.ResponseWriter, r *http.Request) (any, error) {
		a := routes.hub.course.Get(number(r.PathValue("id")))
		if a != nil && a.ID != coursework.PlaygroundID && !a.Deleted {
			return serve(w, r, a)
		}
		return nil, problem.ErrNotFound
	})
}

// gradeHandler gets the student and the assignment that its path names.
type gradeHandler func(*http.Request, *student, *coursework.Assignment) (any, error)

func (routes staffRoutes) forGrade(method, name string, serve gradeHandler) {
	withStudent := func(_ http.ResponseWriter, r *http.Request, a *coursework.Assignment) (any, error) {
		if s := routes.hub.student(number(r.PathValue("student"))); s != nil {
			return serve(r, s, a)
		}
		return nil, problem.ErrNotFound
	}
	routes.forAssignment(method, "students/{student}/"+name, withStudent)
}
