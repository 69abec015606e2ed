package refusals_test

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/api/refusals"
	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
)

func newRecorder(t *testing.T) (*refusals.Recorder, *sqlstore.Store) {
	t.Helper()
	store := storetest.Open(t)
	return refusals.New(store, slog.New(slog.DiscardHandler)), store
}

func refuse(r *refusals.Recorder, at int, user, name, message string, code int32) {
	r.Add(&refusals.Write{
		Request: sqlstore.Request{At: int64(at), User: user, Verb: "create"},
		Key:     "/registry/pods/default/" + name, Resource: "pods", Namespace: "default", Name: name,
	}, &metav1.Status{Code: code, Message: message})
}

func number(t *testing.T, store *sqlstore.Store, query string) (n int) {
	t.Helper()
	if err := store.Reader().GetContext(t.Context(), &n, query); err != nil {
		t.Fatal(err)
	}
	return n
}

// The reference is a map. When the queue is flushed must not matter.
func TestRepeatsAreCounted(t *testing.T) {
	type tally struct{ Count, First, Last int }
	random := rand.New(rand.NewPCG(1, 2))
	recorder, store := newRecorder(t)
	want := map[string]tally{}
	for at := 1; at <= 2000; at++ {
		user := fmt.Sprint("u", random.IntN(3))
		name := fmt.Sprint("n", random.IntN(5))
		message := fmt.Sprint("m", random.IntN(3))
		code := []int32{403, 409, 504}[random.IntN(3)]
		refuse(recorder, at, user, name, message, code)
		if code != 504 {
			id := fmt.Sprintf("%s %s %s %d", user, name, message, code)
			seen := want[id]
			if seen.Count == 0 {
				seen.First = at
			}
			want[id] = tally{seen.Count + 1, seen.First, at}
		}
		if random.IntN(100) == 0 {
			recorder.Flush(t.Context())
		}
	}
	recorder.Flush(t.Context())
	var rows []struct {
		ID                 string
		Count, First, Last int
	}
	err := store.Reader().SelectContext(t.Context(), &rows, `SELECT concat_ws(' ', user, name, message, code) AS id,
		count, first_at AS first, at AS last FROM refused_write`)
	got := map[string]tally{}
	for _, row := range rows {
		got[row.ID] = tally{row.Count, row.First, row.Last}
	}
	if diff := cmp.Diff(want, got); err != nil || diff != "" || len(rows) != len(want) {
		t.Errorf("%d rows, error %v, -want +got:\n%s", len(rows), err, diff)
	}
}

func TestAFloodIsBoundedAndLeavesRoomForOthers(t *testing.T) {
	const fileBytes = `SELECT (page_count - freelist_count) * page_size
		FROM pragma_page_count, pragma_freelist_count, pragma_page_size`
	recorder, store := newRecorder(t)
	empty := number(t, store, fileBytes)
	const rounds, perRound = 40, 300
	for round := range rounds {
		for i := range perRound {
			at := round*perRound + i
			refuse(recorder, at, "flood", fmt.Sprint(at), strings.Repeat("é", 10<<(round%11)), 422)
		}
		refuse(recorder, (round+1)*perRound, "steady", "web", "exceeded quota", 403)
		recorder.Flush(t.Context())
	}
	if got := number(t, store, `SELECT count FROM refused_write WHERE user = 'steady'`); got != rounds {
		t.Errorf("another user's refusal was counted %d times, want %d", got, rounds)
	}
	// SQLite's pages are not full.
	if grown := number(t, store, fileBytes) - empty; grown > 8<<20 || grown < 2<<20 {
		t.Errorf("the table takes %d bytes", grown)
	}
	if oldest := number(t, store, `SELECT min(at) FROM refused_write`); oldest == 0 {
		t.Error("the oldest row was kept")
	}
}

func TestMessage(t *testing.T) {
	patch := metav1.StatusCause{Field: "patch", Message: `Invalid value: "{\"data\":\"hunter2\"}": unknown field "x"`}
	for name, c := range map[string]struct {
		write  refusals.Write
		status metav1.Status
		want   string
	}{
		"generated name": {
			refusals.Write{Name: "web-*"},
			metav1.Status{Message: `pods "web-x2x4k" is forbidden`, Details: &metav1.StatusDetails{Name: "web-x2x4k"}},
			`pods "web-*" is forbidden`,
		},
		"patched object": {
			refusals.Write{Name: "web"},
			metav1.Status{Message: patch.Message, Details: &metav1.StatusDetails{Causes: []metav1.StatusCause{patch}}},
			`unknown field "x"`,
		},
		"Secret": {
			refusals.Write{Name: "db", Confidential: true},
			metav1.Status{Code: 403, Message: "hunter2", Details: &metav1.StatusDetails{Causes: []metav1.StatusCause{patch, patch}}},
			"Forbidden: patch (the message is not kept, because it could quote a secret)",
		},
	} {
		if got := c.write.Message(&c.status); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
