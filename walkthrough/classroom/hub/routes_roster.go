package hub

import (
	"fmt"
	"io"
	"net/http"
	"strconv"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/problem"
	"kuberow/walkthrough/classroom/hub/internal/signin"
	"kuberow/walkthrough/classroom/internal/lms"
)

// addRosterRoutes adds those that decide who is in the class, or reveal a key.
func (h *hub) addRosterRoutes(teacher staffRoutes) {
	teacher.add("POST", "enrollment", h.setEnrollment)
	teacher.add("POST", "roster", h.serveImport)
	teacher.add("POST", "roster/columns", serveRosterColumns)
	teacher.add("GET", "links.csv", h.exportLinks)
	teacher.add("GET", "backup", h.serveBackup)
	teacher.add("POST", "key", h.replaceTeacherKey)
	teacher.add("POST", "code", h.replaceCode)

	teacher.add("POST", "students", func(_ http.ResponseWriter, r *http.Request) (any, error) {
		return nil, h.editMember(r, 0)
	})
	teacher.forStudent("POST", "edit", func(_ http.ResponseWriter, r *http.Request, s *student) (any, error) {
		return nil, h.editMember(r, s.ID)
	})
	teacher.forStudent("GET", "link", func(_ http.ResponseWriter, _ *http.Request, s *student) (any, error) {
		return h.linkOf(s), nil
	})
	teacher.forStudent("POST", "key", h.replaceStudentKey)
	teacher.forStudent("POST", "remove", func(_ http.ResponseWriter, _ *http.Request, s *student) (any, error) {
		return nil, h.remove(s)
	})
	teacher.add("POST", "students/{id}/restore", func(_ http.ResponseWriter, r *http.Request) (any, error) {
		return nil, h.restore(number(r.PathValue("id")))
	})
	teacher.add("POST", "students/{id}/delete", func(_ http.ResponseWriter, r *http.Request) (any, error) {
		return nil, h.purge(number(r.PathValue("id")))
	})
	h.addAssistantRoutes(teacher)
}

func (h *hub) addAssistantRoutes(teacher staffRoutes) {
	teacher.add("POST", "assistants", func(_ http.ResponseWriter, r *http.Request) (any, error) {
		p, err := decode[lms.Person](r)
		if err != nil {
			return nil, err
		}
		if p, err = tidy(p); err != nil {
			return nil, err
		}
		key, err := h.gate.AddAssistant(p)
		return h.gate.StaffLink(key), err
	})
	forAssistant := func(method, name string, serve func(*classdb.Staff) (any, error)) {
		teacher.add(method, "assistants/{id}/"+name, func(_ http.ResponseWriter, r *http.Request) (any, error) {
			s := h.gate.FindStaff(func(s classdb.Staff) bool { return s.ID == number(r.PathValue("id")) })
			if s == nil || s.IsTeacher() {
				return nil, problem.ErrNotFound
			}
			return serve(s)
		})
	}
	forAssistant("GET", "link", func(s *classdb.Staff) (any, error) { return h.gate.StaffLink(s.Key), nil })
	forAssistant("POST", "key", func(s *classdb.Staff) (any, error) {
		key, err := h.gate.ReplaceKey(s)
		return h.gate.StaffLink(key), err
	})
	forAssistant("POST", "remove", func(s *classdb.Staff) (any, error) { return nil, h.gate.RemoveAssistant(s) })
}

// requestedRoster reads the file in the body. A parameter such as email=3 chooses the column of a field.
func requestedRoster(r *http.Request) (*lms.Roster, error) {
	file, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	query := r.URL.Query()
	chosen := map[lms.Field]int{}
	for _, field := range lms.Fields() {
		if text := query.Get(string(field)); text != "" {
			if chosen[field], err = strconv.Atoi(text); err != nil {
				return nil, fmt.Errorf("%s must be the number of a column, or 0 for none, got %q", field, text)
			}
		}
	}
	roster, err := lms.OpenRoster(file, query.Get("encoding"), chosen)
	if err != nil {
		return nil, rosterError(err)
	}
	if query.Get("firstRow") == "student" {
		roster.StartWithStudent()
	}
	return roster, nil
}

func rosterError(err error) error { return fmt.Errorf("the roster cannot be imported: %w", err) }

// serveRosterColumns responds even if the rows cannot be imported, because other columns may be the fix.
func serveRosterColumns(_ http.ResponseWriter, r *http.Request) (any, error) {
	roster, err := requestedRoster(r)
	if err != nil {
		return nil, err
	}
	return roster.Columns(), nil
}

func (h *hub) serveImport(_ http.ResponseWriter, r *http.Request) (any, error) {
	roster, err := requestedRoster(r)
	if err != nil {
		return nil, err
	}
	keep := anchor(r.URL.Query().Get("keep"))
	if keep != "" && keep != keepName && keep != keepLogin {
		return nil, fmt.Errorf("keep must be %s or %s, got %q", keepName, keepLogin, keep)
	}
	plan, err := h.importRoster(roster, keep, r.URL.Query().Has("preview"))
	if err != nil {
		return nil, rosterError(err)
	}
	return plan, nil
}

// editMember adds a student if id is 0.
func (h *hub) editMember(r *http.Request, id int64) error {
	p, err := decode[lms.Person](r)
	if err != nil {
		return err
	}
	h.roster.Lock()
	defer h.roster.Unlock()
	return h.putMember(classdb.Member{Person: p, ID: id})
}

func (h *hub) setEnrollment(_ http.ResponseWriter, r *http.Request) (any, error) {
	enrolling, err := decode[bool](r)
	if err != nil {
		return nil, err
	}
	h.roster.Lock()
	defer h.roster.Unlock()
	if err = h.db.Class.SetEnrolling(enrolling); err == nil {
		h.locked(func() { h.enrolling = enrolling })
	}
	return nil, err
}

func (h *hub) replaceStudentKey(_ http.ResponseWriter, _ *http.Request, s *student) (any, error) {
	h.roster.Lock()
	defer h.roster.Unlock()
	key, err := h.db.People.ReplaceKey(s.ID)
	if err != nil {
		return nil, err
	}
	defer h.gate.Streams.Disconnect(s.currentKey())
	s.setKey(key)
	return h.linkOf(s), nil
}

// replaceTeacherKey keeps only the requesting browser signed in.
func (h *hub) replaceTeacherKey(w http.ResponseWriter, r *http.Request) (any, error) {
	key, err := h.gate.ReplaceKey(&h.gate.Staff()[0])
	if err != nil {
		return nil, err
	}
	h.gate.SetKey(w, r, signin.Teacher, key, true)
	return h.gate.StaffLink(key), nil
}

func (h *hub) replaceCode(http.ResponseWriter, *http.Request) (any, error) {
	return h.gate.ReplaceCode()
}
