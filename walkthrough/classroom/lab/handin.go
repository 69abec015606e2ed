package lab

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/server/datadir"
	"kuberow/walkthrough/classroom/submission"
)

// patience limits the wait for a cluster that never settles. A busy machine needs many seconds for one command.
const patience = time.Minute

// HandIn writes the submission of a data directory's lab into the working directory. It first waits, for a limited
// time, until the effects of the student's last commands have settled.
func HandIn(
	ctx context.Context, dir string, settled func(ctx context.Context, revision int64) (bool, error),
) (name string, size int64, err error) {
	return handIn(ctx, dir, "", settled)
}

func handIn(
	ctx context.Context, dir, into string, settled func(context.Context, int64) (bool, error),
) (name string, size int64, err error) {
	notHere := fmt.Errorf("no lab was started in %s; run this command in the lab's shell or folder", dir)
	if _, err := os.Stat(dir); err != nil {
		return "", 0, notHere
	}
	servers, err := datadir.MemberDirs(dir)
	if err != nil {
		return "", 0, err
	}
	var files []*sqlx.DB
	for _, member := range servers {
		db, err := datadir.OpenToRead(member)
		if err != nil {
			return "", 0, err
		}
		defer func() { _ = db.Close() }()
		files = append(files, db)
	}
	db := files[0]
	whose, err := startOf(ctx, db)
	if err != nil {
		return "", 0, err
	}
	if whose == nil {
		return "", 0, notHere
	}
	if err := submission.CheckStudent(whose.Student); err != nil {
		return "", 0, err
	}
	if whose.Forgotten {
		return "", 0, errors.New("the history needed for grading was compacted; start over with kuberow lab reset")
	}
	var typed []int64
	const query = `SELECT DISTINCT origin FROM request WHERE command <> '' ORDER BY origin DESC LIMIT 10`
	if err := db.SelectContext(ctx, &typed, query); err != nil {
		return "", 0, fmt.Errorf("find the most recent commands: %w", err)
	}
	for end := time.Now().Add(patience); len(typed) > 0 && time.Now().Before(end); {
		done, err := settled(ctx, typed[0])
		if err != nil {
			return "", 0, err
		}
		if done {
			typed = typed[1:]
		}
	}
	if err := checkGiven(ctx, db, dir); err != nil {
		return "", 0, err
	}
	name = filepath.Join(into, submission.Slug(whose.Student)+submission.Suffix)
	if err := submission.WriteFile(ctx, files, name, Given(dir)); err != nil {
		return "", 0, err
	}
	info, err := os.Stat(name)
	if err != nil {
		return "", 0, fmt.Errorf("check the submission file: %w", err)
	}
	return name, info.Size(), nil
}
