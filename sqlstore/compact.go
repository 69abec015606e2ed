package sqlstore

import (
	"cmp"
	"context"
)

// Compaction in two halves. This one is a command: it moves compact_revision, the
// same on every member, and from then on older reads are refused. The other
// half, sweep.go, deletes the rows that nobody may read any more.

// applyCompact gives up history below c.Revision.
func (tx *Tx) applyCompact(c *Compact, res *Result) {
	oldest, err := oldestRevision(tx.s.writer, tx.st.compact)
	switch {
	case tx.fail("read where history begins", err):
	case c.Revision <= oldest:
		res.Err = compactedError(c.Revision, oldest)
	case c.Revision > tx.st.revision:
		res.Err = futureError(c.Revision, tx.st.revision)
	default:
		history := c.Revision
		if c.History != nil { // another compaction may have come first, and history never goes back
			history = max(oldest, min(*c.History, history))
		}
		tx.st.compact = max(tx.st.compact, c.Revision)
		tx.fail("write where history begins", tx.setHistory(history))
		tx.fail("compact proposals", tx.s.writer.exec(compactProposals))
		tx.fail("compact refusals", tx.s.writer.exec(compactRefusals+"?", history))
		res.Succeeded = true
	}
}

func futureError(revision, newest int64) *Error {
	return newError(CodeFuture, "compact to revision %d: it has not happened yet, the newest is %d", revision, newest)
}

// Retention is how much history is kept. A tenth more is allowed to gather, so that compaction is seldom.
type Retention struct {
	Revisions int64 // without heartbeats, see below
	Bytes     int64 // in the file, heartbeats too; see storedBytes
}

// retentionStep is how many revisions one snapshot looks at: while it lasts, no checkpoint can empty the WAL.
const retentionStep = 2000

// retained is the condition that a request counts as a revision of history. Heartbeats (node leases and the status of
// nodes) do not, as a few hundred nodes would push out everything else within an hour, nor do steps of the clock.
const retained = `NOT (key >= '/registry/leases/kube-node-lease/' AND key < '/registry/leases/kube-node-lease0')
	AND NOT (key >= '/registry/minions/' AND key < '/registry/minions0' AND path GLOB '*/status')
	AND key <> '/kuberow/clock'`

// storedBytes estimates how much of the file a request takes: its values, its own row, its key in kv and in an index,
// the numbers of both rows and their indexes, and the part of each page that stays empty because no row fits in it.
const storedBytes = `(bytes + 3 * octet_length(key) + octet_length(user) + octet_length(agent) + octet_length(command)
	+ octet_length(session) + octet_length(path) + 140 + min(bytes / 4, 900))`

// weigh adds up the requests of the revisions above ?1 up to ?2.
const weigh = `SELECT count(*) FILTER (WHERE ` + retained + `), coalesce(sum(` + storedBytes + `), 0)
	FROM request WHERE revision > ?1 AND revision <= ?2`

// firstBeyond goes down the same requests, and finds the first that makes more than ?3 revisions, and the first that
// makes more than ?4 bytes. It takes several times as long as weigh.
const firstBeyond = `
	SELECT coalesce(max(revision) FILTER (WHERE revisions > ?3), 0), coalesce(max(revision) FILTER (WHERE bytes > ?4), 0)
	FROM (SELECT revision, sum(` + storedBytes + `) OVER down AS bytes,
	             count(*) FILTER (WHERE ` + retained + `) OVER down AS revisions
	      FROM request WHERE revision > ?1 AND revision <= ?2 WINDOW down AS (ORDER BY revision DESC))`

// RetentionRevision is the revision to compact to so that about keep stays, 0 when there is nothing to do yet. What weigh does not count may
// not grow without bound either: no more than three times keep revisions stay in all.
func (s *Store) RetentionRevision(ctx context.Context, keep Retention) (int64, error) {
	most, mostBytes := keep.Revisions+keep.Revisions/10, keep.Bytes+keep.Bytes/10
	newest, compact := s.Revision(), s.CompactRevision()
	var revisions, bytes int64 // so far
	var tooMany, tooMuch int64 // the newest revision that is, once one is
	for through := newest; through > compact && revisions <= most; through -= retentionStep {
		after := max(through-retentionStep, compact)
		var step Retention
		var many, much int64
		err := s.query(ctx, "read retention", func(c *conn) error {
			err := c.get(weigh, []any{after, through}, &step.Revisions, &step.Bytes)
			room := Retention{keep.Revisions - revisions, keep.Bytes - bytes}
			if err == nil && (tooMany == 0 && step.Revisions > room.Revisions || tooMuch == 0 && step.Bytes > room.Bytes) {
				err = c.get(firstBeyond, []any{after, through, room.Revisions, room.Bytes}, &many, &much)
			}
			return err
		})
		if err != nil {
			return 0, err
		}
		revisions, bytes = revisions+step.Revisions, bytes+step.Bytes
		tooMany, tooMuch = cmp.Or(tooMany, many), cmp.Or(tooMuch, much)
	}
	if revisions <= most {
		tooMany = 0
		if newest-compact > 2*keep.Revisions+most {
			tooMany = newest - 3*keep.Revisions
		}
	}
	if bytes <= mostBytes {
		tooMuch = 0
	}
	stale, err := s.staleHeartbeats(ctx, compact)
	return max(tooMany, tooMuch, stale), err
}
