package datadir

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
	"kuberow/internal/base/filelock"
)

// A command that waits for a move of the clock locks a file, which it removes when it exits. So a file without a lock
// shows that it was killed. A move that SQL asked for has no file, and needs no command.

func moveFile(dir string, id int64) string {
	return filepath.Join(dir, fmt.Sprint(".clock-", id, ".lock"))
}

// ownMove does nothing on a file system without locks.
func ownMove(dir string, id int64) (release func()) {
	f, err := filelock.Own(moveFile(dir, id))
	if err != nil {
		return func() {}
	}
	return func() { filelock.Disown(f) }
}

// EndAbandonedMove ends a move where it is if its command was killed, and reports whether it has.
func EndAbandonedMove(ctx context.Context, dir string, id int64) (ended bool, err error) {
	if !filelock.IsAbandoned(moveFile(dir, id)) {
		return false, nil
	}
	db, err := sqlx.Open("sqlite", dbfile.URI(filepath.Join(dir, "cluster.db"), "mode=rw&_pragma=busy_timeout(10000)"))
	if err != nil {
		return false, err
	}
	_, err = db.ExecContext(ctx, `UPDATE clock_step SET seconds = gone WHERE id = ?`, id)
	if err := errors.Join(err, db.Close()); err != nil {
		return false, fmt.Errorf("end the clock step of a killed command: %w", err)
	}
	return true, os.Remove(moveFile(dir, id))
}
