package raftlog

import (
	"database/sql"
	"fmt"

	"kuberow/sqlstore"
)

// An entry holds the values that it wrote, so a deleted Secret would outlive its history in the log. Each member
// therefore deletes the entries of compacted history, whatever the log's own retention. A member that still lacks
// one of them gets a snapshot.

// prune deletes the entries of compacted history.
func (s *storage) prune(tx *sqlstore.Tx) error {
	if s.stale {
		index, err := tx.CompactedIndex()
		if err != nil {
			return err
		}
		s.stale = false
		s.mu.Lock()
		s.compacted = index
		s.mu.Unlock()
	}
	end, due := s.prunable()
	if !due {
		return nil
	}
	var term uint64
	var bytes int64
	const query = `SELECT term, (SELECT coalesce(sum(length(data)), 0) FROM raft_log WHERE idx <= ?1)
		FROM raft_log WHERE idx = ?1`
	if err := tx.Each(query, []any{end}, func(row *sql.Rows) error { return row.Scan(&term, &bytes) }); err != nil {
		return fmt.Errorf("read the compacted entries: %w", err)
	}
	return s.cut(tx, end, term, s.bytes-bytes)
}

// prunable returns the last entry to delete. As in truncate, Raft must have heard that it is applied.
func (s *storage) prunable() (end uint64, due bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	end = min(s.compacted, s.applied, s.heard)
	return end, end > s.snapshotIndex
}

// pruneSoon gives the writer a transaction for the entries that Raft has only now heard of. No other may follow.
func (n *Node) pruneSoon() {
	if _, due := n.storage.prunable(); due {
		n.writing++
		n.writer.works.put(work{empty: true})
	}
}
