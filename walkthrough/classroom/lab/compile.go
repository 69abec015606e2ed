package lab

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
	"kuberow/walkthrough/classroom/manifestgrade"
	"kuberow/walkthrough/classroom/submission"
	"kuberow/walkthrough/internal/gradeviews"
	"kuberow/walkthrough/internal/sqlquery"
)

// CompileQueries returns an error if grade.sql or check.sql cannot work for any submission, as with a misspelled table
// or column. It runs none of the lab's commands.
func (l *Lab) CompileQueries(ctx context.Context) error {
	for _, name := range []string{"grade.sql", "check.sql"} {
		query, found := l.files[name]
		if !found {
			continue
		}
		if err := l.compile(ctx, l.attempt("Teacher").names.Replace(string(query))); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

func (l *Lab) compile(ctx context.Context, query string) error {
	dir, err := os.MkdirTemp("", "kuberow-lab-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	empty := filepath.Join(dir, "empty.db")
	if err := makeEmpty(ctx, empty); err != nil {
		return err
	}
	db, err := sqlx.Open("sqlite", dbfile.URI(empty, "mode=rw"))
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }()
	if l.Manifests {
		if _, err := db.ExecContext(ctx, manifestgrade.StepsTable); err != nil {
			return err
		}
	}
	query = gradeviews.Prepend(query)
	var columns []string
	limits := sqlquery.Limits{RowBytes: submission.MaxText}
	err = sqlquery.Read(ctx, db.DB, sqlquery.WithoutRows(query), limits, func(rows *sql.Rows) (err error) {
		columns, err = rows.Columns()
		return err
	})
	if err != nil {
		return err
	}
	return checkColumns(columns)
}

// checkColumns accepts the fields of criterionRow. Only points has no default.
func checkColumns(columns []string) error {
	for _, column := range columns {
		if !slices.Contains([]string{"criterion", "points", "passed", "seen", "hint"}, column) {
			return fmt.Errorf("unknown result column %s; expected criterion, points, passed, seen and hint", column)
		}
	}
	if !slices.Contains(columns, "points") {
		return errors.New("the result lacks the column points")
	}
	return nil
}
