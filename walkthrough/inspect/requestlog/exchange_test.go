package requestlog_test

import (
	"strings"
	"sync"
	"testing"

	"kuberow/api"
	"kuberow/api/apitest"
	"kuberow/api/kinds/core"
	"kuberow/internal/base/screen"
	"kuberow/walkthrough/inspect/requestlog"
)

// told is what a terminal was told; requests are told after their answers, from other goroutines.
type told struct {
	mu   sync.Mutex
	text strings.Builder
}

func (w *told) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.text.Write(p)
}

// overheard makes three requests, and gives what a terminal says of them at a level of -v.
func overheard(t *testing.T, level int, on screen.Screen) string {
	t.Helper()
	var out told
	person := &requestlog.Terminal{Out: &out, Screen: on}
	s := apitest.Start(t, core.Resources(), func(c *api.Config) { c.Served, c.Overhear = person.Served, requestlog.Overhear(level) })
	const namespace = "/api/v1/namespaces/default/"
	json := []string{"Authorization", "Bearer alice", "Content-Type", "application/json", "Cookie", "session=alice"}
	s.Do("POST", namespace+"configmaps", `{"metadata":{"name":"page"},"data":{"text":"`+strings.Repeat("x", 2000)+`"}}`, json...)
	s.Do("POST", namespace+"secrets", `{"metadata":{"name":"key"},"data":{"key":"aHVzaA=="}}`, json...)
	s.Do("POST", namespace+"pods?pretty=%1b[2J", "\x1b[2J\u202e", append(json, "X-Note", "\u009b2J")...)
	if err := s.Shutdown(t.Context()); err != nil { // all are told
		t.Fatal(err)
	}
	return out.text.String()
}

func TestHeadersAndBodiesAreToldWithoutCredentials(t *testing.T) {
	text := overheard(t, 8, screen.Screen{Terminal: true})
	for _, want := range []string{
		"  201  create  configmaps/default/page  by test, ",
		"\n          → POST /api/v1/namespaces/default/configmaps\n",
		"\n            Authorization: Bearer <masked>\n",
		"\n            Cookie: <masked>\n",
		"\n            Content-Type: application/json\n",
		`{"metadata":{"name":"page"},"data":{"text":"xxx`,
		"x… (1023 more bytes)\n",
		"\n          ← 201 Created\n",
		" bytes, not shown: they contain credentials)\n",
		`\x1b[2J\u202e`,
		`X-Note: \u009b2J`,
	} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is not in it", want)
		}
	}
	for _, secret := range []string{"alice", "aHVzaA", "\x1b", "\u202e", "\u009b"} {
		if strings.Contains(text, secret) {
			t.Errorf("it has %q", secret)
		}
	}
	if t.Failed() {
		t.Logf("%s", text)
	}
	if lines := strings.Count(overheard(t, 8, screen.Screen{}), "\n"); lines != 3 {
		t.Errorf("%d lines into a pipe, want one for each request", lines)
	}
	if quiet := overheard(t, 7, screen.Screen{Terminal: true}); strings.Contains(quiet, "Authorization") || strings.Count(quiet, "\n") != 3 {
		t.Errorf("at level 7:\n%s", quiet)
	}
}
