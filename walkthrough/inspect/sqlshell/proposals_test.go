package sqlshell_test

import (
	"context"
	"errors"
	"io"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"kuberow/sqlstore/storetest"
	"kuberow/walkthrough/inspect/sqlshell"
)

func TestOnlyTheShellsOwnProposalsAreReported(t *testing.T) {
	store := storetest.Open(t)
	var out strings.Builder
	s, err := sqlshell.Open(store.Path(), &out)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Close() }()
	s.Format = "csv"
	const insert = "INSERT INTO proposal (key, value, status, revision) VALUES "
	for _, c := range []struct{ script, output, failure string }{
		{insert + "('/a', '{}', 'refused', NULL); SELECT 1", "key,status,error /a,refused,", "refused 1 of 1"},
		{insert + "('/b', '{}', 'done', 2)", "key,status,error /b,done,", ""},
		{"BEGIN;" + insert + "('/c', '{}', 'refused', NULL)", "The proposals are applied once they are committed.", ""},
		{"ROLLBACK", "", ""},
		{"/* none */ DELETE FROM proposal WHERE 0", "The statement changed nothing.", ""},
	} {
		out.Reset()
		err := s.Run(t.Context(), c.script)
		if (err != nil) != (c.failure != "") || err != nil && !strings.Contains(err.Error(), c.failure) {
			t.Errorf("%s: got error %v, want %q", c.script, err, c.failure)
		}
		if got := strings.Join(strings.Fields(out.String()), " "); got != c.output {
			t.Errorf("%s: printed %q, want %q", c.script, got, c.output)
		}
	}
}

func TestATransactionWithAFailedStatementDeletesNothing(t *testing.T) {
	const (
		remove   = "INSERT INTO proposal (key, verb) VALUES ('/a', 'delete')"
		rejected = "INSERT INTO proposal (key, value) VALUES ('/b', '{}'), ('/c', NULL)"
	)
	for script, want := range map[string]string{
		"BEGIN|" + rejected + "|" + remove + "|COMMIT":                         "/a,refused",
		"BEGIN|" + remove + "|" + rejected + "|COMMIT":                         "/a,refused",
		"BEGIN|INSRT|" + remove + "|END":                                       "/a,refused",
		"SAVEPOINT a|" + remove + "|SAVEPOINT b|INSRT|ROLLBACK TO b|RELEASE a": "/a,refused",
		rejected + "|" + remove:                                                "/a,pending",
		remove + "|" + rejected:                                                "/a,pending",
		"BEGIN|INSRT|COMMIT|BEGIN|" + remove + "|COMMIT":                       "/a,pending",
	} {
		store := storetest.Open(t)
		if err := store.Close(); err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		s, err := sqlshell.Open(store.Path(), &out)
		if err != nil {
			t.Fatal(err)
		}
		s.Format = "csv"
		s.NoHeader = true
		for statement := range strings.SplitSeq(script, "|") {
			err := s.Run(t.Context(), statement)
			if statement == rejected && (err == nil || !strings.Contains(err.Error(), "both NULL")) {
				t.Errorf("%s: got error %v, want the trigger's", script, err)
			}
		}
		out.Reset()
		if err := s.Run(t.Context(), "SELECT key, status FROM proposal"); err != nil || out.String() != want+"\n" {
			t.Errorf("%s: the proposals are %q, %v; want %q", script, out.String(), err, want)
		}
		_ = s.Close()
	}
}

func TestAnInterruptedWaitDoesNotClaimARollback(t *testing.T) {
	store := storetest.Open(t) // its lock looks like a running server
	s, err := sqlshell.Open(store.Path(), io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Close() }()
	ctx, cancel := context.WithCancel(t.Context())
	var waiting sync.WaitGroup
	defer waiting.Wait()
	defer cancel()
	waiting.Go(func() {
		defer cancel()
		_ = wait.PollUntilContextCancel(ctx, 10*time.Millisecond, false, func(ctx context.Context) (bool, error) {
			ids, err := store.PendingProposals(ctx)
			return len(ids) > 0, err
		})
	})
	err = s.Run(ctx, "INSERT INTO proposal (key, value) VALUES ('/a', '{}')")
	if !errors.Is(err, context.Canceled) || !strings.Contains(err.Error(), "the writes are committed") {
		t.Errorf("got %v", err)
	}
}
