package sqlshell

import (
	"context"
	"errors"
	"slices"
	"strings"

	"kuberow/walkthrough/internal/gradeviews"
)

// executeWithGradeViews lets a lab's author try the queries of a grader. The views exist only during a statement that
// needs them, so they are never out of date, and never occupy a name.
func (s *Shell) executeWithGradeViews(ctx context.Context, statement string) (r result, err error) {
	r, err = s.execute(ctx, statement)
	if err == nil || !lacksGradeView(err) {
		return r, err
	}
	taken, err := s.column(ctx,
		`SELECT lower(name) FROM sqlite_schema UNION SELECT lower(name) FROM temp.sqlite_schema`)
	if err != nil {
		return r, err
	}
	create, drop := gradeviews.Scripts(gradeviews.Names(), taken) // the user's own views may need any
	if _, err = s.file.Conn.ExecContext(ctx, create); err == nil {
		r, err = s.execute(ctx, statement)
	}
	_, dropErr := s.file.Conn.ExecContext(context.WithoutCancel(ctx), drop)
	return r, errors.Join(err, dropErr)
}

// lacksGradeView reads the message, because SQLite has no result code for a missing table.
func lacksGradeView(err error) bool {
	_, rest, _ := strings.Cut(strings.ToLower(err.Error()), "no such table: ")
	name, _, _ := strings.Cut(rest, " ")
	return slices.Contains(gradeviews.Names(), name)
}
