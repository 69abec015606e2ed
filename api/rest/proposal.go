package rest

import (
	"context"

	"kuberow/sqlstore"
)

// Proposal marks a request as that of a row in the table proposal, so that its write also finishes the row.
// What admission writes on the way, such as the usage of a quota, does not.
type Proposal struct {
	ID int64
	// Check, if set, can reject an update by the value that it would store.
	Check func(value []byte) error
}

type proposalKey struct{}

// WithProposal returns the context for a proposal's request.
func WithProposal(ctx context.Context, p *Proposal) context.Context {
	return context.WithValue(ctx, proposalKey{}, p)
}

// ProposalFrom returns nil for any other request.
func ProposalFrom(ctx context.Context) *Proposal {
	p, _ := ctx.Value(proposalKey{}).(*Proposal)
	return p
}

// submit sends the op's command to the log.
func (o *op) submit(cmd *sqlstore.Command) (*sqlstore.Result, error) {
	ctx := o.Ctx
	if o.proposal == nil {
		return o.rest.Proposer.Propose(ctx, cmd)
	}
	if err := o.rest.Store.ClaimProposal(ctx, o.proposal.ID, cmd); err != nil {
		return nil, err
	}
	if cmd.Proposal != 0 { // a single member has no fence, so it must learn the outcome
		ctx = context.WithoutCancel(ctx)
	}
	res, err := o.rest.Proposer.Propose(ctx, cmd)
	if err == nil && res.Succeeded {
		o.proposal = nil // a deletion may write twice
	}
	return res, err
}
