package sqlstore_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
)

// A fork has what lived at the revision, row by row, and goes on by itself; the original does not notice.
func TestAForkBeginsWhereItWasAskedTo(t *testing.T) {
	d := open(t)
	object := func(name, label string, owners ...string) sqlstore.Op {
		value := fmt.Sprintf(`{"kind":"ConfigMap","metadata":{"name":%q,"namespace":"default","uid":"uid-%s","labels":{"app":%q},"ownerReferences":[`, name, name, label)
		for _, uid := range owners {
			value += fmt.Sprintf(`{"uid":%q}`, uid)
		}
		op := put("/registry/configmaps/default/"+name, value+`]}}`)
		op.Object = sqlstore.ObjectRef{Resource: "configmaps", Namespace: "default", Name: name, UID: "uid-" + name}
		op.Labels, op.Owners, op.Fields = []sqlstore.Pair{{Name: "app", Value: label}}, owners, []sqlstore.Pair{{Name: "of", Value: label}}
		return op
	}
	lease := d.do(&sqlstore.Command{LeaseGrant: &sqlstore.LeaseGrant{TTL: 60}}).LeaseID
	leased := put("/events/1", "binary\x00")
	leased.Lease = lease
	d.do(txn(object("a", "old"), object("gone", "old")))
	caused := txn(object("b", "old", "uid-a"))
	caused.Request.Cause = sqlstore.Cause{Revision: 2, ID: 1}
	d.do(caused)
	then := d.do(txn(leased)).Revision
	want := d.all("/", then)
	d.do(txn(object("a", "new"), del("/registry/configmaps/default/gone")))
	d.do(&sqlstore.Command{LeaseRevoke: &sqlstore.LeaseRevoke{ID: lease}})
	now := d.all("/", 0)

	fork := func(revision int64) *db {
		t.Helper()
		path := filepath.Join(t.TempDir(), "new", "cluster.db")
		fields := func(_ sqlstore.ObjectRef, value []byte) ([]sqlstore.Pair, error) {
			return []sqlstore.Pair{{Name: "of", Value: "computed"}}, nil
		}
		must(t, sqlstore.Fork(t.Context(), d.Path(), path, revision, fields))
		return &db{Store: storetest.OpenWith(t, sqlstore.Options{Path: path}), t: t} // whose end checks the invariants
	}
	old := fork(then)
	if diff := cmp.Diff(want, old.all("/", 0)); diff != "" {
		t.Errorf("at revision %d (-original, +fork):\n%s", then, diff)
	}
	if got := old.all("/", 0, sqlstore.Term{Name: "app", Op: sqlstore.Is, Values: []string{"old"}}); len(got) != 3 {
		t.Errorf("a selector finds %v", got)
	}
	if got := old.all("/", 0, sqlstore.Term{Field: true, Name: "of", Op: sqlstore.Is, Values: []string{"computed"}}); len(got) != 2 { // a and gone
		t.Errorf("a field selector finds %v", got)
	}
	if owned, err := old.Owned(t.Context(), "uid-a"); err != nil || len(owned) != 1 {
		t.Errorf("uid-a owns %v, %v", shows(owned), err)
	}
	if keys, err := old.LeaseKeys(t.Context(), lease); err != nil || len(keys) != 1 {
		t.Errorf("the lease has %v, %v", keys, err)
	}
	if got := old.do(txn(put("/new", "1"))).Revision; got != then+1 {
		t.Errorf("the fork goes on with revision %d, want %d", got, then+1)
	}
	if diff := cmp.Diff(now, fork(0).all("/", 0)); diff != "" {
		t.Errorf("now (-original, +fork):\n%s", diff)
	}
	if diff := cmp.Diff(now, d.all("/", 0)); diff != "" {
		t.Errorf("the original has changed:\n%s", diff)
	}
}

// What was deleted since is in the fork, also when compaction has been there.
func TestAForkHasWhatWasDeletedSince(t *testing.T) {
	d := open(t)
	d.do(txn(put("a", "1")))
	then := d.do(txn(put("a", "2"))).Revision
	want := d.all("", then)
	d.do(txn(del("a")))
	d.compact(then)
	d.sweep(10)
	path := filepath.Join(t.TempDir(), "cluster.db")
	must(t, sqlstore.Fork(t.Context(), d.Path(), path, then, nil))
	fork := &db{Store: storetest.OpenWith(t, sqlstore.Options{Path: path}), t: t}
	if diff := cmp.Diff(want, fork.all("", 0)); diff != "" {
		t.Error(diff)
	}
}

