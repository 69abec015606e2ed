package raftlog

import (
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"kuberow/sqlstore"
)

// storage is Raft's view of raft_log and raft_state: the rows, and in memory the
// bounds of the log and its newest entries.
//
// Raft reads through raft.Storage; append, save and truncate write, inside a Tx. A lone member does both on one goroutine and
// one connection, the writer's: a read that waited for its turn among the readers would hold
// up all writes until somebody closes a view. With several members Raft reads on a connection of its own, while the writer may
// be in the middle of a transaction; Raft then asks for nothing that is not committed yet. Entries are in memory until they are applied,
// so that the usual way of one, from Raft into the log and back to be applied, reads no row. When a
// transaction fails, the storage is thrown away and loaded again.
//
//	snapshot_index   first        applied   tail[0]        last
//	-------|-----------|-------------|---------|-------------|
//	deleted       rows only                    rows, and in memory
type storage struct {
	db querier // where Raft reads: the Tx of a lone member while one is open, else the store; a connection of its own with several

	// owned by who writes
	hard     *pb.HardState
	reformed bool   // conf is newer than the file's
	bytes    int64  // of all entries' data
	rows     uint64 // the newest entry of raft_log
	stale    bool   // compacted has to be read again

	mu sync.Mutex
	// guarded by mu; who writes is the only one that changes them, but for last and tail, and reads them without it
	applied, appliedTerm        uint64
	heard                       uint64        // applied, as far as Raft has heard: it may still read what comes after it
	compacted                   uint64        // sqlstore.Tx.CompactedIndex
	conf                        *pb.ConfState // as of applied
	snapshotIndex, snapshotTerm uint64        // the entry before the first
	last, lastTerm              uint64        // the newest entry; the snapshot's when the log is empty
	tail                        []*pb.Entry   // the newest entries, without a gap; those that are not applied are all here once take has seen them
}

// querier runs a query on the writer's connection.
type querier interface {
	Each(query string, args []any, row func(*sql.Rows) error) error
}

// confState is raft_state.conf_state as JSON.
type confState struct {
	Voters         []uint64 `json:"voters"`
	Learners       []uint64 `json:"learners,omitempty"`
	VotersOutgoing []uint64 `json:"votersOutgoing,omitempty"`
	LearnersNext   []uint64 `json:"learnersNext,omitempty"`
	AutoLeave      bool     `json:"autoLeave,omitempty"`
}

// load reads the member's state and the bounds of its log.
func load(db querier) (s *storage, member uint64, incarnation uint64, err error) {
	var term, vote, commit uint64
	var conf string
	s = &storage{db: db, stale: true}
	err = db.Each(`SELECT member_id, incarnation, term, vote, commit_index, applied_index, snapshot_index, snapshot_term, log_bytes, conf_state FROM raft_state`,
		nil, func(r *sql.Rows) error {
			return r.Scan(&member, &incarnation, &term, &vote, &commit, &s.applied, &s.snapshotIndex, &s.snapshotTerm, &s.bytes, &conf)
		})
	if err != nil {
		return nil, 0, 0, fmt.Errorf("read raft state: %w", err)
	}
	var c confState
	if err := json.Unmarshal([]byte(conf), &c); err != nil {
		return nil, 0, 0, fmt.Errorf("read raft_state.conf_state: %w", err)
	}
	s.hard = &pb.HardState{Term: &term, Vote: &vote, Commit: &commit}
	s.conf = &pb.ConfState{Voters: c.Voters, Learners: c.Learners, VotersOutgoing: c.VotersOutgoing, LearnersNext: c.LearnersNext, AutoLeave: &c.AutoLeave}
	s.last, s.lastTerm = s.snapshotIndex, s.snapshotTerm
	err = db.Each(`SELECT idx, term FROM raft_log ORDER BY idx DESC LIMIT 1`, nil, func(r *sql.Rows) error { return r.Scan(&s.last, &s.lastTerm) })
	if err != nil {
		return nil, 0, 0, fmt.Errorf("read raft log: %w", err)
	}
	s.rows = s.last
	if s.applied > commit {
		return nil, 0, 0, &sqlstore.Error{Code: sqlstore.CodeCorrupt, Message: fmt.Sprintf("entry %d is applied, and only %d are committed: %s", s.applied, commit, sqlstore.Damaged)}
	}
	if commit > s.last {
		return nil, 0, 0, &sqlstore.Error{Code: sqlstore.CodeCorrupt, Message: fmt.Sprintf("entry %d is committed, and the raft log ends at %d: %s", commit, s.last, sqlstore.Damaged)}
	}
	if s.appliedTerm, err = s.term(s.applied); err != nil {
		return nil, 0, 0, fmt.Errorf("read raft log: %w", err)
	}
	s.heard = s.applied
	return s, member, incarnation, nil
}

