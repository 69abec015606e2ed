package hub

import (
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"kuberow/walkthrough/classroom/hub/web"
	"kuberow/walkthrough/manual"
)

// The size of a request's body. An edited file is sent twice, and JSON escapes some of its characters.
const (
	maxFormBytes    = 4 << 10
	maxStudentBytes = 2 << 20
	maxTeacherBytes = 2 * maxSourceBytes
)

// policy allows nothing from other sites, and no inline script. xterm.js needs inline styles.
const policy = "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; connect-src 'self'; " +
	"img-src data:; base-uri 'none'; form-action 'none'"

// handler returns a value to send as JSON, or nil if it has responded itself or has nothing to say.
type handler func(http.ResponseWriter, *http.Request) (any, error)

// problem is an error with a status other than 400.
type problem struct {
	status int
	text   string
}

func (p problem) Error() string { return p.text }

func (f handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	value, err := f(w, r)
	if err != nil {
		status := http.StatusBadRequest
		if p, ok := errors.AsType[problem](err); ok {
			status = p.status
		} else if _, ok := errors.AsType[*http.MaxBytesError](err); ok {
			status = http.StatusRequestEntityTooLarge
		}
		http.Error(w, err.Error(), status)
	} else if value != nil {
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(value)
	}
}

func decode[T any](r *http.Request) (value T, err error) {
	err = json.NewDecoder(r.Body).Decode(&value)
	return value, err
}

func (h *hub) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /", web.Handler())
	manual.AddHostedRoutes(mux)
	mux.Handle("POST /api/join", http.MaxBytesHandler(handler(h.join), maxFormBytes))
	mux.Handle("POST /api/login", http.MaxBytesHandler(handler(h.login), maxFormBytes))
	h.addStudentRoutes(mux)
	h.workbenchRoutes(mux)
	h.addTeacherRoutes(mux)
	origins := http.NewCrossOriginProtection()
	_ = origins.AddTrustedOrigin(h.origin()) // the command line has checked the URL
	outer := http.NewServeMux()
	outer.Handle("/", origins.Handler(mux))
	outer.Handle("/app/", h.applicationHandler())
	outer.Handle("/ripple/{token}/{name...}", http.MaxBytesHandler(handler(h.serveRipple), maxStudentBytes))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		header := w.Header()
		header.Set("Content-Security-Policy", policy+"; frame-src 'self'; frame-ancestors 'none'")
		header.Set("X-Content-Type-Options", "nosniff")
		header.Set("Referrer-Policy", "same-origin")
		header.Set("Cache-Control", "no-store")
		outer.ServeHTTP(w, r)
	})
}

func (h *hub) origin() string { return h.URL.Scheme + "://" + h.URL.Host }

func (h *hub) join(w http.ResponseWriter, r *http.Request) (any, error) {
	form, err := decode[struct{ Code, Name string }](r)
	if err != nil {
		return nil, err
	}
	simplify := strings.NewReplacer("-", "", " ", "").Replace
	var code string
	h.locked(func() { code = h.code })
	correct := equalSecrets(simplify(strings.ToUpper(form.Code)), simplify(code))
	if !h.guesses.admit(h.clientOf(r), correct) {
		return nil, problem{http.StatusTooManyRequests, "too many wrong codes from your network; try again in a minute"}
	}
	if !correct {
		return nil, problem{http.StatusForbidden, "that is not the class code"}
	}
	s, err := h.enroll(form.Name, h.userOf(r))
	if err == nil {
		h.setKey(w, r, studentRole, h.currentKey(s), false)
	}
	return nil, err
}

// clientOf returns the address that a request came from, or the network for IPv6, where one host has many.
func (h *hub) clientOf(r *http.Request) netip.Prefix {
	host, _, _ := net.SplitHostPort(r.RemoteAddr)
	address, _ := netip.ParseAddr(host)
	hops := strings.Join(r.Header.Values("X-Forwarded-For"), ",")
	if h.Proxied && address.IsLoopback() || h.fromTrustedProxy(r) {
		// The proxy adds the last entry. A client can write the others.
		address, _ = netip.ParseAddr(strings.TrimSpace(hops[strings.LastIndex(hops, ",")+1:]))
	}
	address = address.Unmap()
	network, _ := address.Prefix(min(64, address.BitLen()))
	return network
}

// guessLimiter counts wrong class codes. Correct ones are free, because a whole classroom may share one address.
type guessLimiter struct {
	mu      sync.Mutex
	clients map[netip.Prefix]*rate.Limiter
}

func newGuessLimiter() *guessLimiter { return &guessLimiter{clients: map[netip.Prefix]*rate.Limiter{}} }

// admit rejects even a correct code after too many wrong ones. Otherwise the limit would not slow guessing.
func (g *guessLimiter) admit(client netip.Prefix, correct bool) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	limiter := g.clients[client]
	if correct {
		return limiter == nil || limiter.Tokens() >= 1
	}
	if limiter == nil {
		if len(g.clients) >= 10_000 {
			clear(g.clients)
		}
		limiter = rate.NewLimiter(rate.Every(2*time.Second), 30)
		g.clients[client] = limiter
	}
	return limiter.Allow()
}
