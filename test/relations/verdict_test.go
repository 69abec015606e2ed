package relations

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/jmoiron/sqlx"

	"kuberow/sqlstore"
)

// The view skips the verdicts and pairs that cannot occur. If it skipped too much, a pair would have no row.
func TestEveryPairHasOneVerdict(t *testing.T) {
	const pods = 6
	seen := outcomes{}
	rounds(t, 60, func(w *world) {
		w.addNetwork(pods)
		w.obscure()
		rows := w.query(`SELECT group_concat(quote(allowed)) FROM policy_connections
			GROUP BY from_key, to_key ORDER BY from_key, to_key`)
		if len(rows) != pods*(pods-1) || strings.Contains(strings.Join(rows, ""), ",") {
			w.fail("the pairs have the verdicts %q", rows)
		}
		for _, verdict := range rows {
			seen[verdict]++
		}
	})
	seen.require(t, "1", "0", "NULL")
}

// obscure removes at most one kind of fact that an import can lack.
func (w *world) obscure() {
	lacks := pick(w, "nothing", "policies", "labels", "addresses")
	must(w.t, w.store.WithWriter(w.t.Context(), func(ctx context.Context, db *sqlx.Conn) error {
		_, err := db.ExecContext(ctx, `DELETE FROM setting WHERE name = 'imported-from';
			INSERT INTO setting SELECT 'imported-from', 'dump.yaml' WHERE ? = 'policies'`, lacks)
		return err
	}))
	w.apply(sqlstore.Op{Type: sqlstore.OpPut, Key: "/kuberow/import/coverage",
		Value: []byte(`[{"kind":"NetworkPolicy","group":"networking.k8s.io","state":"read","namespaces":["a"]}]`)})
	for _, key := range slices.Sorted(maps.Keys(w.keys)) {
		op := w.keys[key]
		switch {
		case lacks == "labels" && op.Object.Resource == "namespaces":
			op.Labels = append(op.Labels, sqlstore.Pair{Name: "kuberow.dev/placeholder", Value: "true"})
		case lacks == "addresses" && op.Object.Resource == "pods":
			op.Value = bytes.Replace(op.Value, []byte(`"podIP":"10.112.0.`), []byte(`"podIP":"HIDDEN`), 1)
		}
		w.apply(op)
	}
}
