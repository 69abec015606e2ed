package sqlshell

// A write to a view only adds proposals. The shell waits for their outcome before it runs the next statement, so that
// a script sees its own writes, and stops at a refusal.

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"kuberow/sqlstore"
)

// proposalTimeout is how long the shell waits for a running server that finishes no proposal.
const proposalTimeout = 30 * time.Second

var errRefused = errors.New("the server refused")

// changesRows matches a statement that is meant to change rows, given that it is not a SELECT.
var changesRows = regexp.MustCompile(`(?is)^(\s|--[^\n]*|/\*.*?\*/)*(INSERT|REPLACE|UPDATE|DELETE|WITH)\b`)

// write runs a statement, and notes the proposals that it adds. Their IDs alone would not tell them from those of
// another program, which may get the lock first.
func (s *Shell) write(ctx context.Context, statement string) (result, error) {
	if !changesRows.MatchString(statement) {
		return s.query(ctx, statement)
	}
	if _, err := s.file.Conn.ExecContext(ctx, sqlstore.AbortOnReject); err == nil { // not every file has proposals
		defer func() {
			_, _ = s.file.Conn.ExecContext(context.WithoutCancel(ctx), "DROP TRIGGER IF EXISTS temp.abort_on_reject")
		}()
	}
	var added []int64
	changed := false
	err := s.onChange(func(change sqlite.SQLitePreUpdateData) {
		changed = true
		if change.Op == sqlite3.SQLITE_INSERT && change.DatabaseName == "main" && change.TableName == "proposal" {
			added = append(added, change.NewRowID)
			s.file.lastProposal = change.NewRowID
		}
	})
	if err != nil {
		return result{}, err
	}
	r, err := s.query(ctx, statement)
	if err = errors.Join(err, s.onChange(nil)); err != nil {
		return r, err
	}
	if !changed {
		fmt.Fprintln(s.Stderr, "The statement changed nothing.")
	}
	s.file.proposals = append(s.file.proposals, added...)
	s.file.unannounced = s.file.unannounced || len(added) > 0
	return r, nil
}

// refuseDeletions follows each statement. Once one has failed, it refuses the open transaction, which the server cannot
// see yet, if that deletes anything.
func (s *Shell) refuseDeletions(ctx context.Context, failed bool) error {
	if !failed && !s.file.failed {
		return nil
	}
	s.file.failed = s.inTransaction(ctx)
	if failed && !s.file.failed { // the error has rolled back any transaction, and freed its IDs
		s.file.proposals = nil
	}
	if !s.file.failed || len(s.file.proposals) == 0 {
		return nil
	}
	list, _ := json.Marshal(s.file.proposals) // cannot fail
	_, err := s.file.Conn.ExecContext(ctx, `
		UPDATE main.proposal SET status = 'refused', error = 'not applied, because a statement of its transaction failed'
		WHERE id IN (SELECT e.value FROM json_each(?1) AS e) AND status = 'pending' AND EXISTS (
			SELECT * FROM main.proposal WHERE id IN (SELECT e.value FROM json_each(?1) AS e)
				AND (verb = 'delete' OR command GLOB 'DELETE *'))`, string(list))
	if err != nil {
		s.rollBack(ctx)
		return fmt.Errorf("the transaction was rolled back, because its deletions could not be refused: %w", err)
	}
	return nil
}

// CheckCommitted returns an error if closing the shell would discard writes to objects.
func (s *Shell) CheckCommitted(ctx context.Context) error {
	if len(s.file.proposals) == 0 || !s.inTransaction(ctx) {
		return nil
	}
	return errors.New("the transaction has no COMMIT, so its writes were discarded")
}

// rollBack ends the open transaction, if there is one.
func (s *Shell) rollBack(ctx context.Context) {
	_, _ = s.file.Conn.ExecContext(context.WithoutCancel(ctx), "ROLLBACK")
	s.file.proposals = nil
	s.file.failed = false
}

// hasLastProposal reports, after a rollback, whether the interruption came too late for the last write.
func (s *Shell) hasLastProposal(ctx context.Context) (committed bool) {
	const query = "SELECT EXISTS (SELECT * FROM main.proposal WHERE id = ?)"
	return s.file.lastProposal != 0 &&
		(s.file.Conn.QueryRowContext(context.WithoutCancel(ctx), query, s.file.lastProposal).Scan(&committed) != nil || committed)
}

// onChange sets the function that SQLite calls for each changed row of a table, or removes it.
func (s *Shell) onChange(hook sqlite.PreUpdateHookFn) error {
	return s.file.Conn.Raw(func(conn any) error {
		hooks, ok := conn.(interface{ RegisterPreUpdateHook(sqlite.PreUpdateHookFn) })
		if !ok {
			return errors.New("the SQLite driver cannot report changes")
		}
		hooks.RegisterPreUpdateHook(hook)
		return nil
	})
}

// An outcome is a row of the table proposal.
type outcome struct {
	key, status, reason string
	deletes, unchanged  bool
}

