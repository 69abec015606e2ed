package ripple_test

import (
	"context"
	"errors"
	"regexp"
	"strings"
	"testing"

	"github.com/jmoiron/sqlx"

	"kuberow/sqlstore"
	"kuberow/walkthrough/inspect/ripple"
)

func TestDeletionWithUnusualHistory(t *testing.T) {
	const (
		key         = "/registry/secrets/default/s"
		plain       = `{"kind":"Secret","metadata":{"finalizers":["a/b"]}}`
		terminating = `{"kind":"Secret","metadata":{"finalizers":["a/b"],"deletionTimestamp":"2026-01-01T00:00:00Z"}}`
		encrypted   = "k8s:enc:aescbc:v1:key:\xff"
	)
	by := func(user, verb, value string) a { return a{sqlstore.Request{User: user, Verb: verb}, key, value} }
	for name, c := range map[string]struct {
		writes    []a
		why, view string
	}{
		"immediate": {
			[]a{by("ann", "create", plain), by("bob", "delete", "")},
			`^  secrets\S+ +deleted .* by bob .*\n$`, "requested  bob",
		},
		"imported while terminating": {
			[]a{by("ann", "import", terminating), by("bob", "patch", "")},
			`^Who requested the deletion is not .*\n\nHeld .*\n.* by bob`, "requested  ,released a/b bob",
		},
		"encrypted": {
			[]a{by("ann", "create", encrypted), by("alice", "delete", encrypted), by("bob", "patch", "")},
			`by alice .*\n\nHeld by an unknown finalizer.*\n.* by bob`, "requested  alice,released unknown finalizer bob",
		},
		"damaged while terminating": {
			[]a{by("ann", "create", plain), by("alice", "delete", terminating), by("bob", "put", "{")},
			`by alice .*\n\nStill held by the finalizer a/b`, "requested  alice,held a/b ",
		},
		"created again": {
			[]a{by("ann", "create", plain), by("al", "delete", terminating), by("bo", "patch", ""), by("cem", "create", plain)},
			`^  secrets\S+ +created .* by cem .*\n$`, "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWritten(t)
			err := w.WithWriter(t.Context(), func(ctx context.Context, db *sqlx.Conn) error {
				_, err := db.ExecContext(ctx, `INSERT INTO resource VALUES ('/registry/secrets/', '', 'secrets')`)
				return err
			})
			if err != nil {
				t.Fatal(err)
			}
			w.write(c.writes...)
			var why strings.Builder
			sections, err := ripple.Explain(t.Context(), w.Reader(), key)
			if err := errors.Join(err, ripple.PrintSections(sections, 0, &why)); err != nil {
				t.Fatal(err)
			}
			if !regexp.MustCompile(c.why).MatchString(why.String()) {
				t.Errorf("want %q in:\n%s", c.why, &why)
			}
			var view []string
			err = w.Reader().Select(&view, `SELECT printf('%s %s %s', stage, held_by, user) FROM why_deleted`)
			if got := strings.Join(view, ","); err != nil || got != c.view {
				t.Errorf("why_deleted has %q, %v; want %q", got, err, c.view)
			}
		})
	}
}
