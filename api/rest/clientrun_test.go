package rest

import (
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

func TestWhichConnectionsAreOneCommand(t *testing.T) {
	for _, c := range []struct {
		user, header, value string
		want                bool
	}{
		{"alice", "User-Agent", "script", true},
		{"system:admin", "User-Agent", "script", true},
		{"system:serviceaccount:ns:ci", "User-Agent", "operator", false},
		{"system:serviceaccount:ns:ci", "User-Agent", "Helm/3.19.0", true},
		{"alice", "Kubectl-Command", "kubectl apply", false},
		{"alice", "Kubectl-Session", "1", false},
		{"alice", "X-Forwarded-For", "127.0.0.1", false},
	} {
		req := httptest.NewRequestWithContext(ConnContext(t.Context(), nil), "POST", "/", nil)
		req.Header.Set(c.header, c.value)
		if got := commandLineOf(req, c.user).run != nil; got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}

func TestWhichWritesJoinACommand(t *testing.T) {
	start := time.Unix(1e9, 0)
	for _, c := range []struct {
		name, agent string
		writes      int64
		pause       time.Duration
		watches     bool
		wantOrigin  int64
	}{
		{"short pause", "script", 2, 2 * time.Second, false, 1},
		{"long pause", "script", 2, 3 * time.Second, false, 0},
		{"many writes", "script", 999, 0, false, 1},
		{"too many writes", "script", 1000, 0, false, 0},
		{"watch", "script", 2, 0, true, 0},
		{"Helm waits", "Helm/3.19.0", 2, time.Hour, true, 1},
	} {
		var run clientRun
		for i := range c.writes {
			run.wrote(start, "alice", c.agent, i+1)
		}
		if c.watches {
			run.watched()
		}
		if got := run.originAt(start.Add(c.pause), "alice", c.agent); got != c.wantOrigin {
			t.Errorf("%s: the origin is %d, want %d", c.name, got, c.wantOrigin)
		}
	}

	var shared clientRun
	for i, client := range []struct{ user, agent string }{{"alice", "a"}, {"bob", "a"}, {"bob", "b"}} {
		revision := int64(i + 1)
		first := shared.originAt(start, client.user, client.agent)
		shared.wrote(start, client.user, client.agent, revision)
		if second := shared.originAt(start, client.user, client.agent); first != 0 || second != revision {
			t.Errorf("%v on a shared connection: the origins are %d and %d, want 0 and %d", client, first, second,
				revision)
		}
	}
}

func TestUnusableSessionsAreDropped(t *testing.T) {
	longest := strings.Repeat("a", 128)
	for session, want := range map[string]string{longest: longest, longest + "a": "", "reason:time": ""} {
		req := httptest.NewRequest("POST", "/", nil)
		req.Header.Set("Kubectl-Session", session)
		if got := commandLineOf(req, "alice").session; got != want {
			t.Errorf("%q was recorded as %q", session, got)
		}
	}
}

func TestCommandOfAKubectlPluginIsNoReaction(t *testing.T) {
	for command, want := range map[string]bool{"": true, "kubectl tree": false} {
		o := &op{line: commandLine{user: "alice", command: command}}
		o.Agent = "plugin"
		if _, inferred := o.outsideClient(); inferred != want {
			t.Errorf("%q: its cause is inferred: %t", command, inferred)
		}
	}
}

func TestLongUserAgentIsCutToAManagersName(t *testing.T) {
	if got := managerOf(strings.Repeat("a", 200) + "/v1"); len(got) != 128 {
		t.Errorf("the name has %d bytes, want 128", len(got))
	}
}
