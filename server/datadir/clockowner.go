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
	f, err := os.OpenFile(moveFile(dir, id), os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return func() {}
	}
	if locked, _ := filelock.Try(f); locked {
		_, _ = f.WriteString("\n") // the server ignores an empty file, which may not be locked yet
	}
	return func() {
		_ = f.Truncate(0)
		_ = f.Close()
		_ = os.Remove(f.Name())
	}
}

// EndAbandonedMove ends a move where it is if its command was killed, and reports whether it has.
func EndAbandonedMove(ctx context.Context, dir string, id int64) (ended bool, err error) {
	if !isAbandonedMove(moveFile(dir, id)) {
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

func isAbandonedMove(path string) bool {
	isMarked := func() bool {
		info, err := os.Stat(path)
		return err == nil && info.Size() > 0
	}
	if !isMarked() {
		return false
	}
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return false
	}
	defer func() { _ = f.Close() }()
	locked, _ := filelock.Try(f)
	return locked && isMarked() // its owner may have exited in between
}
