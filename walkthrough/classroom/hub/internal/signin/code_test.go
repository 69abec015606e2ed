package signin

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"testing"
)

// guess enters a code through a proxy, which reports the client's address, and its user if there is one.
func guess(g *Gate, code, address, user string) error {
	r := httptest.NewRequest(http.MethodPost, "/", nil)
	r.RemoteAddr = "127.0.0.1:1"
	r.Header.Set("X-Forwarded-For", address)
	r.Header.Set("X-User", user)
	return g.CheckCode(r, code)
}

func newGate() *Gate {
	proxy := Proxy{UserHeader: "X-User", Trusted: []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}}
	return &Gate{Proxy: proxy, code: "ABCD-EFGH"}
}

// exhaust uses up a client's wrong codes for good, however slow this machine is.
func exhaust(t *testing.T, g *Gate, address, user string) {
	t.Helper()
	for tries := 0; !errors.Is(guess(g, "wrong", address, user), ErrTooManyCodes); tries++ {
		if tries == 1000 {
			t.Fatal("guessing is not limited")
		}
	}
	for _, limiter := range g.guesses.clients {
		limiter.SetLimit(0)
		limiter.Allow()
	}
}

func TestCorrectCodeIsRejectedAfterTooManyWrongOnes(t *testing.T) {
	g := newGate()
	exhaust(t, g, "2001:db8::1", "")
	if err := guess(g, g.code, "2001:db8::2", ""); !errors.Is(err, ErrTooManyCodes) {
		t.Errorf("from the same network, got %v", err)
	}
	if err := guess(g, "abcd efgh", "192.0.2.1", ""); err != nil {
		t.Errorf("from another network, got %v", err)
	}
}

func TestWrongCodesAreCountedByLogin(t *testing.T) {
	const proxy = "192.0.2.1"
	g := newGate()
	exhaust(t, g, proxy, "eve")
	if err := guess(g, g.code, "192.0.2.2", "EVE"); !errors.Is(err, ErrTooManyCodes) {
		t.Errorf("from another address, the same user got %v", err)
	}
	for _, user := range []string{"ada", ""} {
		if err := guess(g, g.code, proxy, user); err != nil {
			t.Errorf("from the same address, the user %q got %v", user, err)
		}
	}
}
