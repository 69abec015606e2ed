package hub

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"kuberow/internal/base/screen"
)

// A stranger is a user whom the proxy has signed in, but whose login is not on the roster. The usual cause is that the
// two spell logins differently, which nobody can correct without seeing the proxy's spelling.

const strangersKept = 20

// rejectStranger remembers a login for the teacher's page, and returns the error for its user.
func (h *hub) rejectStranger(login string) error {
	login = screen.Cut(screen.Plain(login), 200)
	h.locked(func() {
		if !slices.Contains(h.strangers, login) {
			h.strangers = append(h.strangers[max(0, len(h.strangers)+1-strangersKept):], login)
		}
	})
	return problem{http.StatusUnauthorized, fmt.Sprintf("you are signed in as %s, but that login is not on the "+
		"roster; if your teacher has enrolled you, ask them to enter it there", login)}
}

// unknownLogins returns those of the latest strangers who have not been enrolled since, except the viewer's own.
func (h *hub) unknownLogins(roster []member, viewer string) []string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.DeleteFunc(append([]string{}, h.strangers...), func(login string) bool {
		return login == viewer || slices.ContainsFunc(roster, func(m member) bool { return m.SignsInAs(login) })
	})
}

// resembles reports whether a login differs from an account of the student only by having or lacking a domain.
// That is no proof of identity, but joining would probably duplicate the student. It needs the hub's mutex.
func (s *student) resembles(login string) bool {
	withoutDomain := func(account string) string {
		local, _, _ := strings.Cut(account, "@")
		return local
	}
	return s.person().SignsInAs(withoutDomain(login)) ||
		strings.EqualFold(login, withoutDomain(s.Email)) || strings.EqualFold(login, withoutDomain(s.Login))
}
