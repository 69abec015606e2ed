package hub

import (
	"fmt"
	"net/http"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/hub/internal/problem"
	"kuberow/walkthrough/classroom/hub/internal/signin"
)

// login exchanges the key of a link for a cookie. Keys are too long to guess, so attempts need no limit.
func (h *hub) login(w http.ResponseWriter, r *http.Request) (any, error) {
	form, err := decode[struct {
		Role signin.Role
		Key  string
	}](r)
	if err != nil {
		return nil, err
	}
	if form.Role == signin.Teacher {
		if err := h.gate.CheckSwitch(r, form.Key); err != nil {
			return nil, problem.New(http.StatusConflict, err.Error())
		}
	}
	s := h.studentWith(form.Key)
	switch user := h.gate.Proxy.User(r); {
	case form.Role == signin.Student && user != "" && form.Key == "":
		return nil, fmt.Errorf("you are signed in as %s through your school; sign out there, or close the browser", user)
	case form.Role == signin.Student && user != "" && h.studentOf(r) == nil:
		return nil, h.rejectStranger(user)
	case form.Role == signin.Student && user != "" && s != h.studentOf(r):
		return nil, problem.New(http.StatusForbidden, "this link is not that of "+user+", as whom you are signed in")
	case s != nil && form.Role == signin.Student && s == h.studentOf(r): // keep the cookie, which may be remembered
		return nil, nil
	case form.Role == signin.Teacher && (form.Key == "" || h.gate.StaffWith(form.Key) != nil),
		form.Role == signin.Student && (form.Key == "" || s != nil):
		h.gate.SetKey(w, r, form.Role, form.Key, form.Role == signin.Teacher)
		return nil, nil
	}
	return nil, problem.New(http.StatusForbidden, "this link is not valid for this class")
}

func (h *hub) studentWith(key string) *student {
	return h.find(func(s *student) bool { return signin.EqualSecrets(s.currentKey(), key) })
}

// studentOf returns nil for a stranger. The proxy's user outranks a cookie, which someone else may have left behind.
func (h *hub) studentOf(r *http.Request) *student {
	if user := h.gate.Proxy.User(r); user != "" {
		return h.find(func(s *student) bool { return s.Person().SignsInAs(user) })
	}
	return h.studentWith(h.gate.Cookie(r, signin.Student))
}

// rejectStranger remembers a login for the teacher's page, and returns the error for its user.
func (h *hub) rejectStranger(login string) error {
	login = screen.Cut(screen.Plain(login), 200)
	h.gate.Strangers.Add(login)
	return problem.New(http.StatusUnauthorized, fmt.Sprintf("you are signed in as %s, but that login is not on the "+
		"roster; if your teacher has enrolled you, ask them to enter it there", login))
}
