package hub

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"kuberow/walkthrough/classroom/internal/lms"
)

// staff is a row of the table assistant, or the teacher, whose ID is 0.
type staff struct {
	ID    int64  `json:"id"`
	Name  string `json:"name"`
	Login string `json:"login"`
	Key   string `json:"-"`
}

func (s *staff) isTeacher() bool { return s.ID == 0 }

// findStaff returns a copy of the first that matches, or nil.
func (h *hub) findStaff(matches func(staff) bool) *staff {
	h.mu.Lock()
	defer h.mu.Unlock()
	all := append([]staff{{Name: "Teacher", Key: h.key}}, h.assistants...)
	if i := slices.IndexFunc(all, matches); i >= 0 {
		return &all[i]
	}
	return nil
}

func (h *hub) staffWith(key string) *staff {
	return h.findStaff(func(s staff) bool { return equalSecrets(s.Key, key) })
}

// staffCookie returns the cookie's value for a staff key. Behind single sign-on, it is valid only for the user who
// opened the link, and does not reveal the key to the browser's next user.
func staffCookie(key, user string) string {
	if key == "" || user == "" {
		return key
	}
	mac := hmac.New(sha256.New, []byte(key))
	mac.Write([]byte(strings.ToLower(user)))
	return hex.EncodeToString(mac.Sum(nil))
}

func (h *hub) staffOf(r *http.Request) *staff {
	user := h.userOf(r)
	cookie := h.keyOf(r, teacherRole)
	if s := h.findStaff(func(s staff) bool { return equalSecrets(staffCookie(s.Key, user), cookie) }); s != nil {
		return s
	}
	return h.findStaff(func(s staff) bool { return user != "" && strings.EqualFold(s.Login, user) })
}

func (h *hub) staffLink(key string) string { return h.URL.String() + "teacher#" + key }

func (h *hub) loadAssistants() error {
	all := []staff{}
	err := h.db.Select(&all, `SELECT * FROM assistant ORDER BY id`)
	if err == nil {
		h.locked(func() { h.assistants = all })
	}
	return err
}

// changeAssistants runs a statement on their table. It needs h.roster.
func (h *hub) changeAssistants(statement string, args ...any) error {
	if _, err := h.db.Exec(statement, args...); err != nil {
		return err
	}
	return h.loadAssistants()
}

// addAssistant needs h.roster.
func (h *hub) addAssistant(p lms.Person) (link string, err error) {
	if p, err = tidy(p); err != nil {
		return "", err
	}
	same := func(s staff) bool { return strings.EqualFold(s.Name, p.Name) || p.SignsInAs(s.Login) }
	if other := h.findStaff(same); other != nil {
		return "", fmt.Errorf("%s already has this name or login", other.Name)
	}
	key := rand.Text()
	err = h.changeAssistants(`INSERT INTO assistant (name, login, key) VALUES (?, ?, ?)`, p.Name, p.Login, key)
	return h.staffLink(key), err
}