func TestAForkThatCannotBeLeavesNothing(t *testing.T) {
	d := open(t)
	for i := range 5 {
		d.do(txn(put("/a", fmt.Sprint(i))))
	}
	d.do(&sqlstore.Command{Compact: &sqlstore.Compact{Revision: 4}})
	path := filepath.Join(t.TempDir(), "cluster.db")
	for revision, want := range map[int64]sqlstore.Code{3: sqlstore.CodeCompacted, 99: sqlstore.CodeFuture} {
		if err := sqlstore.Fork(t.Context(), d.Path(), path, revision, nil); sqlstore.CodeOf(err) != want {
			t.Errorf("revision %d: %v, want %s", revision, err, want)
		}
		if left, _ := filepath.Glob(path + "*"); len(left) > 0 {
			t.Errorf("revision %d leaves %v", revision, left)
		}
	}
	must(t, os.WriteFile(path, []byte("mine"), 0o600))
	if err := sqlstore.Fork(t.Context(), d.Path(), path, 0, nil); sqlstore.CodeOf(err) != sqlstore.CodeExists {
		t.Errorf("over a file: %v", err)
	}
}

func TestForkCopiesValuesThatSQLiteCannotParse(t *testing.T) {
	d := open(t)
	const prefix = "/registry/things/"
	deep := put(prefix+"deep", `{"metadata":{"name":"deep","labels":{"a":"b"}},"spec":`+
		strings.Repeat("[", 1500)+strings.Repeat("]", 1500)+`}`)
	deep.Object = sqlstore.ObjectRef{Resource: "things", Name: "deep"}
	deep.Labels = []sqlstore.Pair{{Name: "a", Value: "b"}}
	ops := []sqlstore.Op{deep, put(prefix+"text", "hello"), put(prefix+"blob", "\x00\xff"), put(prefix+"empty", ""),
		put(prefix+"mistyped", `{"metadata":{"name":"mistyped","labels":[null]}}`)}
	for _, revision := range []int64{d.do(txn(ops...)).Revision, d.do(txn(ops...)).Revision} {
		path := filepath.Join(t.TempDir(), "cluster.db")
		must(t, sqlstore.Fork(t.Context(), d.Path(), path, revision, nil))
		fork := &db{Store: storetest.OpenWith(t, sqlstore.Options{Path: path}), t: t}
		if diff := cmp.Diff(d.all("/", revision), fork.all("/", 0)); diff != "" {
			t.Errorf("revision %d: %s", revision, diff)
		}
		if got := fork.all("/", 0, sqlstore.Term{Name: "a", Op: sqlstore.Exists}); len(got) != 1 {
			t.Errorf("revision %d: the selector matches %d keys, want 1", revision, len(got))
		}
	}
}

func TestForkOfAnEmptyStore(t *testing.T) {
	path := filepath.Join(t.TempDir(), "cluster.db")
	must(t, sqlstore.Fork(t.Context(), open(t).Path(), path, 0, nil))
	if got := storetest.OpenWith(t, sqlstore.Options{Path: path}).Revision(); got != 1 {
		t.Errorf("revision %d, want 1", got)
	}
}

// A fork copies the indexes of selectors in one of two ways, depending on how many of their rows it needs.
func TestEveryForkSelectsWhatTheOriginalDid(t *testing.T) {
	d := open(t)
	red := sqlstore.Term{Name: "color", Op: sqlstore.Is, Values: []string{"red"}}
	want := map[int64][]string{}
	for i := range 12 {
		name := fmt.Sprint(i % 9)
		color := []string{"red", "blue"}[i%2]
		op := put("/registry/configmaps/default/"+name,
			fmt.Sprintf(`{"metadata":{"name":%q,"namespace":"default","labels":{"color":%q}}}`, name, color))
		op.Object = sqlstore.ObjectRef{Resource: "configmaps", Namespace: "default", Name: name}
		op.Labels = []sqlstore.Pair{{Name: "color", Value: color}}
		revision := d.do(txn(op)).Revision
		want[revision] = d.all("/", 0, red)
	}
	for revision := range want {
		path := filepath.Join(t.TempDir(), "cluster.db")
		must(t, sqlstore.Fork(t.Context(), d.Path(), path, revision, nil))
		fork := &db{Store: storetest.OpenWith(t, sqlstore.Options{Path: path}), t: t}
		if diff := cmp.Diff(want[revision], fork.all("/", 0, red)); diff != "" {
			t.Errorf("at revision %d (-original, +fork):\n%s", revision, diff)
		}
	}
}
