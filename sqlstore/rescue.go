package sqlstore

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
)

// A server whose WAL disappears may have to save its data in a second file, cluster.db.rescued. kuberow never puts that
// file in place by itself, because the user may have restored an older cluster.db on purpose.

const (
	rescuedSuffix = "rescued"
	adoptRescued  = "close all programs that use cluster.db, move it and its -wal and -shm files away, " +
		"and rename the saved file to cluster.db"
)

// rescueCommits saves the acknowledged writes after one of the store's files was removed. They may exist only in
// files that have no name any more, but are still open. It returns advice for the user. The write lock is held.
func (s *Store) rescueCommits() string {
	const putBack = "put the file back if you have it, and restart"
	if s.place.lost(s.path) {
		return putBack
	}
	// If another process has written to a new WAL, the shared index no longer describes ours.
	if s.place.lost(s.path+"-wal") && dbfile.HasWAL(s.path) {
		return "recent writes may be lost; run kuberow check"
	}
	pages, copied, busy, err := s.checkpoint("TRUNCATE")
	copiedAll := pages >= 0 && copied == pages
	if err == nil && (!busy || copiedAll) {
		return "all writes are saved in cluster.db, so you can restart"
	}
	rescued := s.unusedName(rescuedSuffix) // a reader blocks the checkpoint
	if dbfile.Copy(context.Background(), s.writer.c.Conn, rescued) != nil {
		return putBack
	}
	return "all writes are saved in " + rescued + "; " + adoptRescued
}

// CheckRescued looks for rescued files beside the database at path. It fails if one is ahead of the database, because
// a start would then discard acknowledged writes. For each other one, it returns a warning.
func CheckRescued(ctx context.Context, path string) (warnings []string, err error) {
	entries, err := os.ReadDir(filepath.Dir(path))
	if errors.Is(err, os.ErrPermission) {
		return []string{"cannot look for rescued writes: " + err.Error()}, nil
	}
	for _, entry := range entries { // opening the database reports any other error
		number, found := strings.CutPrefix(entry.Name(), filepath.Base(path)+"."+rescuedSuffix)
		if !found || strings.Trim(number, ".0123456789") != "" {
			continue
		}
		rescued := filepath.Join(filepath.Dir(path), entry.Name())
		if isAhead(ctx, rescued, path) {
			return nil, newError(CodeOpen, "an earlier server saved writes in %s that cluster.db lacks. "+
				"To keep them, %s. To continue without them, move the saved file away", rescued, adoptRescued)
		}
		warnings = append(warnings, "an earlier server saved its data in "+rescued+
			", which is not in use and may hold writes that cluster.db lacks; move it away if you do not need it")
	}
	return warnings, nil
}

// isAhead reports whether rescued has applied more of the same Raft log, or is the only one of the two that is readable.
func isAhead(ctx context.Context, rescued, path string) bool {
	saved, err := readLogPosition(ctx, dbfile.URI(rescued, "mode=ro&immutable=1"))
	if err != nil {
		return false
	}
	current, err := readLogPosition(ctx, dbfile.URI(path, "mode=ro&_pragma=busy_timeout(2000)"))
	return err != nil || saved.Cluster == current.Cluster && saved.Applied > current.Applied
}

type logPosition struct{ Cluster, Applied int64 }

func readLogPosition(ctx context.Context, uri string) (p logPosition, err error) {
	db, err := sqlx.Open("sqlite", uri)
	if err != nil {
		return p, err
	}
	defer db.Close()
	err = db.GetContext(ctx, &p, `SELECT cluster_id AS cluster, applied_index AS applied FROM store, raft_state`)
	return p, err
}
