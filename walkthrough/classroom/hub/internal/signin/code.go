package signin

import (
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// The errors of CheckCode.
var (
	ErrWrongCode    = errors.New("that is not the class code")
	ErrTooManyCodes = errors.New("too many wrong codes")
)

// Code returns what students enter to join.
func (g *Gate) Code() string {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.code
}

// ReplaceCode returns the new code.
func (g *Gate) ReplaceCode() (string, error) {
	g.changing.Lock()
	defer g.changing.Unlock()
	code, err := g.db.Class.ReplaceCode()
	if err != nil {
		return "", err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.code = code
	return code, nil
}

// CheckCode ignores case, spaces and hyphens.
func (g *Gate) CheckCode(r *http.Request, entered string) error {
	simplify := strings.NewReplacer("-", "", " ", "").Replace
	correct := EqualSecrets(simplify(strings.ToUpper(entered)), simplify(g.Code()))
	// Behind a chain of proxies, everyone has the last one's address. A login still tells them apart.
	client := guesser{login: strings.ToLower(g.Proxy.User(r))}
	source := "your account"
	if client.login == "" {
		client.network = g.Proxy.networkOf(r)
		source = "your network"
	}
	if !g.guesses.admit(client, correct) {
		return fmt.Errorf("%w from %s; try again in a minute", ErrTooManyCodes, source)
	}
	if !correct {
		return ErrWrongCode
	}
	return nil
}

// guesser has either a login or a network.
type guesser struct {
	login   string
	network netip.Prefix
}

// guessLimiter counts wrong class codes. Correct ones are free, because a whole classroom may share one address.
type guessLimiter struct {
	mu      sync.Mutex
	clients map[guesser]*rate.Limiter
}

// admit rejects even a correct code after too many wrong ones. Otherwise the limit would not slow guessing.
func (g *guessLimiter) admit(client guesser, correct bool) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	limiter := g.clients[client]
	if correct {
		return limiter == nil || limiter.Tokens() >= 1
	}
	if limiter == nil {
		if g.clients == nil || len(g.clients) >= 10_000 {
			g.clients = map[guesser]*rate.Limiter{}
		}
		limiter = rate.NewLimiter(rate.Every(2*time.Second), 30)
		g.clients[client] = limiter
	}
	return limiter.Allow()
}
