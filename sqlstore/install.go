package sqlstore

import (
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
)

// Installing a snapshot: this member is so far behind that the others have deleted the entries which it lacks, and one of them has sent a copy
// of its file. The replicated tables, and the two that describe their rows, are replaced in one transaction, so a crash leaves the old
// state or the new one. What belongs to this member stays: its views, proposals, pinned clock.
//
// To readers it is a commit that jumps. The history came along, so a watch that was at an older revision reads on there, and hears
// CodeCompacted only where it would have heard it from the sender.

// Replicated are the tables that are the same on every member: they change when a command is applied, and only from what it carries.
var Replicated = []string{"kv", "live", "label", "field", "owner", "resource", "lease", "request", "store",
	"volume_file", "container_log", "setting"}

// travelling are all that a snapshot brings.
var travelling = append([]string{"sweep", "raft_member"}, Replicated...)

// Install takes the tables over from the copy at path, which nobody else has open. also writes what belongs to the same transaction.
func (s *Store) Install(ctx context.Context, path string, also func(tx *Tx) error) error {
	doing := "install snapshot"
	if err := CheckCopy(ctx, path); err != nil {
		return wrap(doing, err)
	}
	// The journal of a statement that replaces a table is as large as the table, so it belongs in a file.
	if err := s.outside(`ATTACH ? AS snapshot; PRAGMA temp_store = FILE`, immutable(path)); err != nil {
		return wrap(doing, err)
	}
	err := s.replace(ctx, also)
	if detached := s.outside(`DETACH snapshot; PRAGMA temp_store = MEMORY`); err == nil {
		err = detached
	}
	return wrap(doing, err)
}

// outside runs a statement that SQLite wants outside of a transaction.
func (s *Store) outside(statement string, args ...any) error {
	s.write.Lock()
	defer s.write.Unlock()
	if s.closed {
		return newError(CodeClosed, "the store is closed")
	}
	_, err := s.writer.c.ExecContext(context.Background(), statement, args...)
	return err
}

// replace is Install's transaction.
func (s *Store) replace(ctx context.Context, also func(tx *Tx) error) error {
	tx, err := s.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	var ours, theirs int64
	if err := s.writer.get(`SELECT main.store.cluster_id, snapshot.store.cluster_id FROM main.store, snapshot.store`, nil, &ours, &theirs); err != nil {
		return err
	}
	if ours != theirs && tx.st.applied != 0 { // a new member has a number of its own until it joins
		return newError(CodeForeign, "the snapshot is from cluster %d, but this member belongs to %d; check the peer URLs", theirs, ours)
	}
	before, err := s.followers.rows(s.writer)
	if err != nil {
		return err
	}
	var script strings.Builder
	for i := range travelling { // what refers to live stands behind it
		script.WriteString("DELETE FROM main." + travelling[len(travelling)-1-i] + ";\n")
	}
	for _, table := range travelling {
		script.WriteString(copyRows("snapshot", table, `true`))
	}
	script.WriteString(compactProposals) // as the compactions that the snapshot skips would have
	script.WriteString(compactRefusals + "(SELECT " + dbfile.OldestRevision + " FROM main.store);")
	if _, err := s.writer.c.ExecContext(ctx, script.String()); err != nil {
		return err
	}
	err = s.writer.get(`SELECT current_revision, compact_revision, last_id, applied_index FROM snapshot.store, snapshot.raft_state`, nil,
		&tx.st.revision, &tx.st.compact, &tx.st.lastID, &tx.st.applied)
	if err != nil {
		return err
	}
	after, err := s.followers.rows(s.writer)
	if err != nil {
		return err
	}
	tx.replaced = &replaced{changed: differences(before, after, tx.st.revision)}
	if tx.replaced.resources, err = loadResources(s.writer); err != nil {
		return err
	}
	tx.finishMarked() // the snapshot may have a write whose entry this member never applied
	if err := also(tx); err != nil {
		return err
	}
	return tx.Commit()
}

// replaced is what a Tx that installs a snapshot leaves to memory.
type replaced struct {
	changed   [][]*KV // for each follower
	resources *resources
}

