package datadir

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"text/tabwriter"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/atomicfile"
	"kuberow/internal/base/dbfile"
	"kuberow/internal/base/gitignore"
	"kuberow/raftlog"
	"kuberow/simulator/etcddata"
	"kuberow/sqlstore"
)

// kuberow snapshot: a cluster in a file (sqlstore/snapshotfile.go), and a new data directory out of it. As with etcd, the keys in pki/ are no part of it.

// SaveSnapshot writes a copy of the database of dir, as it is now, to path. A server may be at work. The copy gets its name when it is whole and checked.
// complete can add to the copy before it is sealed.
func SaveSnapshot(
	ctx context.Context, dir, path string, complete func(*sqlx.DB) error,
) (saved sqlstore.SnapshotFile, err error) {
	if err := dbfile.Vacant(path); err != nil {
		return saved, fmt.Errorf("save snapshot: %w; choose another name", err)
	}
	err = writeAtomically(path, func(copied string) (err error) {
		if err := copyDatabase(ctx, newestDatabase(ctx, dir), copied); err != nil {
			return err
		}
		if err := checkSnapshot(ctx, copied); err != nil {
			return err
		}
		if err := withDatabase(copied, complete); err != nil {
			return fmt.Errorf("save snapshot: %w", err)
		}
		saved, err = sqlstore.SealSnapshot(ctx, copied)
		return err
	})
	return saved, err
}

// checkSnapshot runs the invariants: a copy of what is broken would be found out when it is needed.
func checkSnapshot(ctx context.Context, path string) error {
	// The check looks up each row in every index. No other process can truncate the copy while it is mapped.
	db, err := openCurrent(ctx, path, queryOnly+"&_pragma=mmap_size(1073741824)")
	if err != nil {
		return err
	}
	defer db.Close()
	problems, err := sqlstore.Check(ctx, db)
	if err == nil && len(problems) > 0 {
		err = fmt.Errorf("save snapshot: the database is inconsistent: %s; run kuberow check", problems[0])
	}
	return err
}

// PrintSnapshot says what a snapshot holds.
func PrintSnapshot(ctx context.Context, path string, out io.Writer) error {
	if packed := readCompressed(path); packed != nil {
		return etcddata.WithFile(path, packed, func(plain string) error { return PrintSnapshot(ctx, plain, out) })
	}
	s, err := sqlstore.ReadSnapshot(ctx, path)
	if err != nil {
		return err
	}
	if !s.Sealed {
		fmt.Fprintf(os.Stderr, "kuberow: %s has no checksum, so it was not verified\n", path)
	}
	if dbfile.HasWAL(path) {
		fmt.Fprintf(os.Stderr, "kuberow: these figures omit the writes in %s-wal\n", path)
	}
	return PrintSummary(s, out)
}

// PrintSummary is PrintSnapshot for a file that has been read.
func PrintSummary(s sqlstore.SnapshotFile, out io.Writer) error {
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprintln(w, "SHA256\tREVISION\tWRITTEN\tTOTAL KEYS\tTOTAL SIZE")
	fmt.Fprintf(w, "%x\t%d\t%s\t%d\t%d\n", s.Digest, s.Revision, s.Newest.UTC().Format(time.RFC3339), s.Keys, s.Size)
	return w.Flush()
}

// readCompressed returns the content of a compressed snapshot, such as one from a simulated node, or else nil.
func readCompressed(path string) []byte {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	f, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer func() { _ = f.Close() }()
	r := bufio.NewReader(f)
	if start, _ := r.Peek(2); !etcddata.IsCompressed(start) {
		return nil
	}
	packed, _ := io.ReadAll(r) // a short read fails gzip's checksum
	return packed
}

// RestoreOptions say what becomes of a snapshot.
type RestoreOptions struct {
	DataDir       string // a new one
	SkipHashCheck bool   // take a copy of a cluster.db, too, which has no digest
	BumpRevision  int64  // by which revisions go on higher than the snapshot's; what is before is compacted then
	PKI           string // directory with the keys of the old cluster; "" for new ones
}

