package api_test

import (
	"context"
	"database/sql"
	"strings"
	"sync"
	"testing"

	"kuberow/api/apitest"
	"kuberow/api/kinds/builtin"
	"kuberow/internal/base/dbwatch"
)

// takeProposals carries out proposals until ctx is canceled.
func takeProposals(ctx context.Context, s *apitest.Server) {
	watcher := dbwatch.New(s.Store)
	var running sync.WaitGroup
	defer running.Wait()
	running.Go(func() { watcher.Run(ctx) })
	watcher.OnCommit(ctx, s.TakePendingProposals)
}

// proposals starts a server that takes proposals, and a second connection to its file, as another process has.
func proposals(t *testing.T) (*apitest.Server, *sql.DB) {
	t.Helper()
	s := apitest.Start(t, builtin.Resources(), nil)
	s.Do("POST", "/api/v1/namespaces", `{"metadata":{"name":"default"}}`)
	other, err := sql.Open("sqlite", "file:"+s.Store.Path()+"?_pragma=busy_timeout(300000)")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() { defer close(done); takeProposals(ctx, s) }()
	t.Cleanup(func() { cancel(); <-done; other.Close() })
	return s, other
}

// propose inserts a wish and waits for its outcome.
func propose(t *testing.T, other *sql.DB, key string, value any) (status, reason string) {
	t.Helper()
	var id int64
	if err := other.QueryRow(`INSERT INTO proposal(key, value) VALUES (?, ?) RETURNING id`, key, value).Scan(&id); err != nil {
		t.Fatal(err)
	}
	return outcome(t, other, id)
}

// outcome waits for that of a wish.
func outcome(t *testing.T, other *sql.DB, id int64) (status, reason string) {
	t.Helper()
	for status = "pending"; status == "pending"; {
		if err := t.Context().Err(); err != nil {
			t.Fatal(err)
		}
		if err := other.QueryRow(`SELECT status, coalesce(error, '') FROM proposal WHERE id = ?`, id).Scan(&status, &reason); err != nil {
			t.Fatal(err)
		}
	}
	return status, reason
}

func TestAProposalIsARequestOfTheAdministrator(t *testing.T) {
	s, other := proposals(t)
	const key = "/registry/configmaps/default/x"
	for _, value := range []string{
		`{"data":{"a":"1"}}`, // the key says the rest
		`{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"x","namespace":"default","labels":{"l":"v"}},"data":{"a":"2"}}`,
	} {
		if status, reason := propose(t, other, key, value); status != "done" || reason != "" {
			t.Fatalf("%s: %s, %q", value, status, reason)
		}
	}
	_, body := s.Do("GET", "/api/v1/namespaces/default/configmaps/x", "")
	if !strings.Contains(body, `"a":"2"`) || !strings.Contains(body, `"manager":"proposal"`) {
		t.Errorf("the object is %s", body)
	}
	var who string
	err := other.QueryRow(`SELECT group_concat(user || ' ' || agent || ' ' || verb || ' ' || cause_revision, ', ') FROM request WHERE key = ?`, key).Scan(&who)
	if want := "system:admin proposal create 0, system:admin proposal update 0"; who != want || err != nil {
		t.Errorf("the requests are %q (%v), want %q", who, err, want)
	}
	if _, err := other.Exec(`DELETE FROM configmaps`); err != nil {
		t.Fatal(err)
	}
	if status, reason := outcome(t, other, 3); status != "done" {
		t.Errorf("deleting: %s, %q", status, reason)
	}
	if code, _ := s.Do("GET", "/api/v1/namespaces/default/configmaps/x", ""); code != 404 {
		t.Errorf("the deleted object answers %d", code)
	}
}

func TestARefusedProposalSaysWhy(t *testing.T) {
	_, other := proposals(t)
	const pod = "/registry/pods/default/p"
	for _, c := range []struct {
		key   string
		value any
		why   string
	}{
		{"/registry/configmaps/default/x", `{"metadata":{"name":"y"}}`, `metadata.name is "x" in the key but "y" in the object`},
		{"/registry/configmaps/default/x", `{"metadata":{"namespace":"other"}}`, `metadata.namespace is "default" in the key but "other" in the object`},
		{"/registry/configmaps/default/x", `{"dat":{"a":"1"}}`, `strict decoding error: unknown field "dat"`},
		{"/registry/nosuch/x", `{}`, `key "/registry/nosuch/x" does not identify an object`},
		{"/registry/configmaps/x", `{}`, `does not identify an object`},
		{pod, `{"spec":{"containers":[]}}`, `Pod "p" is invalid: spec.containers: Required value`},
		{pod, `{"apiVersion":"v1","kind":"Service"}`, `Service`},
	} {
		if status, reason := propose(t, other, c.key, c.value); status != "refused" || !strings.Contains(reason, c.why) {
			t.Errorf("%s %v: %s, %q; want refused, %q", c.key, c.value, status, reason, c.why)
		}
	}
}

// A patch changes what it names, and nothing else.
func TestAProposalMayBeAPatch(t *testing.T) {
	s, other := proposals(t)
	s.Do("POST", "/api/v1/namespaces/default/configmaps", `{"metadata":{"name":"x"},"data":{"a":"1","b":"2"}}`)
	for patch, want := range map[string]string{
		`{"data":{"a":null,"c":"3"}}`: "done",
		`{"dat":{"a":"4"}}`:           `strict decoding error: unknown field "dat"`,
	} {
		var id int64
		if err := other.QueryRow(`INSERT INTO proposal(key, patch) VALUES ('/registry/configmaps/default/x', ?) RETURNING id`, patch).Scan(&id); err != nil {
			t.Fatal(err)
		}
		if status, reason := outcome(t, other, id); !strings.HasSuffix(strings.TrimSpace(status+" "+reason), want) {
			t.Errorf("%s: %s %q, want %s", patch, status, reason, want)
		}
	}
	if _, body := s.Do("GET", "/api/v1/namespaces/default/configmaps/x", ""); !strings.Contains(body, `"data":{"b":"2","c":"3"}`) {
		t.Errorf("the object is %s", body)
	}
}

// Rows that were there before the server was are taken as well.
func TestProposalsWaitForAServer(t *testing.T) {
	s := apitest.Start(t, builtin.Resources(), nil)
	s.Do("POST", "/api/v1/namespaces", `{"metadata":{"name":"default"}}`)
	other, err := sql.Open("sqlite", "file:"+s.Store.Path()+"?_pragma=busy_timeout(300000)")
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	if _, err := other.Exec(`INSERT INTO proposal(key, value) VALUES ('/registry/events/default/e',
		'{"apiVersion":"v1","kind":"Event","involvedObject":{"namespace":"default"},"message":"seen"}')`); err != nil {
		t.Fatal(err)
	}
	before := s.Store.Revision()
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() { defer close(done); takeProposals(ctx, s) }()
	defer func() { cancel(); <-done }()
	if err := s.Store.Wait(t.Context(), before); err != nil {
		t.Fatal(err)
	}
	if code, body := s.Do("GET", "/apis/events.k8s.io/v1/namespaces/default/events/e", ""); code != 200 || !strings.Contains(body, "seen") {
		t.Errorf("%d %s", code, body)
	}
}
