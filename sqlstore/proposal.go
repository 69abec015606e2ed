package sqlstore

import (
	"context"
	"database/sql"
	_ "embed"
	"strings"
)

//go:embed proposal.sql
var proposalSQL string

//go:embed proposal_checks.sql
var proposalChecks string

// proposalTriggers lists the triggers of proposal.sql.
func proposalTriggers() (all []schemaObject) {
	checks := Reject("coalesce(NEW.command, 'INSERT INTO proposal')", strings.Split(proposalChecks, ";\n\n")...)
	script := strings.Replace(proposalSQL, "$checks", checks, 1)
	for text := range strings.SplitAfterSeq(strings.TrimSpace(script), "\nEND;") {
		if words := strings.Fields(text); len(words) > 0 {
			text = strings.Trim(text, "\n;")
			all = append(all, schemaObject{Type: "trigger", Name: words[2], Table: "proposal", SQL: text})
		}
	}
	return all
}

// Proposal is a pending row of the table proposal. A NULL in a column other than value and patch reads as zero.
type Proposal struct {
	ID           int64
	Key          string
	Value, Patch sql.NullString
	Verb, UID    string
	Base         int64
	Command, Run string
	Error        string // a trigger's reason to refuse it; see Reject
	Accepted     bool   // see AcceptProposals
}

// How a proposal ends.
const (
	ProposalDone    = "done"
	ProposalRefused = "refused"
)

// PendingProposals returns the IDs of all pending proposals in order. No transaction is there only in part.
func (s *Store) PendingProposals(ctx context.Context) (ids []int64, err error) {
	err = s.query(ctx, "read proposals", func(c *conn) error {
		const query = `SELECT id FROM proposal INDEXED BY proposal_pending WHERE status = 'pending' ORDER BY id`
		return c.each(query, nil, func(rows *sql.Rows) error {
			var id int64
			err := rows.Scan(&id)
			ids = append(ids, id)
			return err
		})
	})
	return ids, err
}

// Proposal reads one proposal, unless it was finished or withdrawn.
func (s *Store) Proposal(ctx context.Context, id int64) (p Proposal, pending bool, err error) {
	err = s.query(ctx, "read a proposal", func(c *conn) error {
		err := c.get(`SELECT id, key, value, patch, coalesce(verb, ''), coalesce(uid, ''), coalesce(base, 0),
			coalesce(command, ''), coalesce(run, ''), coalesce(error, ''), revision IS 0
			FROM proposal WHERE id = ? AND status = 'pending'`, []any{id},
			&p.ID, &p.Key, &p.Value, &p.Patch, &p.Verb, &p.UID, &p.Base, &p.Command, &p.Run, &p.Error, &p.Accepted)
		pending = err == nil
		if noRows(err) {
			return nil
		}
		return err
	})
	return p, pending, err
}

// AcceptProposals notes that pending proposals have passed their dry run. Until they end, their revision is 0.
func (s *Store) AcceptProposals(ctx context.Context, ids []int64) error {
	tx, err := s.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	for _, id := range ids {
		_ = tx.Exec(`UPDATE proposal SET revision = 0 WHERE id = ? AND status = 'pending'`, id) // Commit reports a failure
	}
	return tx.Commit()
}

// An Outcome finishes a proposal.
type Outcome struct {
	ID       int64
	Key      string // replaces the proposal's, unless it is empty
	Refusal  string // empty if the proposal is done
	revision int64
}

// FinishProposals records outcomes in one transaction. It skips a proposal that its own write has finished.
func (s *Store) FinishProposals(ctx context.Context, outcomes ...Outcome) error {
	tx, err := s.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	for _, o := range outcomes {
		tx.finish(o)
	}
	return tx.Commit()
}

// finish leaves a failure in the transaction.
func (tx *Tx) finish(o Outcome) {
	_ = tx.Exec(`UPDATE proposal SET key = coalesce(nullif(?2, ''), key), status = iif(?3 = '', 'done', 'refused'),
		error = nullif(?3, ''), revision = nullif(?4, 0) WHERE id = ?1 AND status = 'pending'`,
		o.ID, o.Key, o.Refusal, o.revision)
	_ = tx.Exec(eraseSecret, o.ID)
}