// reportProposals prints the outcome of this connection's proposals, once their transaction has ended.
func (s *Shell) reportProposals(ctx context.Context) error {
	if len(s.file.proposals) == 0 || s.inTransaction(ctx) {
		return nil
	}
	ids := slices.Compact(slices.Sorted(slices.Values(s.file.proposals))) // ROLLBACK TO frees an ID
	s.file.proposals = nil
	s.file.unannounced = false
	outcomes, waitErr := s.awaitOutcomes(ctx, ids)
	if waitErr == nil {
		s.file.lastProposal = 0
	}
	if len(outcomes) == 0 {
		return waitErr
	}
	table := result{columns: []string{"key", "status", "error"}}
	for _, o := range outcomes {
		table.rows = append(table.rows, []any{o.key, o.status, o.reason})
	}
	if err := s.print(ctx, table, 0); err != nil {
		return err
	}
	count := map[string]int{}
	for _, o := range outcomes {
		count[o.status]++
		if note := o.note(); note != "" {
			fmt.Fprintln(s.Stderr, note, escape(o.key))
		}
	}
	if count["pending"] > 0 && waitErr == nil {
		fmt.Fprintln(s.Stderr, "Pending proposals are applied once a server is running.")
	}
	if refused := count[sqlstore.ProposalRefused]; refused > 0 {
		return errors.Join(fmt.Errorf("%w %d of %d writes", errRefused, refused, len(outcomes)), waitErr)
	}
	return waitErr
}

// note returns what the status alone does not tell, to be followed by the key.
func (o outcome) note() string {
	switch {
	case o.status == "pending" && o.deletes:
		return "A pending proposal will delete"
	case o.status != sqlstore.ProposalDone:
		return ""
	case o.unchanged:
		return "Nothing changed in"
	case o.deletes:
		return "Deleted"
	}
	return ""
}

// inTransaction tries to begin one, which takes no lock. The driver has no other way to tell.
func (s *Shell) inTransaction(ctx context.Context) bool {
	_, err := s.file.Conn.ExecContext(context.WithoutCancel(ctx), "BEGIN; ROLLBACK")
	return err != nil
}

// awaitOutcomes returns when no proposal is pending, or no server is running. It omits those that were rolled back.
func (s *Shell) awaitOutcomes(ctx context.Context, ids []int64) (outcomes []outcome, _ error) {
	position := map[int64]int{}
	deadline := time.Now().Add(proposalTimeout)
	for first := true; ; first = false {
		rows, err := s.readOutcomes(ctx, ids)
		if err != nil {
			return outcomes, err
		}
		var pending []int64
		for _, id := range ids {
			o, found := rows[id]
			switch {
			case first && found:
				position[id] = len(outcomes)
				outcomes = append(outcomes, o)
			case found:
				outcomes[position[id]] = o
			case !first:
				return outcomes, fmt.Errorf("the outcome of proposal %d is unknown: its row was deleted", id)
			}
			if o.status == "pending" {
				pending = append(pending, id)
			}
		}
		if len(pending) < len(ids) {
			deadline = time.Now().Add(proposalTimeout)
		}
		ids = pending
		if len(ids) == 0 || sqlstore.CheckUnlocked(s.file.path) == nil {
			return outcomes, nil
		}
		if time.Now().After(deadline) {
			return outcomes, fmt.Errorf("the server has finished no proposal in %s, but may still apply them; "+
				"look in the table proposal before you retry", proposalTimeout)
		}
		select {
		case <-ctx.Done():
			return outcomes, ctx.Err()
		case <-time.After(pollInterval(len(ids))):
		}
	}
}

// pollInterval grows with the pending proposals, because each look reads them all. It adds far less than they take.
// It has a limit, so that an outcome is read before a compaction can delete its row.
func pollInterval(pending int) time.Duration {
	return min(20*time.Millisecond+time.Duration(pending)*100*time.Microsecond, 250*time.Millisecond)
}

func (s *Shell) readOutcomes(ctx context.Context, ids []int64) (map[int64]outcome, error) {
	list, _ := json.Marshal(ids) // cannot fail
	rows, err := s.file.Conn.QueryContext(ctx, `
		SELECT id, key, status, coalesce(error, ''), coalesce(value, patch) IS NULL, revision IS NULL AND key GLOB '/*'
		FROM main.proposal NATURAL LEFT JOIN (SELECT NULL AS patch) NATURAL LEFT JOIN (SELECT 0 AS revision) -- older files lack them
		WHERE id IN (SELECT e.value FROM json_each(?) AS e)`, string(list))
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	outcomes := map[int64]outcome{}
	for rows.Next() {
		var id int64
		var o outcome
		if err := rows.Scan(&id, &o.key, &o.status, &o.reason, &o.deletes, &o.unchanged); err != nil {
			return nil, err
		}
		outcomes[id] = o
	}
	return outcomes, rows.Err()
}