// InitialState is raft.Storage's.
func (s *storage) InitialState() (*pb.HardState, *pb.ConfState, error) { return s.hard, s.conf, nil }

// FirstIndex is raft.Storage's.
func (s *storage) FirstIndex() (uint64, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.snapshotIndex + 1, nil
}

// LastIndex is raft.Storage's.
func (s *storage) LastIndex() (uint64, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.last, nil
}

// Term is raft.Storage's.
func (s *storage) Term(i uint64) (uint64, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.term(i)
}

func (s *storage) term(i uint64) (uint64, error) {
	switch {
	case i == s.snapshotIndex:
		return s.snapshotTerm, nil
	case i < s.snapshotIndex:
		return 0, raft.ErrCompacted
	case i > s.last:
		return 0, raft.ErrUnavailable
	case i == s.last:
		return s.lastTerm, nil
	case len(s.tail) > 0 && i >= s.tail[0].GetIndex():
		return s.tail[i-s.tail[0].GetIndex()].GetTerm(), nil
	}
	term, err := uint64(0), error(raft.ErrUnavailable) // unless there is a row
	if readErr := s.db.Each(`SELECT term FROM raft_log WHERE idx = ?`, []any{int64(i)}, func(r *sql.Rows) error {
		err = nil
		return r.Scan(&term)
	}); readErr != nil {
		return 0, fmt.Errorf("read term of entry %d: %w", i, readErr)
	}
	return term, err
}

// Entries is raft.Storage's: [lo, hi), at least one, no more bytes than maxSize.
func (s *storage) Entries(lo, hi, maxSize uint64) ([]*pb.Entry, error) {
	s.mu.Lock() // also over the rows: a truncation says so here before it commits
	defer s.mu.Unlock()
	switch {
	case lo <= s.snapshotIndex:
		return nil, raft.ErrCompacted
	case hi > s.last+1:
		return nil, raft.ErrUnavailable
	}
	var out []*pb.Entry
	if len(s.tail) == 0 || lo < s.tail[0].GetIndex() {
		end := hi
		if len(s.tail) > 0 {
			end = min(hi, s.tail[0].GetIndex())
		}
		var err error
		if out, err = s.read(lo, end, maxSize); err != nil {
			return nil, err
		}
	}
	next := lo + uint64(len(out))
	if len(s.tail) > 0 && next >= s.tail[0].GetIndex() && next < hi {
		base := s.tail[0].GetIndex()
		out = append(out, s.tail[next-base:hi-base]...)
	}
	return limitSize(out, maxSize), nil
}

// errEnough ends a read early.
var errEnough = errors.New("enough entries")

// read is Entries for those that are not in memory.
func (s *storage) read(lo, hi, maxSize uint64) ([]*pb.Entry, error) {
	var out []*pb.Entry
	var size uint64
	err := s.db.Each(`SELECT idx, term, type, data FROM raft_log WHERE idx >= ? AND idx < ? ORDER BY idx`,
		[]any{int64(lo), int64(min(hi, math.MaxInt64))}, func(r *sql.Rows) error {
			var index, term uint64
			var kind string
			var data []byte
			if err := r.Scan(&index, &term, &kind, &data); err != nil {
				return err
			}
			if index != lo+uint64(len(out)) {
				return raft.ErrUnavailable // a gap: `kuberow check` names it
			}
			out = append(out, &pb.Entry{Index: &index, Term: &term, Type: entryType(kind), Data: data})
			if size += entrySize(out[len(out)-1]); size > maxSize {
				return errEnough
			}
			return nil
		})
	switch {
	case errors.Is(err, raft.ErrUnavailable), err == nil && len(out) == 0:
		return nil, raft.ErrUnavailable
	case err != nil && !errors.Is(err, errEnough):
		return nil, fmt.Errorf("read entries from %d: %w", lo, err)
	}
	return limitSize(out, maxSize), nil
}

