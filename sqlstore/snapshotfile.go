package sqlstore

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
)

// Snapshot files. One is a cluster.db with the SHA-256 of it behind its end, as etcd's have one: `kuberow snapshot save` writes such, and
// `etcdctl snapshot save` gets such. SQLite does not look behind the last page, so any sqlite3 opens it.

// SnapshotFile is what a snapshot file holds.
type SnapshotFile struct {
	Revision int64     // the newest
	Keys     int64     // that live
	Size     int64     // of the database, in bytes
	Newest   time.Time // when the newest revision was written; zero when there is none
	Digest   [sha256.Size]byte
	Sealed   bool // the digest stands in the file, too; it does not in a copy of a cluster.db that somebody made otherwise
}

// SealSnapshot writes the digest behind a database that nobody has open, and returns when the file is durable.
func SealSnapshot(ctx context.Context, path string) (SnapshotFile, error) {
	s, err := ReadSnapshot(ctx, path)
	if err != nil {
		return s, err
	}
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return s, &Error{CodeOpen, "seal snapshot", err}
	}
	if _, err = f.WriteAt(s.Digest[:], s.Size); err == nil {
		err = f.Sync()
	}
	s.Sealed = true
	return s, wrap("seal snapshot", errors.Join(err, f.Close()))
}

// ReadSnapshot reads a snapshot file and holds it to its digest.
func ReadSnapshot(ctx context.Context, path string) (s SnapshotFile, err error) {
	if info, err := os.Stat(path); err != nil {
		return s, &Error{CodeOpen, "open snapshot", err}
	} else if !info.Mode().IsRegular() {
		return s, newError(CodeOpen, "open snapshot: %s is not a regular file", path)
	}
	db, err := sqlx.Open("sqlite", immutable(path))
	if err != nil {
		return s, wrap("open snapshot "+path, err)
	}
	defer db.Close()
	c, err := newConn(db)
	if err != nil {
		return s, wrap("open snapshot "+path, err)
	}
	defer c.close()
	switch version, err := FileVersion(ctx, c.c, path); {
	case CodeOf(err) == CodeForeign, err == nil && version == 0:
		// FileVersion's own advice is about a data directory.
		return s, newError(CodeForeign,
			"%s is not a kuberow snapshot, or its first page is damaged; if it is an archive, unpack it first", path)
	case CodeOf(err) == CodeNewer:
		return s, err
	} // what else is wrong the digest tells better
	if err := s.weigh(path); err != nil {
		return s, err
	}
	var newest int64
	err = c.get(`SELECT current_revision, (SELECT count(*) FROM live), coalesce((SELECT max(at) FROM request WHERE revision = current_revision), 0) FROM store`,
		nil, &s.Revision, &s.Keys, &newest)
	if err != nil {
		return s, &Error{CodeCorrupt, path + " is damaged", err}
	}
	if newest != 0 {
		s.Newest = time.Unix(0, newest)
	}
	return s, nil
}

// weigh computes the digest. A database is a number of pages long, so what is behind the last one is the digest, or a page that was cut.
func (s *SnapshotFile) weigh(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return &Error{CodeOpen, "read snapshot", err}
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return &Error{CodeOpen, "read snapshot", err}
	}
	const smallestPage = 512
	behind := info.Size() % smallestPage
	s.Size = info.Size() - behind
	hash := sha256.New()
	if _, err := io.CopyN(hash, f, s.Size); err != nil {
		return wrap("read snapshot "+path, err)
	}
	hash.Sum(s.Digest[:0])
	if behind == 0 {
		return nil
	}
	said, err := io.ReadAll(f)
	if err != nil {
		return wrap("read snapshot "+path, err)
	}
	if string(said) != string(s.Digest[:]) {
		return newError(CodeCorrupt, "%s is damaged or truncated: its %d bytes do not match the checksum; use another snapshot", path, info.Size())
	}
	s.Sealed = true
	return nil
}

// OpenRestored makes path, which must not exist, a store with all that a snapshot holds, its history too.
func OpenRestored(ctx context.Context, from, path string, o Options) (*Store, error) {
	s, err := ReadSnapshot(ctx, from)
	if err != nil {
		return nil, err
	}
	if err := copyFile(from, path, s.Size); err != nil {
		return nil, &Error{CodeOpen, "restore " + from, err}
	}
	o.Path, o.restored = path, true
	store, err := Open(ctx, o) // which brings an older one up to date
	if err != nil {
		return nil, fmt.Errorf("restore %s: %w", from, err)
	}
	problems, err := store.CheckFile(ctx)
	if err == nil && len(problems) > 0 {
		err = newError(CodeCorrupt, "restore %s: the snapshot is inconsistent (%s); use another one", from, problems[0])
	}
	if err != nil {
		return nil, errors.Join(err, store.Close())
	}
	return store, nil
}

func copyFile(from, to string, size int64) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	if err := dbfile.Reserve(to); err != nil {
		return err
	}
	out, err := os.OpenFile(to, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = io.CopyN(out, in, size)
	return errors.Join(err, out.Close())
}

// A Bump is a jump in the revisions of a restored cluster.
type Bump struct {
	Revisions   int64
	KeepHistory bool // for the readers of kv; the API refuses the earlier revisions either way
}

// BeginAnew makes the key space that of another cluster: members of the old one refuse it. The revision goes up by bump, and what is before
// then counts as compacted, so that nobody who has seen more of the old cluster than is left takes an old object for a new one.
func (tx *Tx) BeginAnew(bump Bump) error {
	if bump.Revisions > 0 {
		history, err := oldestRevision(tx.s.writer, tx.st.compact)
		if err != nil {
			return wrap("read where history begins", err)
		}
		tx.st.revision += bump.Revisions
		tx.st.compact = tx.st.revision
		if !bump.KeepHistory {
			history = tx.st.compact
		}
		if err := tx.setHistory(history); err != nil {
			return wrap("write where history begins", err)
		}
	}
	return tx.Exec(`UPDATE store SET cluster_id = ? WHERE one = 1`, newClusterID())
}
