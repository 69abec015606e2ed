package webui_test

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/jmoiron/sqlx"

	"kuberow/raftlog"
	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
	"kuberow/tables"
	"kuberow/walkthrough/inspect/webui"
)

// told is what three members say of their logs.
type told struct {
	mu  sync.Mutex
	say map[uint64]*raftlog.Excerpt // nil: it is silent
}

func (s *told) excerpt(_ context.Context, member uint64) (*raftlog.Excerpt, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if e := s.say[member]; e != nil {
		return e, nil
	}
	return nil, errors.New("it does not answer")
}

// has makes a member say that its log has entries of these terms from index 2 on.
func (s *told) has(member, leader, commit uint64, terms ...uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	e := &raftlog.Excerpt{Member: member, Leader: leader, Term: terms[len(terms)-1], Commit: commit, Applied: commit}
	for i, term := range terms {
		e.Entries = append(e.Entries, raftlog.Gist{Index: uint64(i + 2), Term: term, Op: "put", Key: fmt.Sprint("/registry/configmaps/default/of-term-", term)})
	}
	s.say[member] = e
}

func TestTheMembersLogsStandSideBySide(t *testing.T) {
	store := storetest.Open(t)
	if err := raftlog.Found(t.Context(), store, 1, []sqlstore.Member{{ID: 1, Name: "one"}, {ID: 2, Name: "two"}, {ID: 3, Name: "three"}}); err != nil {
		t.Fatal(err)
	}
	if err := store.WithWriter(t.Context(), func(ctx context.Context, db *sqlx.Conn) error { return tables.Install(ctx, db) }); err != nil {
		t.Fatal(err)
	}
	tx, err := store.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer tx.Rollback()
	for i, who := range []sqlstore.Request{{At: 1e9, User: "system:apiserver", Verb: "create"}, {At: 2e9, User: "admin", Agent: "kubectl", Command: "kubectl create", Verb: "create"}} {
		key := fmt.Sprint("/registry/configmaps/default/", i)
		res := tx.Apply(uint64(i+2), &sqlstore.Command{Request: who, Txn: &sqlstore.Txn{Then: []sqlstore.Op{{Type: sqlstore.OpPut, Key: key, Value: []byte(`{"kind":"ConfigMap"}`)}}}})
		if err := errors.Join(res.Err, tx.Exec(`INSERT INTO raft_log (idx, term, type, op, key) VALUES (?, 1, 'normal', 'put', ?)`, i+2, key)); err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(tx.Exec(`UPDATE raft_state SET commit_index = 3`), tx.Commit()); err != nil {
		t.Fatal(err)
	}
	members := &told{say: map[uint64]*raftlog.Excerpt{}}
	for id := uint64(1); id <= 3; id++ {
		members.has(id, 1, 4, 1, 1, 1)
	}
	ctx, cancel := context.WithCancel(t.Context())
	server := httptest.NewServer(webui.New(ctx, webui.Config{Store: store, Excerpt: members.excerpt}).Handler())
	t.Cleanup(func() { cancel(); server.Close() })

	b := open(t, server.URL+"/")
	b.until(`document.querySelectorAll('.lane .entry.applied').length === 9 && !playing`)
	if got := b.ask(`[...document.querySelectorAll('.lane > span')].map(e => e.textContent.trim()).join()`); got != "one leader, term 1,two,three," {
		t.Errorf("the lanes are called %s", got)
	}
	// one is cut off, and goes on; the others have a leader of their own
	members.has(1, 1, 4, 1, 1, 1, 1, 1)
	members.has(2, 2, 6, 1, 1, 1, 2, 2, 2)
	members.has(3, 2, 5, 1, 1, 1, 2, 2)
	b.until(`document.querySelectorAll('.lane .entry').length === 16`)
	if got := b.ask(`[...document.querySelectorAll('.entry.odd')].map(e => e.dataset.entry).join()`); got != "5-1,6-1" {
		t.Errorf("the entries that differ are %s", got)
	}
	if got := b.ask(`document.querySelector('#led').textContent`); !strings.HasPrefix(got, "Member one and member two each claim to be the leader") {
		t.Errorf("the page says %s", got)
	}
	for _, width := range []int64{1440, 1024, 700, 390} {
		b.do(chromedp.EmulateViewport(width, 900))
		b.until(`sizes.window === innerWidth && document.documentElement.scrollWidth <= innerWidth`)
		if got := b.ask(`[2, 3, 4, 5, 6].filter(i => new Set([...document.querySelectorAll('.lane [data-entry^="' + i + '-"]')].map(e => e.style.translate)).size !== 1).join()`); got != "" {
			t.Errorf("%d pixels wide: the entries %s are not below each other", width, got)
		}
	}
	members.mu.Lock()
	members.say[3] = nil
	members.mu.Unlock()
	b.until(`document.querySelector('.lane:nth-child(3)').classList.contains('silent')`)
	if got := b.ask(`document.querySelectorAll('.lane:nth-child(3) .entry').length`); got != "5" {
		t.Errorf("a silent member has %s entries, want the 5 that it had", got)
	}
	// one hears of the new leader: what it had written alone gives way, and stays in sight
	members.has(1, 2, 6, 1, 1, 1, 2, 2, 2)
	members.mu.Lock()
	members.say[1].Overwritten = []raftlog.Gist{{Index: 6, Term: 1, Op: "put"}, {Index: 5, Term: 1, Op: "put"}}
	members.mu.Unlock()
	b.until(`document.querySelectorAll('.lane:nth-child(1) .gone').length === 2`)
	for entry, want := range map[string]string{"3-1": "created /registry/configmaps/default/1", "5-1": "Not yet applied"} {
		b.do(chromedp.Evaluate[chromedp.Void](`document.querySelector('[data-entry="` + entry + `"]').click()`))
		b.until(`document.querySelector('#row').textContent.includes('` + want + `')`)
	}
}