// entrySize is about what an entry takes in a message.
func entrySize(e *pb.Entry) uint64 { return uint64(len(e.GetData()) + 24) }

// limitSize cuts entries to maxSize bytes of data, but not to none.
func limitSize(entries []*pb.Entry, maxSize uint64) []*pb.Entry {
	var size uint64
	for i, e := range entries {
		size += entrySize(e)
		if i > 0 && size > maxSize {
			return entries[:i:i]
		}
	}
	return entries
}

// take has Raft find here what it wants written, from now on: the rows follow, in the same order. Entries that were
// here from their index on were never committed, and go.
func (s *storage) take(m *pb.Message) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if snapshot := m.GetSnapshot().GetMetadata(); snapshot != nil {
		s.last, s.lastTerm, s.tail = snapshot.GetIndex(), snapshot.GetTerm(), nil
	}
	entries := m.GetEntries()
	if len(entries) == 0 {
		return
	}
	if first := entries[0].GetIndex(); first <= s.last {
		keep := 0
		for keep < len(s.tail) && s.tail[keep].GetIndex() < first {
			keep++
		}
		s.tail = s.tail[:keep:keep]
	}
	s.tail = append(s.tail, entries...)
	newest := entries[len(entries)-1]
	s.last, s.lastTerm = newest.GetIndex(), newest.GetTerm()
}

// append writes the rows of entries; those that there are from their index on
// go to raft_overwritten. gist says what raft_log.op and key are.
func (s *storage) append(tx *sqlstore.Tx, entries []*pb.Entry, gist func(*pb.Entry) (op, key string)) error {
	if len(entries) == 0 {
		return nil
	}
	first := entries[0].GetIndex()
	if first <= s.rows {
		err := tx.Each(`SELECT coalesce(sum(length(data)), 0) FROM raft_log WHERE idx >= ?`, []any{int64(first)}, func(r *sql.Rows) error {
			var gone int64
			err := r.Scan(&gone)
			s.bytes -= gone
			return err
		})
		if err != nil {
			return err
		}
		if err := overwrite(tx, first, s.hard.GetTerm()); err != nil {
			return err
		}
		if err := tx.Exec(`DELETE FROM raft_log WHERE idx >= ?`, int64(first)); err != nil {
			return err
		}
	}
	for _, e := range entries {
		op, key := gist(e)
		err := tx.Exec(`INSERT INTO raft_log (idx, term, type, op, key, data) VALUES (?, ?, ?, ?, ?, ?)`,
			int64(e.GetIndex()), int64(e.GetTerm()), typeName(e.GetType()), op, key, nullable(e.GetData()))
		if err != nil {
			return err
		}
		s.bytes += int64(len(e.GetData()))
	}
	s.rows = entries[len(entries)-1].GetIndex()
	return nil
}

// keepOverwritten is how many rows raft_overwritten has at most.
const keepOverwritten = 1000

// overwrite keeps the gist of the entries from first on, which those of the leader of a term replace.
func overwrite(tx *sqlstore.Tx, first, term uint64) error {
	err := tx.Exec(`INSERT INTO raft_overwritten (idx, term, op, key, by_term) SELECT idx, term, op, key, ? FROM raft_log WHERE idx >= ? ORDER BY idx`,
		int64(term), int64(first))
	if err != nil {
		return err
	}
	return tx.Exec(`DELETE FROM raft_overwritten WHERE id <= (SELECT max(id) FROM raft_overwritten) - ?`, keepOverwritten)
}

