package sqlstore_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"kuberow/sqlstore"
)

// doMany applies commands in one transaction.
func (d *db) doMany(count int, command func(i int) *sqlstore.Command) {
	d.t.Helper()
	tx, err := d.Begin(d.t.Context())
	must(d.t, err)
	defer tx.Rollback()
	for i := range count {
		tx.Apply(tx.Applied()+1, command(i))
	}
	must(d.t, tx.Commit())
}

// The reference is the growth of the file.
func TestTheLimitOnBytesIsTheSizeInTheFile(t *testing.T) {
	for _, largest := range []int{10, 600, 2000, 5000, 20_000} {
		t.Run(fmt.Sprint("values up to ", largest), func(t *testing.T) {
			d := open(t)
			size := func() (bytes int64) {
				must(t, d.Reader().Get(&bytes, `SELECT page_count * page_size FROM pragma_page_count, pragma_page_size`))
				return bytes
			}
			random := rand.New(rand.NewPCG(1, uint64(largest)))
			write := func(int) *sqlstore.Command {
				path := fmt.Sprint("pods/default/web-5d8f7c9b6-", random.IntN(20))
				command := txn(put("/registry/"+path, strings.Repeat("x", largest/4+random.IntN(largest*3/4))))
				command.Request = sqlstore.Request{
					At: 1.8e18, User: "system:node:node-1", Agent: "kubelet", Verb: "patch", Path: "/api/v1/" + path,
				}
				return command
			}
			d.doMany(100, write)
			before := size()
			const count = 1000
			d.doMany(count, write)
			keep := sqlstore.Retention{Revisions: 1e6, Bytes: (size() - before) / 2}
			limit, err := d.RetentionRevision(t.Context(), keep)
			must(t, err)
			history, err := d.HistoryRevision(t.Context(), keep)
			must(t, err)
			t.Log(d.Revision() - limit)
			if kept := d.Revision() - limit; kept < count*0.42 || kept > count*0.58 || history != limit {
				t.Errorf("half of the bytes of %d revisions keep %d, or %d without heartbeats", count, kept,
					d.Revision()-history)
			}
		})
	}
}

func TestOldHeartbeatsAreCompactedBeforeTheLimits(t *testing.T) {
	const count = 12_000
	const labMarker = "/registry/configmaps/kube-public/lab"
	d := open(t)
	edit := d.do(txn(put("a", "first")))
	d.do(txn(put("a", "second")))
	d.doMany(count, func(int) *sqlstore.Command {
		command := txn(put(leaseKey, ""))
		command.Request.Verb = "update"
		return command
	})
	keep := sqlstore.Retention{Revisions: 100_000, Bytes: 256 << 20}
	compactionAt := func(age time.Duration) int64 {
		command := txn(put("b", ""))
		command.Request.At = int64(age)
		d.do(command)
		revision, err := d.RetentionRevision(t.Context(), keep)
		must(t, err)
		return revision
	}
	if got := compactionAt(time.Hour); got != 0 {
		t.Errorf("the last hour is compacted up to revision %d", got)
	}
	revision := compactionAt(time.Hour + time.Second)
	if want := edit.Revision + 1 + count - 10_000; revision != want {
		t.Errorf("compacts to revision %d, want %d", revision, want)
	}
	d.do(txn(put(labMarker, `{"data": {"student": "ada"}}`)))
	if got := compactionAt(2 * time.Hour); got != 0 {
		t.Errorf("a lab is compacted up to revision %d", got)
	}

	history, err := d.HistoryRevision(t.Context(), keep)
	must(t, err)
	d.do(&sqlstore.Command{Compact: &sqlstore.Compact{Revision: revision, History: &history}})
	// The last heartbeat before the compaction still has its row, but other members may have deleted it.
	for cause, want := range map[int64]int64{edit.Revision: edit.Revision, revision: 0} {
		effect := txn(put("c", ""))
		effect.Request.Cause = sqlstore.Cause{Revision: cause, ID: cause - 1}
		d.do(effect)
		if got := d.rows(`SELECT cause_revision || '' FROM request ORDER BY id DESC LIMIT 1`); got[0] != fmt.Sprint(want) {
			t.Errorf("the cause at revision %d is stored as %s, want %d", cause, got[0], want)
		}
	}
}
