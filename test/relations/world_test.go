// Package relations compares the SQL views of permissions, connections and capacity with the Go code that makes those
// decisions, on seeded random clusters.
package relations

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jmoiron/sqlx"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/server/datadir"
	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
	"kuberow/tables"
)

// A world is a real store with the views, and the random numbers of one round.
type world struct {
	*rand.Rand
	t     *testing.T
	store *sqlstore.Store
	index uint64
	keys  map[string]sqlstore.Op // the objects of this round
}

// rounds calls f once for each seed. The store keeps only the objects that the round adds.
func rounds(t *testing.T, n uint64, f func(*world)) {
	w := &world{store: storetest.Open(t)}
	install := func(ctx context.Context, db *sqlx.Conn) error { return tables.Install(ctx, db) }
	must(t, w.store.WithWriter(t.Context(), install))
	for seed := range n {
		t.Run(fmt.Sprint("seed", seed), func(t *testing.T) {
			w.t = t
			w.Rand = rand.New(rand.NewPCG(seed, 0))
			for _, key := range slices.Sorted(maps.Keys(w.keys)) {
				w.apply(sqlstore.Op{Type: sqlstore.OpDelete, Key: key})
			}
			w.keys = map[string]sqlstore.Op{}
			f(w)
		})
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (w *world) apply(op sqlstore.Op) {
	tx, err := w.store.Begin(w.t.Context())
	must(w.t, err)
	w.index++
	must(w.t, tx.Apply(w.index, &sqlstore.Command{Txn: &sqlstore.Txn{Then: []sqlstore.Op{op}}}).Err)
	must(w.t, tx.Commit())
}

// add stores an object of a resource, such as roles.rbac.authorization.k8s.io.
func (w *world) add(resource string, o metav1.Object) {
	gr := schema.ParseGroupResource(resource)
	table, _ := tables.For(gr.Group, gr.Resource)
	key := path.Join(table.Prefix, o.GetNamespace(), o.GetName())
	o.SetUID(types.UID(key))
	op := sqlstore.Op{Type: sqlstore.OpPut, Key: key, Object: sqlstore.ObjectRef{
		Group: gr.Group, Resource: gr.Resource, Namespace: o.GetNamespace(), Name: o.GetName(), UID: key,
	}}
	for _, name := range slices.Sorted(maps.Keys(o.GetLabels())) {
		op.Labels = append(op.Labels, sqlstore.Pair{Name: name, Value: o.GetLabels()[name]})
	}
	var err error
	op.Value, err = json.Marshal(o)
	must(w.t, err)
	op.Fields, err = datadir.FieldsOf(op.Object, op.Value)
	must(w.t, err)
	w.keys[key] = op
	w.apply(op)
}

// query runs a query of one column, which SQLite 3.37 must answer in the same way if it has been built.
func (w *world) query(query string) (rows []string) {
	w.t.Helper()
	must(w.t, w.store.Reader().Select(&rows, query))
	if old := os.Getenv("SQLITE_337"); old != "" {
		out, err := exec.CommandContext(w.t.Context(), old, w.store.Path(), query).CombinedOutput()
		lines := strings.Split(strings.TrimSuffix(string(out), "\n"), "\n")
		if diff := cmp.Diff(rows, lines); err != nil || diff != "" {
			w.t.Errorf("%.500s\nSQLite 3.37 differs (%v):\n%s", query, err, diff)
		}
	}
	return rows
}

// fail ends the round, and prints its objects.
func (w *world) fail(format string, args ...any) {
	w.t.Helper()
	for _, key := range slices.Sorted(maps.Keys(w.keys)) {
		w.t.Logf("%s", w.keys[key].Value)
	}
	w.t.Fatalf(format, args...)
}

func pick[T any](w *world, choices ...T) T { return choices[w.IntN(len(choices))] }

// some returns between least and most values of f.
func some[T any](w *world, least, most int, f func() T) (values []T) {
	for range least + w.IntN(most-least+1) {
		values = append(values, f())
	}
	return values
}

func (w *world) words(least, most int, choices ...string) []string {
	return some(w, least, most, func() string { return pick(w, choices...) })
}

// outcomes counts the answers of the Go code. A test in which one of them is rare proves little.
type outcomes map[string]int

func (o outcomes) require(t *testing.T, names ...string) {
	t.Helper()
	t.Log(o)
	for _, name := range names {
		if o[name] < 50 {
			t.Errorf("only %d cases are %s", o[name], name)
		}
	}
}
