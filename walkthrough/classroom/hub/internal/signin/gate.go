// Package signin decides who sends a request to a class: by a cookie with the key of a link, or by the header of a
// trusted proxy. It holds the class code and the staff's keys. The hub holds the students.
package signin

import (
	"cmp"
	"crypto/subtle"
	"net/http"
	"net/url"
	"sync"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
)

// A Role has a cookie of its own, so that a teacher can also join as a student. Assistants use the teacher's.
type Role string

// The roles, as the pages and cookies name them.
const Student, Teacher Role = "student", "teacher"

const rememberedSeconds = 180 * 24 * 60 * 60

// Gate is the sign-in state of one class.
type Gate struct {
	Proxy     Proxy
	Streams   Streams
	Strangers Strangers

	db           *classdb.DB
	url          *url.URL
	cookieSuffix string
	guesses      guessLimiter

	changing sync.Mutex // held from writing the code or the staff until memory has it too

	mu    sync.Mutex
	code  string
	staff []classdb.Staff // the teacher is first; replaced, never changed
}

// Open returns the gate of a class that browsers reach at address.
func Open(db *classdb.DB, class classdb.Identity, address *url.URL, proxy Proxy) (*Gate, error) {
	assistants, err := db.People.Assistants()
	if err != nil {
		return nil, err
	}
	staff := append([]classdb.Staff{{Name: "Teacher", Key: class.TeacherKey}}, assistants...)
	return &Gate{Proxy: proxy, db: db, url: address, cookieSuffix: class.Cookie, code: class.Code, staff: staff}, nil
}

// EqualSecrets takes the same time wherever the two differ.
func EqualSecrets(a, b string) bool { return subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1 }

// CookieName identifies the class, because cookies do not distinguish ports.
func (g *Gate) CookieName(role Role) string { return "kuberow-" + string(role) + "-" + g.cookieSuffix }

// Cookie returns the value of the request's cookie for a role, or "".
func (g *Gate) Cookie(r *http.Request, role Role) string {
	cookie, err := r.Cookie(g.CookieName(role))
	if err != nil {
		return ""
	}
	return cookie.Value
}

// SetKey signs out if key is empty. Without remember, the cookie ends with the browser's session.
func (g *Gate) SetKey(w http.ResponseWriter, r *http.Request, role Role, key string, remember bool) {
	cookie := &http.Cookie{
		Name: g.CookieName(role), Value: key, Path: cmp.Or(g.url.EscapedPath(), "/"),
		HttpOnly: true, SameSite: http.SameSiteStrictMode, Secure: g.url.Scheme == "https",
	}
	old := g.Cookie(r, role)
	if role == Teacher {
		cookie.Value = staffCookie(key, g.Proxy.User(r))
		if who := g.StaffOf(r); who != nil {
			old = who.Key
		}
	}
	if key == "" {
		cookie.MaxAge = -1
	} else if remember {
		cookie.MaxAge = rememberedSeconds
	}
	http.SetCookie(w, cookie)
	if old != key { // the browser's other tabs must not keep the previous person's terminal
		g.Streams.Disconnect(old)
	}
}
