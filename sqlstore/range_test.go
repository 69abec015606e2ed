package sqlstore_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"kuberow/sqlstore"
)

func TestRangeIsInKeyOrderAndHasItsEnds(t *testing.T) {
	d := open(t)
	d.do(txn(put("b", "v"), put("a/2", "v"), put("a/1", "v"), put("a", "v"), put("a0", "v"), put("ä", "v"), put("\xff\xff", "v")))
	tests := []struct {
		name string
		q    sqlstore.Query
		want []string
	}{
		{"single key", sqlstore.Query{From: "a"}, []string{"a"}},
		{"single key that is not", sqlstore.Query{From: "c"}, nil},
		{"prefix", sqlstore.Query{From: "a/", To: sqlstore.PrefixEnd("a/")}, []string{"a/1", "a/2"}},
		{"half open", sqlstore.Query{From: "a", To: "b"}, []string{"a", "a/1", "a/2", "a0"}},
		{"everything", sqlstore.Query{To: sqlstore.PrefixEnd("")}, []string{"a", "a/1", "a/2", "a0", "b", "ä", "\xff\xff"}},
		{"prefix of 0xff", sqlstore.Query{From: "\xff", To: sqlstore.PrefixEnd("\xff")}, []string{"\xff\xff"}},
		{"empty range", sqlstore.Query{From: "b", To: "a"}, nil},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			page, err := d.Range(t.Context(), test.q)
			if err != nil {
				t.Fatal(err)
			}
			var keys []string
			for _, r := range page.Rows {
				keys = append(keys, r.Key)
			}
			if diff := cmp.Diff(test.want, keys); diff != "" {
				t.Error(diff)
			}
			if test.q.To != "" {
				if n, err := d.Count(t.Context(), test.q.From, test.q.To); err != nil || n != int64(len(test.want)) {
					t.Errorf("Count = %d, %v; want %d", n, err, len(test.want))
				}
				if n, bytes, err := d.Weigh(t.Context(), test.q.From, test.q.To); err != nil || n != int64(len(test.want)) || bytes != int64(min(n, 1)) {
					t.Errorf("Weigh = %d of %d bytes, %v; want %d of one", n, bytes, err, len(test.want))
				}
			}
		})
	}
}

func TestRangeAtAnOldRevisionShowsThePast(t *testing.T) {
	d := open(t)
	d.do(txn(put("a", "1"), put("b", "1"))) // 2
	d.do(txn(put("a", "2")))                // 3
	d.do(txn(del("b")))                     // 4
	d.do(txn(put("b", "2"), put("c", "1"))) // 5
	d.do(txn(put("z", "1")))                // 6, so that 5 is the past
	past := map[int64][]string{
		1: {},
		2: {"a=1@2/2/1", "b=1@2/2/1"},
		3: {"a=2@3/2/2", "b=1@2/2/1"},
		4: {"a=2@3/2/2"},
		5: {"a=2@3/2/2", "b=2@5/5/1", "c=1@5/5/1"},
	}
	for revision, want := range past {
		if diff := cmp.Diff(want, d.all("", revision)); diff != "" {
			t.Errorf("at revision %d: %s", revision, diff)
		}
		for _, key := range []string{"a", "b", "c"} {
			kv, ok, err := d.Get(t.Context(), key, revision)
			if err != nil {
				t.Fatal(err)
			}
			inRange := false
			for _, w := range want {
				inRange = inRange || ok && w == show(kv)
			}
			if ok != inRange {
				t.Errorf("Get %s at %d gives %s, the range has %v", key, revision, show(kv), want)
			}
		}
	}
	_, err := d.Range(t.Context(), sqlstore.Query{From: "a", Revision: 7})
	wantCode(t, err, sqlstore.CodeFuture)
	_, _, err = d.Get(t.Context(), "a", 7)
	wantCode(t, err, sqlstore.CodeFuture)
}

func TestSelectorsWorkUntilTheRangeChanges(t *testing.T) {
	d := open(t)
	d.do(txn(put("a", "1"))) // 2
	d.do(txn(put("b", "1")))
	term := sqlstore.Term{Name: "app", Op: sqlstore.NotExists}
	if diff := cmp.Diff([]string{"a=1@2/2/1"}, d.all("a", 2, term)); diff != "" {
		t.Error(diff)
	}
	d.do(txn(del("a")))
	_, err := d.Range(t.Context(), sqlstore.Query{From: "a", To: "b", Revision: 2, Terms: []sqlstore.Term{term}})
	wantCode(t, err, sqlstore.CodeInvalid)
}

