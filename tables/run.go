package tables

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/sqltoken"
)

// Run calls run, which executes one statement on conn and closes its rows. If SQLite misses a temporary view, Run
// creates it and tries again. The views last for that statement only, so they never occupy a name that a user wants.
func Run(ctx context.Context, conn Conn, statement string, args []any, run func(statement string) error) (err error) {
	r := &runner{conn: conn}
	defer func() {
		if r.views == nil {
			return
		}
		if dropErr := r.views.drop(ctx); dropErr != nil {
			err = errors.Join(err, dropErr)
		}
	}()
	if _, err := r.provide(ctx, inspected(statement, args)); err != nil {
		return err
	}
	for {
		failure := run(statement)
		if failure == nil {
			break
		}
		name, isInMain := strings.CutPrefix(missingTable(failure), "main.")
		isNew, err := r.provide(ctx, []string{name})
		if err != nil {
			return errors.Join(failure, err)
		}
		if !isNew {
			return failure
		}
		if isInMain {
			statement = inTemp(statement, name)
		}
	}
	if definesStored(statement) {
		return storeNeeded(ctx, conn)
	}
	return nil
}

// Select is db.SelectContext for a query that may read temporary views.
func Select(ctx context.Context, db *sqlx.DB, into any, query string, args ...any) error {
	conn, err := db.Connx(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	return Run(ctx, conn, query, args, func(query string) error { return conn.SelectContext(ctx, into, query, args...) })
}

// A runner reads the schema only once a statement may need a view.
type runner struct {
	conn  Conn
	views *Temporary
}

// provide creates the views of those names that are free, and reports whether there were any.
func (r *runner) provide(ctx context.Context, names []string) (isNew bool, err error) {
	if !slices.ContainsFunc(names, func(name string) bool { return name != "" }) {
		return false, nil
	}
	if r.views == nil {
		if r.views, err = NewTemporary(ctx, r.conn); err != nil {
			return false, err
		}
	}
	before := len(r.views.created)
	err = r.views.create(ctx, slices.DeleteFunc(names, func(name string) bool {
		_, isStored := r.views.file.objects[name]
		return isStored || r.views.session[name]
	}))
	return len(r.views.created) > before, err
}

// missingTable reads the message, because SQLite has no result code for a missing table. It returns "" for other errors.
func missingTable(err error) string {
	_, rest, _ := strings.Cut(strings.ToLower(err.Error()), "no such table: ")
	name, _, _ := strings.Cut(rest, " ")
	return name
}

// inspected returns the names whose columns a statement may ask a pragma for. That would find none, and not fail.
func inspected(statement string, args []any) (names []string) {
	lower := strings.ToLower(statement)
	if !strings.Contains(lower, "table_info") && !strings.Contains(lower, "table_xinfo") {
		return nil
	}
	names = sqltoken.Names(statement)
	for _, arg := range args {
		if name, isText := arg.(string); isText {
			names = append(names, strings.ToLower(name))
		}
	}
	return names
}

// inTemp replaces main.VIEW with temp.VIEW. Saved graders and lessons date from when the file had every view.
func inTemp(statement, view string) string {
	text := []byte(statement)
	previousAt := 0
	previous := ""
	for at, token := range sqltoken.Words(statement) {
		between := statement[previousAt+len(previous) : at]
		if sqltoken.Name(previous) == "main" && strings.TrimSpace(between) == "." && sqltoken.Name(token) == view {
			copy(text[previousAt+strings.IndexAny(previous, "mM"):], "temp")
		}
		previousAt = at
		previous = token
	}
	return string(text)
}

// definesStored reports whether a statement creates a view or trigger without TEMP.
func definesStored(statement string) bool {
	var words []string
	for _, token := range sqltoken.Words(statement) {
		words = append(words, sqltoken.Name(token))
		if len(words) == 2 {
			return words[0] == "create" && (words[1] == "view" || words[1] == "trigger")
		}
	}
	return false
}