// applies notes that e is applied.
func (s *storage) applies(e *pb.Entry) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.applied, s.appliedTerm = e.GetIndex(), e.GetTerm()
}

// hears notes what Raft knows to be applied.
func (s *storage) hears(applied uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.heard = applied
}

// save writes what changed with the entries, at the end of the transaction.
func (s *storage) save(tx *sqlstore.Tx) error {
	err := tx.Exec(`UPDATE raft_state SET term = ?, vote = ?, commit_index = ?, log_bytes = ? WHERE one = 1`,
		int64(s.hard.GetTerm()), int64(s.hard.GetVote()), int64(s.hard.GetCommit()), s.bytes)
	if err != nil || !s.reformed {
		return err
	}
	s.reformed = false
	return saveConf(tx, s.conf)
}

// saveConf writes raft_state.conf_state.
func saveConf(tx *sqlstore.Tx, c *pb.ConfState) error {
	text, err := json.Marshal(confState{Voters: c.GetVoters(), Learners: c.GetLearners(), VotersOutgoing: c.GetVotersOutgoing(), LearnersNext: c.GetLearnersNext(), AutoLeave: c.GetAutoLeave()})
	if err != nil {
		return fmt.Errorf("encode raft_state.conf_state: %w", err)
	}
	return tx.Exec(`UPDATE raft_state SET conf_state = ? WHERE one = 1`, string(text))
}

// reform notes who votes now.
func (s *storage) reform(c *pb.ConfState) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.conf, s.reformed = c, true
}

// retention says how much of the log stays behind the applied index, for members that are behind and for people who read it.
type retention struct {
	entries uint64
	bytes   int64
}

// truncateStep is how many entries go at once: what is kept may be exceeded by as many, and by a sixteenth of the bytes.
const truncateStep = 500

// truncate deletes applied entries from the front as long as more than keep is there. Those of which Raft has not heard yet that they are
// applied stay: before it stands for election it looks whether one of them changes the members.
func (s *storage) truncate(tx *sqlstore.Tx, keep retention) error {
	s.mu.Lock()
	end := min(s.applied, s.heard)
	s.mu.Unlock()
	if end <= s.snapshotIndex || s.applied < s.snapshotIndex+keep.entries+truncateStep && s.bytes < keep.bytes+keep.bytes/16 {
		return nil
	}
	index, term, bytes := s.snapshotIndex, s.snapshotTerm, s.bytes
	err := tx.Each(`SELECT idx, term, coalesce(length(data), 0) FROM raft_log WHERE idx <= ? ORDER BY idx LIMIT ?`, []any{int64(end), truncateStep},
		func(r *sql.Rows) error {
			if s.applied-index <= keep.entries && bytes <= keep.bytes {
				return errEnough
			}
			var size int64
			err := r.Scan(&index, &term, &size)
			bytes -= size
			return err
		})
	if err != nil && !errors.Is(err, errEnough) {
		return fmt.Errorf("read the oldest entries: %w", err)
	}
	return s.cut(tx, index, term, bytes)
}

// cut deletes the entries up to index, whose term is given. bytes is the size of the rest.
func (s *storage) cut(tx *sqlstore.Tx, index, term uint64, bytes int64) error {
	if err := tx.Exec(`DELETE FROM raft_log WHERE idx <= ?`, int64(index)); err != nil {
		return err
	}
	s.mu.Lock()
	s.snapshotIndex, s.snapshotTerm, s.bytes = index, term, bytes
	s.mu.Unlock()
	return tx.Exec(`UPDATE raft_state SET snapshot_index = ?, snapshot_term = ? WHERE one = 1`, int64(index), int64(term))
}

// trim forgets entries of the tail that are applied. Only between transactions.
func (s *storage) trim() {
	s.mu.Lock()
	defer s.mu.Unlock()
	done := 0
	for done < len(s.tail) && s.tail[done].GetIndex() <= s.applied {
		done++
	}
	s.tail = slices.Delete(s.tail, 0, done)
}
