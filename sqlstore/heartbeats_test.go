package sqlstore_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"

	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
)

const leaseKey, nodeKey = "/registry/leases/kube-node-lease/w", "/registry/minions/w"

// writeAs updates a key as a kubelet does, or as kubectl does if command is set.
func (d *db) writeAs(command, key, value string) int64 {
	cmd := txn(put(key, value))
	cmd.Request.Verb = "update"
	cmd.Request.User = "system:node:w"
	cmd.Request.Path = key + "/status"
	cmd.Request.Command = command
	return d.do(cmd).Revision
}

func (d *db) compactHeartbeats(keep int64) {
	d.t.Helper()
	history, err := d.HistoryRevision(d.t.Context(), sqlstore.Retention{Revisions: keep, Bytes: 1 << 20})
	must(d.t, err)
	d.do(&sqlstore.Command{Compact: &sqlstore.Compact{Revision: d.Revision(), History: &history}})
	d.sweep(7)
}

func TestHeartbeatsLeaveOtherChangesInTheHistory(t *testing.T) {
	d := open(t)
	beats := func(name string) {
		for i := range 20 {
			d.writeAs("", leaseKey, fmt.Sprint(name, i))
			d.writeAs("", nodeKey, fmt.Sprint(name, i))
		}
	}
	first := d.writeAs("kubectl apply", "a", "first")
	beats("early")
	d.writeAs("kubectl label", nodeKey, "labelled")
	d.writeAs("kubectl apply", "a", "second")
	beats("late")
	d.compactHeartbeats(3)
	const values = `SELECT CAST(value AS TEXT) FROM kv ORDER BY id`
	want := []string{"first", "early0", "early0", "early19", "labelled", "second", "late0", "late19", "late19"}
	if got := d.rows(values); !slices.Equal(got, want) {
		t.Errorf("kept %q, want %q", got, want)
	}
	must(t, sqlstore.Fork(t.Context(), d.Path(), filepath.Join(t.TempDir(), "fork.db"), first, nil))
	_, _, err := d.Get(t.Context(), "a", first)
	wantCode(t, err, sqlstore.CodeCompacted)

	d.writeAs("kubectl apply", "a", "third")
	d.compact(d.Revision())
	d.sweep(7)
	if got, want := d.rows(values), []string{"late19", "late19", "third"}; !slices.Equal(got, want) {
		t.Errorf("a plain compaction kept %q, want %q", got, want)
	}
}

func TestHistoryStaysBoundedAmongHeartbeats(t *testing.T) {
	const keep = 5
	d := open(t)
	random := rand.New(rand.NewPCG(1, 2))
	var changes []string
	for i := range 300 {
		key := []string{leaseKey, nodeKey}[random.IntN(2)]
		command := ""
		switch random.IntN(20) {
		case 0:
			d.do(txn(del(key)))
		case 1, 2:
			command = "kubectl edit"
			changes = append(changes, fmt.Sprint(i))
		}
		d.writeAs(command, key, fmt.Sprint(i))
		if i%60 != 59 {
			continue
		}
		d.compactHeartbeats(keep)
		storetest.Check(t, d.Store)
		kept := d.rows(`SELECT coalesce(CAST(value AS TEXT), '') FROM kv`)
		if !slices.Contains(kept, changes[len(changes)-1]) || len(kept) > 4*keep+6 {
			t.Fatalf("after the changes %q, kept %q", changes, kept)
		}
	}
}

func TestEveryRevisionOfTheHistoryHasItsNodes(t *testing.T) {
	d := open(t)
	for i := range 10 {
		d.writeAs("kubectl apply", "a", fmt.Sprint(i))
		d.writeAs("", nodeKey, fmt.Sprint("beat", i))
	}
	d.compactHeartbeats(3)
	const oldest = `SELECT CAST(value AS TEXT) FROM kv WHERE key = '` + nodeKey + `'
		AND mod_revision <= (SELECT value + 0 FROM setting WHERE name = 'history-revision')`
	if got := d.rows(oldest); !slices.Equal(got, []string{"beat5"}) {
		t.Errorf("at the oldest revision, the Node is %q, want beat5", got)
	}
}

func TestALeaseThatAnUpdateDeletedKeepsItsLastValue(t *testing.T) {
	d := open(t)
	for i := range 4 {
		d.writeAs("", leaseKey, fmt.Sprint(i))
	}
	finalize := txn(del(leaseKey))
	finalize.Request.Verb = "update"
	d.do(finalize)
	d.compactHeartbeats(3)
	const values = `SELECT coalesce(CAST(value AS TEXT), 'deleted') FROM kv ORDER BY id`
	if got, want := d.rows(values), []string{"0", "3", "deleted"}; !slices.Equal(got, want) {
		t.Errorf("kept %q, want %q", got, want)
	}
}

func TestSparedHistoryCanBeDiscarded(t *testing.T) {
	d := open(t)
	var revisions []int64
	for i := range 4 {
		revisions = append(revisions, d.writeAs("kubectl apply", "a", fmt.Sprint(i)))
	}
	d.compactHeartbeats(10)
	wantValues := func(want ...string) {
		t.Helper()
		d.sweep(7)
		if got := d.rows(`SELECT CAST(value AS TEXT) FROM kv ORDER BY id`); !slices.Equal(got, want) {
			t.Errorf("kept %q, want %q", got, want)
		}
	}
	if res := d.compact(revisions[1]); res.Err != nil || d.CompactRevision() != revisions[3] {
		t.Errorf("a compaction below compact_revision: %v; compact_revision is %d", res.Err, d.CompactRevision())
	}
	wantValues("1", "2", "3")
	wantCode(t, d.compact(revisions[1]).Err, sqlstore.CodeCompacted)

	tx, err := d.Begin(t.Context())
	must(t, err)
	must(t, errors.Join(tx.BeginAnew(sqlstore.Bump{Revisions: 100}), tx.Commit())) // as a restore with --mark-compacted does
	wantValues("3")
}
