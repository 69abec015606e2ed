package hub

import (
	"cmp"
	"context"
	"crypto/subtle"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
)

// The two roles have separate cookies, so that a teacher can also join as a student. Assistants use the teacher's.
const studentRole, teacherRole = "student", "teacher"

const rememberedSeconds = 180 * 24 * 60 * 60

func equalSecrets(a, b string) bool { return subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1 }

// cookieName identifies the class, because cookies do not distinguish ports.
func (h *hub) cookieName(role string) string { return "kuberow-" + role + "-" + h.cookieSuffix }

func (h *hub) keyOf(r *http.Request, role string) string {
	cookie, err := r.Cookie(h.cookieName(role))
	if err != nil {
		return ""
	}
	return cookie.Value
}

// setKey signs out if key is empty. Without remember, the cookie ends with the browser's session.
func (h *hub) setKey(w http.ResponseWriter, r *http.Request, role, key string, remember bool) {
	cookie := &http.Cookie{
		Name: h.cookieName(role), Value: key, Path: cmp.Or(h.URL.EscapedPath(), "/"),
		HttpOnly: true, SameSite: http.SameSiteStrictMode, Secure: h.URL.Scheme == "https",
	}
	old := h.keyOf(r, role)
	if role == teacherRole {
		cookie.Value = staffCookie(key, h.userOf(r))
		if who := h.staffOf(r); who != nil {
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
		h.disconnect(old)
	}
}

// login exchanges the key of a link for a cookie. Keys are too long to guess, so attempts need no limit.
func (h *hub) login(w http.ResponseWriter, r *http.Request) (any, error) {
	form, err := decode[struct{ Role, Key string }](r)
	if err != nil {
		return nil, err
	}
	s := h.studentWith(form.Key)
	switch user := h.userOf(r); {
	case form.Role == studentRole && user != "" && form.Key == "":
		return nil, fmt.Errorf("you are signed in as %s through your school; sign out there, or close the browser", user)
	case form.Role == studentRole && user != "" && h.studentOf(r) == nil:
		return nil, h.rejectStranger(user)
	case form.Role == studentRole && user != "" && s != h.studentOf(r):
		return nil, problem{http.StatusForbidden, "this link is not that of " + user + ", as whom you are signed in"}
	case s != nil && form.Role == studentRole && s == h.studentOf(r): // keep the cookie, which may be remembered
		return nil, nil
	case form.Role == teacherRole && (form.Key == "" || h.staffWith(form.Key) != nil),
		form.Role == studentRole && (form.Key == "" || s != nil):
		h.setKey(w, r, form.Role, form.Key, form.Role == teacherRole)
		return nil, nil
	}
	return nil, problem{http.StatusForbidden, "this link is not valid for this class"}
}

func (h *hub) studentWith(key string) *student {
	return h.find(func(s *student) bool { return equalSecrets(s.Key, key) })
}

// studentOf returns nil for a stranger. The proxy's user outranks a cookie, which someone else may have left behind.
func (h *hub) studentOf(r *http.Request) *student {
	if user := h.userOf(r); user != "" {
		return h.find(func(s *student) bool { return s.person().SignsInAs(user) })
	}
	return h.studentWith(h.keyOf(r, studentRole))
}

// userOf returns the user that a trusted proxy names, or "". If the header is repeated, a client may have sent one.
func (h *hub) userOf(r *http.Request) string {
	if values := r.Header.Values(h.UserHeader); len(values) == 1 && h.fromTrustedProxy(r) {
		return strings.TrimSpace(values[0])
	}
	return ""
}

func (h *hub) fromTrustedProxy(r *http.Request) bool {
	peer, _ := netip.ParseAddrPort(r.RemoteAddr) // no prefix contains an invalid address
	return slices.ContainsFunc(h.TrustedProxies, func(p netip.Prefix) bool { return p.Contains(peer.Addr().Unmap()) })
}

type connectionKey struct{}

func withConnection(ctx context.Context, c net.Conn) context.Context {
	return context.WithValue(ctx, connectionKey{}, c)
}

// track lets disconnect find a WebSocket or event stream, which would otherwise outlive the key that opened it.
func (h *hub) track(r *http.Request, key string) (untrack func()) {
	c, ok := r.Context().Value(connectionKey{}).(net.Conn)
	if !ok || r.Header.Get("Upgrade") == "" && !strings.HasSuffix(r.URL.Path, "/feed") {
		return func() {}
	}
	h.locked(func() { h.streams[c] = key })
	return func() { h.locked(func() { delete(h.streams, c) }) }
}

// disconnect closes a key's streams. Pages that are still signed in reconnect.
func (h *hub) disconnect(key string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for c, owner := range h.streams {
		if equalSecrets(owner, key) {
			go func() { _ = c.Close() }() // closing TLS can block
		}
	}
}
