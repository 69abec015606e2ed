package api

// SQLite does not tell where a transaction ends, so all rows that are pending together are one batch. Raft has no
// transaction for several requests either. Dry runs and the order of the statements take its place:
//
//   - A statement with several rows is tried as a dry run first, and is refused as a whole.
//   - Statements that delete come last, unless a later one needs them. Any refusal refuses them too.

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"kuberow/sqlstore"
)

// A batch is the rows that were pending at one moment.
type batch struct {
	server  *Server
	turn    func(do func())
	resumed bool // see attempt

	queue []statement
}

// A statement is the consecutive rows with the same command and run.
type statement struct {
	ids     []int64
	deletes bool     // objects or labels
	keys    []string // of the objects that it deletes, or else of those that it does not expect to exist
}

// run finishes every row, or returns an error that may pass.
func (b *batch) run(ctx context.Context, ids []int64) error {
	statements, err := b.read(ctx, ids)
	if err != nil {
		return err
	}
	b.queue = postponeDeletions(statements)
	lookedAhead := false
	for len(b.queue) > 0 {
		next := b.queue[0]
		judged := next.ids
		if next.deletes {
			judged = nil
		}
		if next.deletes && !lookedAhead { // the first deletion needs all that follows to succeed
			lookedAhead = true
			for _, s := range b.queue {
				judged = append(judged, s.ids...)
			}
		}
		var refusal *sqlstore.Outcome
		if len(judged) > 1 {
			b.turn(func() { refusal, err = b.server.judge(ctx, judged) })
		}
		if err == nil && refusal == nil {
			refusal, err = b.apply(ctx, next)
		}
		switch {
		case err != nil:
		case refusal != nil:
			err = b.refuse(ctx, *refusal)
		default:
			b.queue = b.queue[1:]
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// read groups the rows, and finishes those that a trigger has refused. It keeps no values, which may be large.
func (b *batch) read(ctx context.Context, ids []int64) (all []statement, _ error) {
	var last sqlstore.Proposal
	var refused []sqlstore.Outcome
	for _, id := range ids {
		p, pending, err := b.server.Store.Proposal(ctx, id)
		if err != nil {
			return nil, err
		}
		if !pending {
			continue
		}
		if p.Error != "" {
			refused = append(refused, sqlstore.Outcome{ID: id, Refusal: p.Error})
			continue
		}
		deletes := p.Verb == "delete" || strings.HasPrefix(p.Command, "DELETE ")
		if p.Run == "" || p.Run != last.Run || p.Command != last.Command || deletes != all[len(all)-1].deletes {
			all = append(all, statement{deletes: deletes})
		}
		last = p
		s := &all[len(all)-1]
		s.ids = append(s.ids, id)
		if to, err := b.server.target(p); err == nil && (deletes || p.Verb != "update") {
			s.keys = append(s.keys, claimedKey(to))
		}
	}
	if len(refused) > 0 {
		return all, b.server.Store.FinishProposals(ctx, refused...)
	}
	return all, nil
}

// claimedKey is what a new object may need a deletion to free. All Services compete for addresses and ports.
func claimedKey(to place) string {
	if isService(to) {
		return to.resource.Prefix
	}
	return to.key
}

// postponeDeletions keeps the order among the statements that delete, and among the others.
func postponeDeletions(statements []statement) (ordered []statement) {
	var postponed []statement
	freed := map[string]bool{}
	for _, s := range statements {
		if s.deletes {
			postponed = append(postponed, s)
			for _, key := range s.keys {
				freed[key] = true
			}
			continue
		}
		if slices.ContainsFunc(s.keys, func(key string) bool { return freed[key] }) {
			ordered = append(ordered, postponed...)
			postponed = nil
			clear(freed)
		}
		ordered = append(ordered, s)
	}
	return append(ordered, postponed...)
}

// apply carries out a statement's rows until one is refused.
func (b *batch) apply(ctx context.Context, s statement) (*sqlstore.Outcome, error) {
	store := b.server.Store
	for _, id := range s.ids {
		p, pending, err := store.Proposal(ctx, id)
		if err != nil {
			return nil, err
		}
		if !pending {
			continue
		}
		a := attempt{Proposal: p, server: b.server, resumed: b.resumed}
		b.turn(func() {
			a.header = b.server.proposals.statements.headerFor(p, store.Revision())
			err = a.carryOut(ctx)
		})
		if err != nil {
			// A request can fail after its write, which has then finished the row.
			if _, pending, readErr := store.Proposal(ctx, id); readErr != nil {
				return nil, readErr
			} else if pending || later(err) {
				return a.refusal(err)
			}
		}
		if err := store.FinishProposals(ctx, sqlstore.Outcome{ID: id, Key: a.Key}); err != nil { // if it wrote nothing
			return nil, err
		}
	}
	return nil, nil
}

// refusal turns an attempt's error into its outcome, unless the error may pass.
func (a *attempt) refusal(err error) (*sqlstore.Outcome, error) {
	if later(err) {
		return nil, err
	}
	return &sqlstore.Outcome{ID: a.ID, Key: a.Key, Refusal: reasonOf(err)}, nil
}

// refuse finishes a row, the rest of its statement and all deletions. It uses one transaction, so that no deletion
// is left pending after a crash.
func (b *batch) refuse(ctx context.Context, cause sqlstore.Outcome) error {
	reason := fmt.Sprintf("not applied, because proposal %d was refused (%.200s); "+
		"SQLite does not tell where a transaction ends, so writes that are pending together are judged together",
		cause.ID, cause.Refusal)
	// Plain sqlite3 has returned by now. The reason stays out of the log, because it may quote a Secret.
	b.server.Logger.Warn("refused an SQL write; see the table proposal", "id", cause.ID, "key", cause.Key)
	outcomes := []sqlstore.Outcome{cause}
	b.queue = slices.DeleteFunc(b.queue, func(s statement) bool {
		if !s.deletes && !slices.Contains(s.ids, cause.ID) {
			return false
		}
		for _, id := range s.ids {
			outcomes = append(outcomes, sqlstore.Outcome{ID: id, Refusal: reason})
		}
		return true
	})
	return b.server.Store.FinishProposals(ctx, outcomes...)
}
