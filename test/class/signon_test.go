//go:build linux

package class

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"
)

// redirectingProxy sends a browser that is not signed in to a provider at another origin, as OpenID proxies do.
type redirectingProxy struct {
	url     string
	user    atomic.Value // a string, which is empty after signing out
	timeout atomic.Bool  // POST requests get the proxy's own error page
}

func startRedirectingProxy(t *testing.T, h *hub) *redirectingProxy {
	p := new(redirectingProxy)
	p.user.Store("")
	provider := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = fmt.Fprintf(w, `<html><main id="provider"><a href="%s%s">Continue</a>`, p.url, r.URL.EscapedPath())
	}))
	t.Cleanup(provider.Close)
	target, err := url.Parse(h.url)
	check(t, err)
	upstream := httputil.NewSingleHostReverseProxy(target)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch user := p.user.Load().(string); {
		case user == "" && !strings.HasPrefix(r.URL.Path, "/ripple/"): // as the manual requires
			http.Redirect(w, r, provider.URL+r.URL.Path, http.StatusFound)
		case p.timeout.Load() && r.Method == http.MethodPost:
			w.WriteHeader(http.StatusGatewayTimeout)
			_, _ = fmt.Fprint(w, "<html><h1>Gateway Time-out</h1>")
		default:
			r.Header.Set("X-Remote-User", user)
			upstream.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(proxy.Close)
	p.url = proxy.URL
	return p
}

func (p *redirectingProxy) signIn(b *tab, user string) {
	b.t.Helper()
	b.see("#provider", "Continue")
	p.user.Store(user)
	b.click("#provider", "Continue")
}

// A teacher and a student take turns at one browser.
func TestSingleSignOnWithRedirects(t *testing.T) {
	h := newHub(t, "--user-header", "X-Remote-User", "--trusted-proxy", "127.0.0.1").start()
	h.teacher.must("teacher/roster", []byte("Name,Login\nAda Lovelace,ada\n"))
	p := startRedirectingProxy(t, h)
	b := openTab(t, p.url)
	p.signIn(b, "ada@example.edu")
	b.see("#refusal", "signed in as ada@example.edu")

	p.user.Store("")
	b.do(chromedp.Navigate(p.url + "/teacher#" + h.key))
	p.signIn(b, "lecturer")
	b.see("#warning", "even if you opened it before signing in")
	b.eval(fmt.Sprintf(`location.hash = %q`, h.key))
	b.see("#strangers", "ada@example.edu")
	p.timeout.Store(true)
	b.eval(`document.querySelector('#enrolling').click()`)
	b.see("#warning", "its proxy reported the status 504")
	p.timeout.Store(false)

	p.user.Store("")
	b.see("#signed-out", "Sign in again")
	b.inspect("signed-out")
	b.click("#signed-out", "Sign in")
	p.signIn(b, "ada")
	b.see("#warning", "You are signed in as ada;")
	b.await(`document.querySelector('#overview').hidden`, "true")

	b.do(chromedp.Navigate(p.url))
	b.await(screenOf("room.screen"), "playground $")
	p.user.Store("")
	h.teacher.must("teacher/students/1/key", struct{}{}) // closes the socket
	b.see("#overlay", "You were signed out")
	b.click("#signed-out", "Sign in")
	p.signIn(b, "ada")
	b.await(screenOf("room.screen"), "playground $")

	// The socket stays open, but returning to the tab ends the terminal.
	p.user.Store("")
	b.eval(`document.dispatchEvent(new Event('visibilitychange'))`)
	b.see("#overlay", "You were signed out")
}
