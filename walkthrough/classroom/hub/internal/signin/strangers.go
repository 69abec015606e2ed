package signin

import (
	"slices"
	"strings"
	"sync"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/internal/lms"
)

const strangersKept = 20

// Strangers are users whom the proxy has signed in, but whose login is not on the roster. The usual cause is that the
// two spell logins differently, which nobody can correct without seeing the proxy's spelling.
type Strangers struct {
	mu     sync.Mutex
	logins []string
}

// Add forgets the oldest login if there are too many.
func (s *Strangers) Add(login string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !slices.Contains(s.logins, login) {
		s.logins = append(s.logins[max(0, len(s.logins)+1-strangersKept):], login)
	}
}

// Unknown returns the logins that have not been enrolled since, except the viewer's own.
func (s *Strangers) Unknown(roster []classdb.Member, viewer string) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.DeleteFunc(append([]string{}, s.logins...), func(login string) bool {
		return login == viewer || slices.ContainsFunc(roster, func(m classdb.Member) bool { return m.SignsInAs(login) })
	})
}

// Resembles reports whether a login differs from one of the person's accounts only by having or lacking a domain.
// That is no proof of identity, but joining would probably duplicate the student.
func Resembles(p lms.Person, login string) bool {
	withoutDomain := func(account string) string {
		local, _, _ := strings.Cut(account, "@")
		return local
	}
	return p.SignsInAs(withoutDomain(login)) ||
		strings.EqualFold(login, withoutDomain(p.Email)) || strings.EqualFold(login, withoutDomain(p.Login))
}
