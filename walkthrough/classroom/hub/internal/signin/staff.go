package signin

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/internal/lms"
)

// Staff returns the teacher, and then the assistants. The caller must not change them.
func (g *Gate) Staff() []classdb.Staff {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.staff
}

func (g *Gate) setStaff(all []classdb.Staff) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.staff = all
}

// FindStaff returns a copy of the first that matches, or nil.
func (g *Gate) FindStaff(matches func(classdb.Staff) bool) *classdb.Staff {
	all := g.Staff()
	if i := slices.IndexFunc(all, matches); i >= 0 {
		return new(all[i])
	}
	return nil
}

// StaffWith returns nil for an unknown key.
func (g *Gate) StaffWith(key string) *classdb.Staff {
	return g.FindStaff(func(s classdb.Staff) bool { return EqualSecrets(s.Key, key) })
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

// StaffOf returns nil unless the teacher or an assistant sent the request.
func (g *Gate) StaffOf(r *http.Request) *classdb.Staff {
	user := g.Proxy.User(r)
	cookie := g.Cookie(r, Teacher)
	if s := g.FindStaff(func(s classdb.Staff) bool { return EqualSecrets(staffCookie(s.Key, user), cookie) }); s != nil {
		return s
	}
	return g.FindStaff(func(s classdb.Staff) bool { return user != "" && strings.EqualFold(s.Login, user) })
}

// CheckSwitch keeps the teacher signed in if they open an assistant's link. The two share a cookie, so the teacher
// would become the assistant in every tab, and need their own link to return.
func (g *Gate) CheckSwitch(r *http.Request, key string) error {
	present := g.StaffOf(r)
	next := g.StaffWith(key)
	if present == nil || next == nil || !present.IsTeacher() || next.IsTeacher() {
		return nil
	}
	return fmt.Errorf("that is the link of the assistant %s, and you are still signed in as the teacher; "+
		"to use it, open it in a private window, or sign out first", next.Name)
}

// StaffLink returns the address that signs in with a key.
func (g *Gate) StaffLink(key string) string { return g.url.String() + "teacher#" + key }

// AddAssistant returns the assistant's key.
func (g *Gate) AddAssistant(p lms.Person) (string, error) {
	g.changing.Lock()
	defer g.changing.Unlock()
	same := func(s classdb.Staff) bool { return strings.EqualFold(s.Name, p.Name) || p.SignsInAs(s.Login) }
	if other := g.FindStaff(same); other != nil {
		return "", fmt.Errorf("%s already has this name or login", other.Name)
	}
	added, err := g.db.People.AddAssistant(p.Name, p.Login)
	if err != nil {
		return "", err
	}
	g.setStaff(append(slices.Clone(g.Staff()), added))
	return added.Key, nil
}

// RemoveAssistant also closes the assistant's streams.
func (g *Gate) RemoveAssistant(who *classdb.Staff) error {
	g.changing.Lock()
	defer g.changing.Unlock()
	if err := g.db.People.DeleteAssistant(who.ID); err != nil {
		return err
	}
	g.setStaff(slices.DeleteFunc(slices.Clone(g.Staff()), func(s classdb.Staff) bool { return s.ID == who.ID }))
	g.Streams.Disconnect(who.Key)
	return nil
}

// ReplaceKey signs out every browser of the teacher or an assistant, and returns the new key.
func (g *Gate) ReplaceKey(who *classdb.Staff) (key string, err error) {
	g.changing.Lock()
	defer g.changing.Unlock()
	if who.IsTeacher() {
		key, err = g.db.Class.ReplaceTeacherKey()
	} else {
		key, err = g.db.People.ReplaceAssistantKey(who.ID)
	}
	if err != nil {
		return "", err
	}
	all := slices.Clone(g.Staff())
	for i, s := range all {
		if s.ID == who.ID {
			defer g.Streams.Disconnect(s.Key)
			all[i].Key = key
		}
	}
	g.setStaff(all)
	return key, nil
}
