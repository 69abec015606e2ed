package sqlstore_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
)

// ranges are all forms of a range, with what a key must have to be inside.
var ranges = []struct {
	from, to string
	holds    func(key string) bool
}{
	{"/r/pods/", "/r/pods0", func(k string) bool { return strings.HasPrefix(k, "/r/pods/") }},
	{"/r/pods/a/", "/r/pods/a0", func(k string) bool { return strings.HasPrefix(k, "/r/pods/a/") }},
	{"/r/pods/a/1", "", func(k string) bool { return k == "/r/pods/a/1" }},
	{"/r/pods/a/2", "/r/pods/b/2", func(k string) bool { return k >= "/r/pods/a/2" && k < "/r/pods/b/2" }},
	{"/r/pods/b/1", "\x00", func(k string) bool { return k >= "/r/pods/b/1" }},
	{"", "\x00", func(string) bool { return true }},
}

// Watches of every form run beside a writer of groups. Each gets all changes of its range, once and in order, and
// whenever it says how far it is, it has given everything up to there.
func TestAWatchGivesEveryChangeOfItsRange(t *testing.T) {
	eachSource(t, func(t *testing.T, d *db) {
		const last = 400
		type claim struct {
			revision int64
			given    int
		}
		given, claims := make([][]int64, len(ranges)), make([][]claim, len(ranges))
		var all sync.WaitGroup
		for i, r := range ranges {
			w := d.Watch(r.from, r.to, 1)
			all.Go(func() {
				defer w.Stop()
				for w.Revision() < last {
					ctx, cancel := context.WithCancel(t.Context())
					if rand.IntN(2) == 0 { // one that does not wait: only asks how far it is
						cancel()
					}
					changes, err := w.Next(ctx)
					cancel()
					if err != nil && !errors.Is(err, context.Canceled) {
						t.Error(err)
						return
					}
					for _, c := range changes {
						given[i] = append(given[i], c.ID)
					}
					claims[i] = append(claims[i], claim{w.Revision(), len(given[i])})
				}
			})
		}
		r := rand.New(rand.NewPCG(1, 2))
		for d.Revision() < last-1 {
			var ops []sqlstore.Op
			for _, ns := range []string{"pods/a/", "pods/b/", "leases/a/"} {
				if r.IntN(3) == 0 {
					ops = append(ops, put(fmt.Sprint("/r/", ns, r.IntN(3)), "x"))
				}
			}
			d.do(txn(ops...))
		}
		d.do(txn(put("/r/pods/a/1", ""), put("/r/pods/a/2", ""), put("/r/pods/b/1", ""))) // wakes them all
		all.Wait()
		history, err := d.Changes(t.Context(), 1, 10_000)
		if err != nil {
			t.Fatal(err)
		}
		for i, r := range ranges {
			var want []int64
			upTo := map[int64]int{}
			for _, c := range history {
				if r.holds(c.Key) {
					want = append(want, c.ID)
				}
				upTo[c.ModRevision] = len(want)
			}
			if diff := cmp.Diff(want, given[i]); diff != "" {
				t.Errorf("%q to %q: %s", r.from, r.to, diff)
			}
			for _, c := range claims[i] {
				if c.revision > 1 && c.given != upTo[c.revision] {
					t.Errorf("%q to %q: at revision %d it had given %d changes, want %d", r.from, r.to, c.revision, c.given, upTo[c.revision])
				}
			}
		}
	})
}

func TestACommitWakesOnlyWhomItConcerns(t *testing.T) {
	d := open(t)
	watches := make([]*sqlstore.Watch, len(ranges))
	for i, r := range ranges {
		watches[i] = d.Watch(r.from, r.to, d.Revision())
		defer watches[i].Stop()
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	for _, key := range []string{"/r/pods/a/1", "/r/pods/a/9", "/r/pods/c/1", "/r/secrets/a/1", "/r/events/a/1", "other"} {
		d.do(txn(put(key, "")))
		for i, r := range ranges {
			woken, changes := len(watches[i].Woken()) > 0, 0
			for err := error(nil); err == nil; {
				var some []*sqlstore.Change
				some, err = watches[i].Next(ended)
				changes += len(some)
			}
			if changes > 0 != r.holds(key) {
				t.Errorf("%s: %q to %q got %d changes", key, r.from, r.to, changes)
			}
			narrow := r.to == "" || r.to == sqlstore.PrefixEnd(r.from)
			if narrow && woken != r.holds(key) {
				t.Errorf("%s: %q to %q woken: %v", key, r.from, r.to, woken)
			}
		}
	}
}

// A Watch of keys that seldom change is not told to list again because of what happened elsewhere.
func TestASleepingWatchIsNotOvertaken(t *testing.T) {
	d := &db{Store: storetest.OpenWith(t, sqlstore.Options{RingBytes: 1}), t: t}
	w := d.Watch("quiet", "", d.Revision())
	defer w.Stop()
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := w.Next(ended); !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	for range 10 {
		d.do(txn(put("busy", "")))
	}
	d.compact(d.Revision())
	d.do(txn(put("quiet", "")))
	changes, err := w.Next(t.Context())
	if err != nil || len(changes) != 1 || w.Revision() != d.Revision() {
		t.Errorf("%d changes, at revision %d of %d: %v", len(changes), w.Revision(), d.Revision(), err)
	}
}

// A snapshot can hold only entries that leave the revision unchanged, such as elections and compactions.
func TestAWatchGivesTheFirstCommitAfterASnapshot(t *testing.T) {
	d := open(t)
	d.do(txn(put("key", "before")))
	w := d.Watch("key", "", d.Revision())
	defer w.Stop()
	path := filepath.Join(t.TempDir(), "snapshot.db")
	if err := d.Backup(t.Context(), path); err != nil {
		t.Fatal(err)
	}
	if err := d.Install(t.Context(), path, func(*sqlstore.Tx) error { return nil }); err != nil {
		t.Fatal(err)
	}
	if changes, err := w.Poll(t.Context()); len(changes) != 0 || err != nil {
		t.Fatalf("got %d changes from the snapshot: %v", len(changes), err)
	}
	d.do(txn(put("key", "after")))
	if changes, err := w.Poll(t.Context()); len(changes) != 1 || err != nil {
		t.Errorf("got %d changes up to revision %d, want 1: %v", len(changes), w.Revision(), err)
	}
}

// A controller that saw a new namespace first would be told by admission that it does not exist.
func TestNoChangeIsGivenBeforeItsRevisionIsKnown(t *testing.T) {
	eachSource(t, func(t *testing.T, d *db) {
		before := d.Revision()
		w := d.Watch("/r/a", "", before)
		defer w.Stop()
		impatient, cancel := context.WithCancel(t.Context())
		cancel()
		err := d.Follow(t.Context(), "/r/", func(*sqlstore.KV) { // runs between COMMIT and the new revision
			if changes, _ := w.Poll(impatient); len(changes) > 0 {
				t.Errorf("got revision %d while the store is at %d", changes[0].ModRevision, d.Revision())
			}
		})
		if err != nil {
			t.Fatal(err)
		}
		d.do(txn(put("/r/a", "1")))
		if changes, err := w.Poll(t.Context()); len(changes) != 1 {
			t.Errorf("after the commit, got %d changes and the error %v", len(changes), err)
		}
	})
}
