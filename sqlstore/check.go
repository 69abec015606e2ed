package sqlstore

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"
	sqlite3 "modernc.org/sqlite/lib"

	"kuberow/internal/base/dbfile"
)

// Check: the invariants of schema.sql as queries. Each looks for rows that
// break a sentence and names them; a clean file gives none. `kuberow check` runs
// them, and so does every test that opened a store. They read only, so they may run beside a server, in
// one snapshot, and a stock sqlite3 can run each of them by hand.

// Problem is one row that breaks an invariant.
type Problem struct {
	Invariant string // the sentence that does not hold
	Detail    string // where
}

// String is for people.
func (p Problem) String() string { return p.Invariant + ": " + p.Detail }

// An Invariant is a sentence and the query for what breaks it: one text column.
type Invariant struct {
	Sentence string
	Query    string
}

// perInvariant bounds what is reported of each.
const perInvariant = 10

// Check runs all Invariants over db, which may be a *sqlx.DB, Conn or Tx.
func Check(ctx context.Context, db sqlx.QueryerContext) ([]Problem, error) {
	return check(ctx, db, Invariants())
}

func check(ctx context.Context, db sqlx.QueryerContext, invariants []Invariant) ([]Problem, error) {
	var problems []Problem
	for _, inv := range invariants {
		var details []string
		query := fmt.Sprintf(`SELECT * FROM (%s) LIMIT %d`, inv.Query, perInvariant)
		err := sqlx.SelectContext(ctx, db, &details, query)
		if inv.Query == integrityCheck && resultClass(err) == sqlite3.SQLITE_ERROR {
			err = sqlx.SelectContext(ctx, db, &details, ownTablesIntegrityCheck())
		}
		if err != nil {
			return problems, wrap("check that "+inv.Sentence, err)
		}
		for _, d := range details {
			problems = append(problems, Problem{inv.Sentence, d})
		}
	}
	return problems, nil
}

// CheckFile is Check of this store, in one snapshot.
func (s *Store) CheckFile(ctx context.Context) ([]Problem, error) {
	select {
	case <-s.wake.closed:
		return nil, newError(CodeClosed, "check file: the store is closed")
	default:
	}
	s.longReads.Add(1)
	defer s.longReads.Add(-1)
	tx, err := s.rdb.BeginTxx(ctx, nil)
	if err != nil {
		return nil, wrap("check file", err)
	}
	defer tx.Rollback()
	return Check(ctx, tx)
}

const integrityCheck = `SELECT integrity_check FROM pragma_integrity_check WHERE integrity_check <> 'ok'`

// ownTablesIntegrityCheck leaves out the user's tables, which may need a function or collation that kuberow lacks.
func ownTablesIntegrityCheck() string {
	var queries []string
	for _, o := range ownObjects() {
		if strings.EqualFold(o.Type, "table") {
			queries = append(queries, strings.Replace(integrityCheck, " WHERE", "('"+o.Name+"') WHERE", 1))
		}
	}
	return fmt.Sprintf("%s LIMIT %d", strings.Join(queries, " UNION ALL "), perInvariant)
}

