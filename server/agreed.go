package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"kuberow/internal/base/dbwatch"
	"kuberow/internal/base/wakeup"
	"kuberow/server/nodes"
	"kuberow/server/settings"
	"kuberow/sqlstore"
)

// What several members must have in common, though no API object says it: which controllers run, and how far the clock was moved. Each member has
// rows of its own for it, which others may write; what they wish is put under a key of the store, which all members follow, and
// whoever leads next goes by it. A server that is alone needs no keys: its rows are the truth.

// Agreed is what these keys begin with.
const Agreed = "/kuberow/"

const (
	switchesKey = Agreed + "controllers" // {"default-scheduler":false, ...}
	clockKey    = Agreed + "clock"       // agreedClock
)

// errOvertaken says that another member changed the key first: look again.
var errOvertaken = errors.New("another member changed the key first")

// readAgreed reads a key, and leaves value alone when there is none.
func (m *member) readAgreed(ctx context.Context, key string, value any) (revision int64, err error) {
	kv, found, err := m.store.Get(ctx, key, 0)
	if err != nil || !found {
		return 0, err
	}
	if err := json.Unmarshal(kv.Value, value); err != nil {
		return 0, fmt.Errorf("read %s: %w", key, err)
	}
	return kv.ModRevision, nil
}

// agree writes a key that was last changed at a revision; 0 when there was none.
func (m *member) agree(ctx context.Context, key string, value any, revision int64) error {
	text, err := json.Marshal(value)
	if err != nil {
		return fmt.Errorf("write %s: %w", key, err)
	}
	res, err := m.proposer.Propose(ctx, &sqlstore.Command{
		Request: sqlstore.Request{At: m.clock.Now().UnixNano(), User: "system:apiserver", Agent: "kuberow", Verb: "update"},
		Txn: &sqlstore.Txn{
			Compare: []sqlstore.Compare{{Key: key, Target: sqlstore.CompareMod, Result: sqlstore.Equal, Int: revision}},
			Then:    []sqlstore.Op{{Type: sqlstore.OpPut, Key: key, Value: text}},
		},
	})
	if err != nil {
		return fmt.Errorf("write %s: %w", key, err)
	}
	if !res.Succeeded {
		return errOvertaken
	}
	return nil
}

// onCommit calls apply now and after another process writes to the database, and again until it succeeds.
func (m *member) onCommit(apply func(context.Context) error) {
	m.spawn(func(ctx context.Context) { m.commits.OnCommit(ctx, apply) })
}

// onChange is like onCommit. In a replicated cluster, new revisions and leadership changes also trigger it.
func (m *member) onChange(leader *nodes.Leader, apply func(context.Context) error) {
	if m.config.Mode != settings.Replicated {
		m.onCommit(apply)
		return
	}
	type state struct {
		commit   <-chan struct{} // replaced after each commit
		revision int64
		leads    bool
	}
	m.spawn(func(ctx context.Context) {
		for seen := (state{}); ctx.Err() == nil; {
			now := state{m.commits.Next(), m.store.Revision(), leader.Runner.Load() != nil}
			if now != seen && apply(ctx) == nil {
				seen = now
			}
			select {
			case <-now.commit:
			case <-wakeup.Next(dbwatch.PollInterval):
			case <-ctx.Done():
			}
		}
	})
}
