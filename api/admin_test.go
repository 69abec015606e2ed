package api_test

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"kuberow/api"
	"kuberow/api/apitest"
	"kuberow/api/kinds/core"
)

// TestNoPageBecomesAdministrator: a browser sends to loopback what any page asks it to.
func TestNoPageBecomesAdministrator(t *testing.T) {
	s := apitest.StartWithoutViews(t, core.Resources(), func(c *api.Config) { c.Authenticator = nil })
	door := s.LocalAdmin()
	for name, c := range map[string]struct {
		method, host string
		header       []string
		code         int
	}{
		"a program":                {"GET", "127.0.0.1:8080", nil, 200},
		"a program by name":        {"GET", "localhost:8080", nil, 200},
		"a program over IPv6":      {"GET", "[::1]:8080", nil, 200},
		"a program without a port": {"GET", "[::1]", nil, 200},
		"typed into a browser":     {"GET", "localhost:8080", []string{"Sec-Fetch-Site", "none"}, 200},
		"its own page":             {"POST", "localhost:8080", []string{"Sec-Fetch-Site", "same-origin", "Origin", "http://localhost:8080"}, 201},
		"another page writes":      {"POST", "localhost:8080", []string{"Sec-Fetch-Site", "cross-site"}, 403},
		"an older browser writes":  {"POST", "localhost:8080", []string{"Origin", "http://page.example"}, 403},
		"another page's WebSocket": {"GET", "localhost:8080", []string{"Origin", "http://page.example", "Connection", "Upgrade", "Upgrade", "websocket"}, 403},
		"a name that was rebound":  {"GET", "page.example:8080", []string{"Sec-Fetch-Site", "same-origin"}, 403},
		"a name that looks local":  {"GET", "127.0.0.1.page.example", nil, 403},
		"no name":                  {"GET", "", nil, 403},
	} {
		t.Run(name, func(t *testing.T) {
			req := httptest.NewRequest(c.method, "/api/v1/namespaces?dryRun=All", nil).WithContext(t.Context())
			if c.method == "POST" {
				req = httptest.NewRequest(c.method, "/api/v1/namespaces?dryRun=All", strings.NewReader(`{"metadata":{"name":"a"}}`)).WithContext(t.Context())
			}
			req.Host = c.host
			for i := 0; i < len(c.header); i += 2 {
				req.Header.Set(c.header[i], c.header[i+1])
			}
			w := httptest.NewRecorder()
			door.ServeHTTP(w, req)
			if w.Code != c.code {
				t.Errorf("answered %d, want %d: %s", w.Code, c.code, w.Body)
			}
		})
	}
}

// TestCredentialsEndAtTheDoor: what is behind it can be a pod.
func TestCredentialsEndAtTheDoor(t *testing.T) {
	var passed []string
	s := apitest.StartWithoutViews(t, core.Resources(), func(c *api.Config) {
		c.Connect = http.HandlerFunc(func(_ http.ResponseWriter, req *http.Request) {
			for name := range req.Header {
				passed = append(passed, name)
			}
			slices.Sort(passed)
		})
	})
	req := httptest.NewRequest("GET", "/api/v1/namespaces/default/pods/p/proxy/", nil)
	for _, name := range []string{"Authorization", "X-Remote-User", "X-Remote-Uid", "X-Remote-Group", "X-Remote-Extra-Scopes", "X-Remote-Control", "Cookie"} {
		req.Header.Set(name, "x")
	}
	for what, door := range map[string]http.Handler{"secure": s, "insecure": s.AsAdmin()} {
		passed = nil
		door.ServeHTTP(httptest.NewRecorder(), req.Clone(t.Context()))
		if !slices.Equal(passed, []string{"Cookie", "X-Remote-Control"}) {
			t.Errorf("%s: passed on %q", what, passed)
		}
	}
}