// A big list is read in pages, all at the revision of the first, whatever is written meanwhile.
func TestPagesContinueAtTheirRevision(t *testing.T) {
	d := open(t)
	for i := range 10 {
		d.do(txn(put(fmt.Sprint("k", i), "old")))
	}
	q := sqlstore.Query{From: "k", To: sqlstore.PrefixEnd("k"), Limit: 4, Count: true}
	var got []string
	var left []int64
	for {
		page, err := d.Range(t.Context(), q)
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range page.Rows {
			got = append(got, r.Key+string(r.Value))
		}
		left = append(left, page.Remaining)
		if !page.More {
			break
		}
		d.do(txn(put("k8", "new"), del("k9"), put("k55", "new")))
		q.From, q.Revision = sqlstore.KeyAfter(page.Rows[len(page.Rows)-1].Key), page.Revision
	}
	want := []string{"k0old", "k1old", "k2old", "k3old", "k4old", "k5old", "k6old", "k7old", "k8old", "k9old"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff([]int64{6, 2, 0}, left); diff != "" {
		t.Error(diff)
	}
}

// The rows of the past, and how many follow a page of them, are those that a full read gave when the revision was new.
func TestPagesOfThePastAreExact(t *testing.T) {
	d := open(t)
	r := rand.New(rand.NewPCG(3, 4))
	past := map[int64][]string{}
	for range 80 {
		var ops []sqlstore.Op
		for i := range 12 {
			switch key := fmt.Sprint("k", i); r.IntN(6) {
			case 0:
				ops = append(ops, del(key))
			case 1:
				ops = append(ops, put(key, "x"))
			}
		}
		d.do(txn(ops...))
		past[d.Revision()] = d.all("k", 0)
	}
	for revision, want := range past {
		for limit := 1; limit < 5; limit++ {
			q := sqlstore.Query{From: "k", To: "l", Revision: revision, Limit: limit, Count: true}
			seen := []string{}
			for more := true; more; {
				page, err := d.Range(t.Context(), q)
				must(t, err)
				seen = append(seen, shows(page.Rows)...)
				if left := len(want) - len(seen); int(page.Remaining) != left || page.More != (left > 0) {
					t.Fatalf("revision %d, limit %d: %d remain after %d rows (more: %v), want %d", revision, limit, page.Remaining, len(seen), page.More, left)
				}
				if more = page.More; more {
					q.From = sqlstore.KeyAfter(page.Rows[len(page.Rows)-1].Key)
				}
			}
			if diff := cmp.Diff(want, seen); diff != "" {
				t.Fatalf("revision %d: %s", revision, diff)
			}
		}
	}
}

func TestAPageOfLargeRowsEndsEarly(t *testing.T) {
	d := open(t)
	for i := range 10 {
		d.do(txn(put(fmt.Sprint("k", i), strings.Repeat("x", 1000))))
	}
	for bytes, want := range map[int]int{0: 8, 1: 1, 1000: 1, 1001: 2, 3000: 3, 100_000: 8} {
		page, err := d.Range(t.Context(), sqlstore.Query{From: "k", To: "l", Limit: 8, Bytes: bytes, Count: true})
		if err != nil || len(page.Rows) != want || !page.More || page.Remaining != int64(10-want) {
			t.Errorf("%d bytes: %d rows, more: %v, %d remain (%v); want %d rows", bytes, len(page.Rows), page.More, page.Remaining, err, want)
		}
	}
}

func TestKeysOnlyLeavesValuesOut(t *testing.T) {
	d := open(t)
	d.do(txn(put("a", "1")))
	page, err := d.Range(t.Context(), sqlstore.Query{From: "a", KeysOnly: true})
	if err != nil || len(page.Rows) != 1 || page.Rows[0].Value != nil || page.Rows[0].Version != 1 {
		t.Errorf("page %+v, %v", page, err)
	}
}

func TestOldRangesUseTheIndexInOrder(t *testing.T) {
	d := open(t)
	var plan []struct {
		ID, Parent, Notused int
		Detail              string
	}
	query, args := sqlstore.PastQuery(sqlstore.Query{From: "a", To: "b", Revision: 9})
	err := d.Reader().Select(&plan, `EXPLAIN QUERY PLAN `+query, args...)
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range plan {
		if strings.Contains(p.Detail, "TEMP B-TREE") {
			t.Errorf("the plan sorts: %+v", plan)
		}
	}
}

// Readers and the writer never wait for each other, and a reader sees all of a transaction or nothing.
func TestARangeIsOfOneMoment(t *testing.T) {
	d := open(t)
	d.do(txn(put("a", "0"), put("b", "0")))
	stop, readers := make(chan struct{}), make(chan error, 3)
	for range cap(readers) {
		go func() {
			for {
				page, err := d.Range(context.Background(), sqlstore.Query{From: "a", To: "c"})
				switch {
				case err != nil:
				case len(page.Rows) != 2 || page.Rows[0].ModRevision != page.Rows[1].ModRevision || page.Rows[0].ModRevision != page.Revision:
					err = fmt.Errorf("at revision %d: %v", page.Revision, shows(page.Rows))
				}
				select {
				case <-stop:
					readers <- err
					return
				default:
				}
				if err != nil {
					readers <- err
					return
				}
			}
		}()
	}
	for i := range 300 {
		d.do(txn(put("a", fmt.Sprint(i)), put("b", fmt.Sprint(i))))
	}
	close(stop)
	for range cap(readers) {
		if err := <-readers; err != nil {
			t.Error(err)
		}
	}
}