// follow has memory follow after the commit; from is the revision before. The write lock is held.
func (r *replaced) follow(s *Store, from int64) {
	s.resource.mu.Lock()
	s.resource.byPrefix = r.resources.byPrefix
	s.resource.mu.Unlock()
	s.ring.reset(s.state.revision)
	s.swept.Store(-1)
	s.thinned.Store(0)
	for i, f := range s.followers {
		for _, kv := range r.changed[i] {
			f.changed(kv)
		}
	}
	s.watches.tellAll(from + 1)
}

// rows are the living rows that each follower knows.
func (fs followers) rows(c *conn) ([][]*KV, error) {
	all := make([][]*KV, len(fs))
	for i, f := range fs {
		var err error
		if all[i], err = c.living(f.prefix); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// differences are the rows that changed, and tombstones for those that are gone.
func differences(before, after [][]*KV, revision int64) [][]*KV {
	changed := make([][]*KV, len(before))
	for i := range before {
		was := map[string]int64{}
		for _, kv := range before[i] {
			was[kv.Key] = kv.ModRevision
		}
		for _, kv := range after[i] {
			if was[kv.Key] != kv.ModRevision {
				changed[i] = append(changed[i], kv)
			}
			delete(was, kv.Key)
		}
		for _, key := range slices.Sorted(maps.Keys(was)) {
			changed[i] = append(changed[i], &KV{Key: key, ModRevision: revision})
		}
	}
	return changed
}

// living reads the rows of the keys that begin with prefix.
func (c *conn) living(prefix string) (rows []*KV, err error) {
	var keys []string
	where, args := keyRange("key", &Query{From: prefix, To: PrefixEnd(prefix)})
	if err := c.each(`SELECT key FROM live WHERE `+where+` ORDER BY key`, args, func(r *sql.Rows) error {
		var key string
		err := r.Scan(&key)
		keys = append(keys, key)
		return err
	}); err != nil {
		return nil, err
	}
	for _, key := range keys {
		cur, err := c.current(key)
		if err != nil {
			return nil, err
		}
		rows = append(rows, &cur.KV)
	}
	return rows, nil
}

// immutable opens a file that nobody writes: without locks, and without a WAL beside it.
func immutable(path string) string {
	return dbfile.URI(path, "mode=ro&immutable=1")
}

// OpenCopy opens a copy that nobody has open, for reading.
func OpenCopy(ctx context.Context, path string) (*OwnReader, error) {
	db, err := sqlx.Open("sqlite", immutable(path))
	if err != nil {
		return nil, wrap("open copy", err)
	}
	c, err := newConn(db)
	if err == nil {
		var version int64
		if version, err = FileVersion(ctx, c.c, path); err == nil && version != SchemaVersion {
			err = newError(CodeNewer, "%s has schema version %d, but this kuberow uses %d; run the same version on all members", path, version, SchemaVersion)
		}
	}
	if err != nil {
		_ = db.Close()
		return nil, wrap("open copy", err)
	}
	return &OwnReader{c: c, db: db}, nil
}

// PrepareCopy brings a copy to this version's schema, if a member with an older kuberow made it, and checks it.
func PrepareCopy(ctx context.Context, path string) error {
	db, err := sqlx.Open("sqlite", immutable(path))
	if err != nil {
		return wrap("open copy", err)
	}
	version, err := FileVersion(ctx, db, path)
	err = errors.Join(err, db.Close())
	if err == nil && version > 0 && version < SchemaVersion {
		var s *Store
		if s, err = Open(ctx, Options{Path: path, Logger: slog.New(slog.DiscardHandler), NoSync: true, disposable: true}); err == nil {
			err = s.Close()
		}
		_ = os.Remove(lockFile(path))
	}
	if err != nil {
		return wrap("prepare copy", err)
	}
	return CheckCopy(ctx, path)
}

// CheckCopy looks whether a copy is a whole file of this version, as far as that is quickly told.
func CheckCopy(ctx context.Context, path string) error {
	r, err := OpenCopy(ctx, path)
	if err != nil {
		return err
	}
	defer r.Close()
	problems, err := check(ctx, r.c.c, counters())
	if err == nil && len(problems) > 0 {
		err = newError(CodeCorrupt, "%s: %s", path, problems[0])
	}
	return err
}