// bump keeps a client of the old cluster, which can connect only if the keys are kept, from resuming a watch at a
// revision that the new cluster uses again. How far the old one got is unknown, but no cluster averages a write per
// millisecond. The age also puts a second restore of a snapshot beyond the first.
func (o RestoreOptions) bump(age time.Duration) sqlstore.Bump {
	const margin = 1_000_000 // the old cluster's clock may have been ahead
	if o.BumpRevision > 0 || o.PKI == "" {
		return sqlstore.Bump{Revisions: o.BumpRevision}
	}
	return sqlstore.Bump{Revisions: margin + max(0, age.Milliseconds()), KeepHistory: true}
}

// RestoreSnapshot makes a new cluster of one member out of a snapshot.
func RestoreSnapshot(ctx context.Context, path string, o RestoreOptions) error {
	if packed := readCompressed(path); packed != nil {
		return etcddata.WithFile(path, packed, func(plain string) error { return RestoreSnapshot(ctx, plain, o) })
	}
	s, err := sqlstore.ReadSnapshot(ctx, path)
	if err != nil {
		return err
	}
	if !s.Sealed && !o.SkipHashCheck {
		return fmt.Errorf("restore %s: the file has no checksum; if it is a copy of cluster.db and not a truncated snapshot, add --skip-hash-check", path)
	}
	isContent := func(entry os.DirEntry) bool { return !isUnfinished(entry) && entry.Name() != gitignore.File }
	if there, err := os.ReadDir(o.DataDir); err == nil && slices.ContainsFunc(there, isContent) {
		return fmt.Errorf("restore %s: %s is not empty; choose a new directory with --data-dir", path, o.DataDir)
	} else if err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("restore %s: %w", path, err)
	}
	if most := math.MaxInt64/2 - s.Revision; o.BumpRevision > most {
		return fmt.Errorf("restore %s: --bump-revision must not exceed %d", path, most)
	}
	return createDatabase(o.DataDir, func(restored string) error {
		from, temporary := path, filepath.Dir(restored)
		if !s.Sealed && dbfile.HasWAL(path) { // the file alone lacks the newest commits
			from = filepath.Join(temporary, "source.db")
			if err := copyDatabase(ctx, path, from); err != nil {
				return err
			}
		}
		store, err := sqlstore.OpenRestored(ctx, from, restored, sqlstore.Options{Fields: FieldsOf})
		if err != nil {
			return err
		}
		if err := errors.Join(raftlog.Restore(ctx, store, o.bump(time.Since(s.Newest))), store.Close()); err != nil {
			return err
		}
		if err := installViews(ctx, restored); err != nil {
			return err
		}
		if err := CopyKeys(o.PKI, temporary); err != nil {
			return fmt.Errorf("restore %s: %w", path, err)
		}
		if err := Ignore(o.DataDir); err != nil { // the volumes and keys arrive before the database
			return err
		}
		if err := restoreVolumes(ctx, restored, o.DataDir); err != nil || o.PKI == "" {
			return err
		}
		return atomicfile.Rename(filepath.Join(temporary, "pki"), filepath.Join(o.DataDir, "pki"))
	})
}

// CopyKeys takes over the keys by which users, nodes and service accounts are known.
func CopyKeys(from, dataDir string) error {
	if from == "" {
		return nil
	}
	to := filepath.Join(dataDir, "pki")
	var files []atomicfile.File
	for _, name := range SharedKeys {
		path := filepath.Join(to, name)
		data, err := os.ReadFile(filepath.Join(from, name))
		// An earlier release's interrupted copy left a prefix. Anything else is another cluster's key.
		if existing, _ := os.ReadFile(path); err == nil && !bytes.HasPrefix(data, existing) {
			err = fmt.Errorf("%s already exists with different content", path)
		}
		if err != nil {
			return fmt.Errorf("copy the shared keys: %w", err)
		}
		files = append(files, atomicfile.File{Path: path, Data: data})
	}
	err := atomicfile.WriteAll(files, atomicfile.Options{DirPerm: 0o700, KeepPerm: true, FollowLinks: true})
	if err != nil {
		return fmt.Errorf("copy the shared keys: %w", err)
	}
	return nil
}
