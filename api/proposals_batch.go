package api

// SQLite does not tell where a transaction ends, so all rows that are pending together are one batch. Raft has no
// transaction for several requests either. A dry run of the whole batch takes its place: one refusal refuses all rows.
// The rows that pass are marked as accepted, so that after a crash they are finished without those of a later batch.

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"kuberow/sqlstore"
)

// maxNamedWrites limits how many applied writes a refusal lists.
const maxNamedWrites = 10

// A batch is the rows that were pending at one moment.
type batch struct {
	server  *Server
	turn    func(do func())
	resumed bool // see attempt

	ids       []int64
	continued bool     // an earlier run has accepted the rows, and may have applied others
	applied   []string // keys
}

// run finishes every row of the batch, or returns an error that may pass.
func (b *batch) run(ctx context.Context, pending []int64) error {
	refusal, err := b.read(ctx, pending)
	if err == nil && refusal == nil && !b.continued && len(b.ids) > 1 {
		refusal, err = b.accept(ctx)
	}
	if err == nil && refusal == nil {
		refusal, err = b.apply(ctx, b.ids)
	}
	if err != nil || refusal == nil {
		return err
	}
	return b.refuse(ctx, *refusal)
}

// read chooses the rows, and returns the first that a trigger has refused. It keeps no values, which may be large.
func (b *batch) read(ctx context.Context, ids []int64) (refusal *sqlstore.Outcome, _ error) {
	var accepted []int64
	var refused *sqlstore.Proposal
	var failedStatements []sqlstore.Outcome
	for _, id := range ids {
		p, pending, err := b.server.Store.Proposal(ctx, id)
		switch {
		case err != nil:
			return nil, err
		case !pending:
		case p.Accepted:
			accepted = append(accepted, id)
		case p.Error != "" && p.Key == "": // it stands for no write, and its client has had the error
			failedStatements = append(failedStatements, sqlstore.Outcome{ID: id, Refusal: p.Error})
		default:
			b.ids = append(b.ids, id)
			if p.Error != "" && refused == nil {
				refused = &p
			}
		}
	}
	if len(accepted) > 0 {
		b.ids = accepted
		b.continued = true
		return nil, nil
	}
	if refused != nil {
		refusal = &sqlstore.Outcome{ID: refused.ID, Refusal: refused.Error}
		b.server.recordProposal(refused, "", errors.New(refused.Error))
	}
	if len(failedStatements) > 0 {
		return refusal, b.server.Store.FinishProposals(ctx, failedStatements...)
	}
	return refusal, nil
}

// accept tries all rows as dry runs. If some need an object that the batch creates, such as their namespace, it creates
// that first, and tries again.
func (b *batch) accept(ctx context.Context) (refusal *sqlstore.Outcome, err error) {
	for {
		var needed []int64
		b.turn(func() { needed, refusal, err = b.server.judge(ctx, b.ids) })
		if err != nil || refusal != nil {
			return refusal, err
		}
		if len(needed) == 0 {
			return nil, b.server.Store.AcceptProposals(ctx, b.ids)
		}
		if refusal, err = b.apply(ctx, needed); err != nil || refusal != nil {
			return refusal, err
		}
	}
}

// apply carries out rows until one is refused.
func (b *batch) apply(ctx context.Context, ids []int64) (*sqlstore.Outcome, error) {
	store := b.server.Store
	for _, id := range ids {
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
		b.applied = append(b.applied, a.Key)
	}
	return nil, nil
}

// refusal turns an attempt's error into its outcome, unless the error may pass.
func (a *attempt) refusal(err error) (*sqlstore.Outcome, error) {
	if later(err) {
		return nil, err
	}
	return &sqlstore.Outcome{ID: a.ID, Key: a.Key, Refusal: a.server.recordProposal(&a.Proposal, a.subresource, err)}, nil
}

// refuse finishes all rows that are left. It uses one transaction, so that none is applied after a crash.
func (b *batch) refuse(ctx context.Context, cause sqlstore.Outcome) error {
	reason := fmt.Sprintf("not applied, because proposal %d was refused (%.200s)", cause.ID, cause.Refusal)
	cause.Refusal += b.appliedWrites()
	outcomes := []sqlstore.Outcome{cause}
	for _, id := range b.ids {
		outcomes = append(outcomes, sqlstore.Outcome{ID: id, Refusal: reason})
	}
	b.server.Refusals.Flush(ctx) // a client that waits for the outcome then finds both rows
	return b.server.Store.FinishProposals(ctx, outcomes...)
}

// appliedWrites returns the end of a refusal that came too late for some rows.
func (b *batch) appliedWrites() (text string) {
	if len(b.applied) > 0 {
		text = "; already applied: " + strings.Join(b.applied[:min(len(b.applied), maxNamedWrites)], ", ")
	}
	if more := len(b.applied) - maxNamedWrites; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	if b.continued {
		text += "; the server was interrupted, so look in the table proposal for what it had applied until then"
	}
	return text
}