// Invariants are the sentences that hold of every file between two transactions.
func Invariants() []Invariant {
	return slices.Concat([]Invariant{
		{"SQLite's integrity check passes", integrityCheck},
		{"every foreign key has its row",
			`SELECT "table" || ' row ' || coalesce(rowid, '?') || ' has no ' || parent FROM pragma_foreign_key_check`},
	}, counters(), []Invariant{
		{"no revision is missing between compact_revision and current_revision",
			`SELECT 'after revision ' || mod_revision || ' comes ' || next FROM (
			SELECT mod_revision, lead(mod_revision) OVER (ORDER BY mod_revision) AS next FROM (SELECT DISTINCT mod_revision FROM kv))
			WHERE next > mod_revision + 1 AND next > (SELECT compact_revision FROM store) + 1
			UNION ALL SELECT 'history begins at ' || first FROM (SELECT min(mod_revision) AS first FROM kv)
			WHERE first > max(2, (SELECT compact_revision FROM store) + 1)`},
		{"within a revision the subs count up from 0",
			`SELECT 'revision ' || mod_revision FROM kv WHERE mod_revision > (SELECT compact_revision FROM store)
			GROUP BY mod_revision HAVING min(sub) <> 0 OR max(sub) <> count(*) - 1`},
		{"kv.id counts up with revision and sub, and store.last_id is not below it",
			`SELECT 'row ' || id || ' after ' || before FROM (
			SELECT id, lag(id) OVER (ORDER BY mod_revision, sub) AS before FROM kv) WHERE before >= id
			UNION ALL SELECT 'row ' || id || ' above last_id' FROM kv WHERE id > (SELECT last_id FROM store)`},
		{"version counts a key's changes since create_revision, and prev_id names the row before",
			`SELECT 'row ' || id || ' of ' || key FROM (
			SELECT id, key, version, prev_id, mod_revision, create_revision, iif(typeof(value) = 'null', NULL, 1) AS value,
			lag(id) OVER k AS was_id, lag(version) OVER k AS was_version, lag(create_revision) OVER k AS was_create
			FROM kv WINDOW k AS (PARTITION BY key ORDER BY mod_revision))
			WHERE CASE
			WHEN version = 0 THEN value IS NOT NULL OR prev_id = 0 OR (was_id IS NOT NULL AND (was_version = 0 OR prev_id <> was_id OR create_revision <> was_create))
			WHEN version = 1 THEN create_revision <> mod_revision OR prev_id <> 0 OR value IS NULL OR was_version <> 0
			WHEN was_id IS NULL THEN mod_revision > (SELECT ` + dbfile.OldestRevision + ` FROM store)
				OR create_revision >= mod_revision OR prev_id = 0 OR value IS NULL
			WHEN was_id < prev_id AND mod_revision <= (SELECT compact_revision FROM store)
				AND (key GLOB '/registry/leases/*' OR key GLOB '/registry/minions/*') -- heartbeats were deleted
				THEN version <= was_version + 1 OR create_revision <> was_create OR value IS NULL
			ELSE version <> was_version + 1 OR create_revision <> was_create OR prev_id <> was_id OR value IS NULL END`},
		{"live has exactly the keys whose newest row is not a tombstone, and points to that row",
			`SELECT 'key ' || key || ' newest row ' || id || ', live row ' || coalesce(live_id, 'none') FROM (
			SELECT kv.key, kv.id, kv.version, live.id AS live_id FROM kv LEFT JOIN live ON live.key = kv.key
			WHERE kv.mod_revision = (SELECT max(mod_revision) FROM kv AS n WHERE n.key = kv.key))
			WHERE (version > 0 AND live_id IS NOT id) OR (version = 0 AND live_id IS NOT NULL)
			UNION ALL SELECT 'key ' || key || ' has no row ' || id FROM live WHERE id NOT IN (SELECT id FROM kv)`},
		{"every kv row and every live key has its request",
			`SELECT 'row ' || kv.id || ' of ' || kv.key FROM kv LEFT JOIN request AS q ON q.id = kv.request_id
			WHERE q.id IS NULL OR q.revision <> kv.mod_revision
			UNION ALL SELECT 'key ' || key || ' created by request ' || create_request_id FROM live
			WHERE create_request_id NOT IN (SELECT id FROM request)`},
		{"a cause is older than its effect and its request is kept",
			`SELECT 'request ' || id || ' of revision ' || revision || ' caused by ' || cause_revision FROM request AS e
			WHERE cause_revision <> 0 AND (cause_revision >= revision
			OR NOT EXISTS (SELECT 1 FROM request AS c WHERE c.revision = e.cause_revision))`},
		{"a request's step and origin follow from its cause",
			`SELECT 'request ' || e.id || ' of revision ' || e.revision FROM request AS e LEFT JOIN request AS c ON c.revision = e.cause_revision
			WHERE CASE e.cause_revision WHEN 0 THEN e.step <> 0 OR e.origin > e.revision ELSE e.step <> c.step + 1 OR e.origin <> c.origin END`},
		// A key space without any namespace is one that tests made. What this finds in others, somebody has left there who
		// finalized a namespace by hand: it comes back with the next namespace of that name.
		{"an object's namespace exists and is not newer than the object",
			`SELECT 'key ' || o.key || CASE WHEN n.id IS NULL THEN ' has no namespace' ELSE ' is older than its namespace' END
			FROM live AS o JOIN kv ON kv.id = o.id
			LEFT JOIN live AS home ON home.key = '/registry/namespaces/' || o.namespace LEFT JOIN kv AS n ON n.id = home.id
			WHERE o.namespace <> '' AND (n.id IS NULL OR n.create_revision > kv.create_revision)
			AND EXISTS (SELECT 1 FROM live WHERE key > '/registry/namespaces/' AND key < '/registry/namespaces0')`},
		{"a live key's lease exists and matches its kv row",
			`SELECT 'key ' || live.key || ' lease ' || live.lease || ', row ' || kv.lease FROM live JOIN kv ON kv.id = live.id
			WHERE live.lease <> kv.lease OR live.lease <> 0 AND live.lease NOT IN (SELECT id FROM lease)`},
		{"raft_log has no gaps and begins after raft_state.snapshot_index",
			`SELECT 'after entry ' || idx || ' comes ' || next FROM (SELECT idx, lead(idx) OVER (ORDER BY idx) AS next FROM raft_log) WHERE next <> idx + 1
			UNION ALL SELECT 'first entry ' || first || ', snapshot_index ' || snapshot_index FROM raft_state, (SELECT min(idx) AS first FROM raft_log)
			WHERE first <> snapshot_index + 1`},
		{"raft_state.log_bytes equals the size of raft_log",
			`SELECT 'log_bytes ' || log_bytes || ', sum ' || held FROM raft_state, (SELECT coalesce(sum(length(data)), 0) AS held FROM raft_log) WHERE log_bytes <> held`},
		{"terms in raft_log never decrease, and none is above raft_state.term",
			`SELECT 'entry ' || idx FROM (SELECT idx, term, lead(term) OVER (ORDER BY idx) AS next FROM raft_log)
			WHERE next < term OR term > (SELECT term FROM raft_state)`},
		{"compacted history keeps only requests that a row, a live key or an effect refers to",
			`SELECT 'request ' || id || ' of revision ' || revision FROM request AS q WHERE revision <= (SELECT revision FROM sweep)
			AND revision NOT IN (SELECT mod_revision FROM kv UNION ALL SELECT create_revision FROM kv)
			AND NOT EXISTS (SELECT 1 FROM request AS effect WHERE effect.cause_revision = q.revision AND effect.cause_revision <> 0)`},
	})
}

