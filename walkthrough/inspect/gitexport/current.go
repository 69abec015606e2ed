package gitexport

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/go-git/go-git/v5"
	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/atomicfile"
	"kuberow/internal/base/dbfile"
	build "kuberow/internal/base/version"
)

// An export starts by rendering every object, in case the options or the rules have changed. It need not if the same
// build has finished with the same options, and nothing that could change a file has been written since.

const finishedFile = git.GitDirName + "/kuberow-finished"

func (e *exporter) finished() string { return fmt.Sprintln(e.head, e.Options, build.String()) }

func (e *exporter) noteFinished() error {
	return atomicfile.Write(filepath.Join(e.dir, finishedFile), []byte(e.finished()), atomicfile.Options{NoSync: true})
}

// nothingNewSQL counts Secrets too, because a new one can hide a value elsewhere. ?2 includes Events and Leases.
const nothingNewSQL = `
	SELECT ` + dbfile.OldestRevision + ` <= ?1 AND NOT EXISTS (SELECT * FROM kv WHERE mod_revision > ?1
		AND ` + isWanted + `)
	FROM store`

func (e *exporter) isCurrent(ctx context.Context, db *sqlx.DB) (current bool, err error) {
	last, _ := os.ReadFile(filepath.Join(e.dir, finishedFile)) // without it, the export does all its work
	if string(last) != e.finished() {
		return false, nil
	}
	if err := db.GetContext(ctx, &current, nothingNewSQL, e.revision, e.IncludeEvents); err != nil {
		return false, fmt.Errorf("look for new revisions: %w", err)
	}
	return current, nil
}
