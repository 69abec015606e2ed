package sqlstore_test

import (
	"math/rand/v2"
	"strconv"
	"testing"

	"kuberow/sqlstore"
)

// The store remembers which keys have no index rows. That must hold within a transaction, and after a rollback.
func TestIndexRowsFollowEveryWrite(t *testing.T) {
	d := open(t)
	random := rand.New(rand.NewPCG(1, 2))
	var committed indexedKey
	defer d.do(txn(del("a"))) // the final check would compare the rows with the value
	for round := range 300 {
		tx, err := d.Begin(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		key := committed
		for range 1 + random.IntN(3) {
			op := key.randomWrite(random)
			key.revision = tx.Apply(tx.Applied()+1, txn(op)).Revision
		}
		if random.IntN(4) == 0 {
			tx.Rollback()
			continue
		}
		if err := tx.Commit(); err != nil {
			t.Fatal(err)
		}
		committed = key
		var got string
		err = d.Reader().Get(&got, `SELECT coalesce(group_concat(row), '') FROM (
			SELECT 'label ' || value AS row FROM label
			UNION ALL SELECT 'field ' || value FROM field
			UNION ALL SELECT 'owner ' || uid FROM owner)`)
		if err != nil || got != key.row {
			t.Fatalf("round %d: got %q, %v; want %q", round, got, err, key.row)
		}
	}
}

// indexedKey models a key with at most one index row.
type indexedKey struct {
	row      string
	revision int64
}

func (k *indexedKey) randomWrite(random *rand.Rand) sqlstore.Op {
	op := put("a", "")
	value := strconv.Itoa(random.IntN(3))
	switch random.IntN(6) {
	case 0:
		op.Labels = []sqlstore.Pair{{Name: "n", Value: value}}
		k.row = "label " + value
	case 1:
		op.Fields = []sqlstore.Pair{{Name: "n", Value: value}}
		k.row = "field " + value
	case 2:
		op.Owners = []string{value}
		k.row = "owner " + value
	case 3:
		op.Same = k.revision
	case 4:
		op = del("a")
		k.row = ""
	default:
		k.row = ""
	}
	return op
}