// counters are the Invariants that a few rows tell, however large the file is.
func counters() []Invariant {
	return []Invariant{
		{"store, raft_state and sweep have one row each",
			`SELECT 'store ' || s || ', raft_state ' || r || ', sweep ' || w FROM (SELECT (SELECT count(*) FROM store) s,
			(SELECT count(*) FROM raft_state) r, (SELECT count(*) FROM sweep) w) WHERE s <> 1 OR r <> 1 OR w <> 1`},
		{"store.current_revision is the newest revision and compact_revision is not above it",
			`SELECT 'current ' || current_revision || ', compact ' || compact_revision || ', newest row ' || newest
			FROM (SELECT current_revision, compact_revision, coalesce((SELECT max(mod_revision) FROM kv), 1) AS newest FROM store)
			WHERE compact_revision > current_revision OR newest > current_revision
			OR current_revision > max(newest, compact_revision, 1)`},
		{"snapshot_index <= applied_index <= commit_index <= the last entry",
			`SELECT 'snapshot ' || snapshot_index || ', applied ' || applied_index || ', commit ' || commit_index || ', last ' || last
			FROM (SELECT *, coalesce((SELECT max(idx) FROM raft_log), snapshot_index) AS last FROM raft_state)
			WHERE incarnation > 0 AND NOT (snapshot_index <= applied_index AND applied_index <= commit_index AND commit_index <= last)`},
		{"the sweep is not ahead of compact_revision",
			`SELECT 'sweep ' || revision FROM sweep WHERE revision > (SELECT compact_revision FROM store)`},
	}
}
