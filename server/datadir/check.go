package datadir

import (
	"context"
	"fmt"
	"io"

	"kuberow/internal/base/screen"
	"kuberow/sqlstore"
)

// Check verifies the schema and the invariants, prints the result of each, and fails if there is a problem.
func Check(ctx context.Context, dir string, out io.Writer) error {
	path := databasePath(dir)
	if err := ReportRescued(ctx, dir, out); err != nil {
		return err
	}
	db, err := openCurrent(ctx, path, queryOnly)
	if err != nil {
		return err
	}
	defer db.Close()
	if db.version < sqlstore.SchemaVersion {
		fmt.Fprintf(out, "%s has schema version %d; checking an upgraded temporary copy\n", path, db.version)
	}
	tx, err := db.BeginTxx(ctx, nil) // one snapshot, even if a server is writing
	if err != nil {
		return fmt.Errorf("begin the check: %w", err)
	}
	defer func() { _ = tx.Rollback() }()
	changes, err := sqlstore.CheckSchema(ctx, tx)
	if err != nil {
		return err
	}
	printInvariant(out, sqlstore.SchemaInvariant, changes)
	problems, err := sqlstore.Check(ctx, tx) // fails if a table is missing
	if err == nil {
		for _, invariant := range sqlstore.Invariants() {
			printInvariant(out, invariant.Sentence, problems)
		}
	}
	switch n := len(problems); {
	case len(changes) > 0 && (n == 0 || err != nil):
		return fmt.Errorf("the schema of %s was changed: %s. kuberow serve recreates missing indexes, triggers and "+
			"derived tables; undo any other change, or restore a snapshot", path, screen.Plain(changes[0].Detail))
	case err != nil:
		return fmt.Errorf("check: %w", err)
	case n > 0:
		return fmt.Errorf("%s in %s: keep a copy of the directory, then restore a snapshot or report a bug",
			screen.Count(n, "problem"), path)
	}
	var rows, live, requests, log, revision int64
	err = tx.QueryRowxContext(ctx, `SELECT (SELECT count(*) FROM kv), (SELECT count(*) FROM live),
		(SELECT count(*) FROM request), (SELECT count(*) FROM raft_log), (SELECT current_revision FROM store)`,
	).Scan(&rows, &live, &requests, &log, &revision)
	if err != nil {
		return fmt.Errorf("count the rows: %w", err)
	}
	const summary = "ok: revision %d; %d invariants hold over %d rows of kv, %d living keys, " +
		"%d requests and %d log entries\n"
	fmt.Fprintf(out, summary, revision, 1+len(sqlstore.Invariants()), rows, live, requests, log)
	return nil
}

// ReportRescued applies [sqlstore.CheckRescued] to every member, and prints the warnings.
func ReportRescued(ctx context.Context, dir string, out io.Writer) error {
	members, err := MemberDirs(dir)
	if err != nil || len(members) == 0 { // the rescued file may be all that is left
		members = []string{dir}
	}
	for _, member := range members {
		warnings, err := sqlstore.CheckRescued(ctx, databasePath(member))
		if err != nil {
			return err
		}
		for _, warning := range warnings {
			fmt.Fprintln(out, "kuberow: warning:", warning)
		}
	}
	return nil
}

// printInvariant prints one line for the invariant, followed by the problems that violate it.
func printInvariant(out io.Writer, sentence string, problems []sqlstore.Problem) {
	verdict := "holds"
	details := ""
	for _, p := range problems {
		if p.Invariant == sentence {
			verdict = "BROKEN"
			details += "        - " + screen.Plain(p.Detail) + "\n"
		}
	}
	fmt.Fprintf(out, "%-6s  %s\n%s", verdict, sentence, details)
}
