package sqlshell

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"kuberow/internal/base/dbfile"
	"kuberow/server/datadir"
	"kuberow/sqlstore"
	"kuberow/walkthrough/internal/sqlhelp"
	"kuberow/walkthrough/internal/sqlquery"
)

// Shell runs SQL on one database file.
type Shell struct {
	Width    int       // of the screen: wider tables are printed one column per line; 0 for no limit
	Format   string    // "csv", "spreadsheet" or "json"; anything else prints a table
	NoHeader bool      // omit the header line of CSV
	Bail     bool      // stop reading a pipe or file at the first error
	Stderr   io.Writer // receives errors and notices; Open sets it to the output

	file     *database
	upgraded *upgraded // nil unless ReadUpgraded has found an older file
	out      io.Writer
}

// database keeps one connection, so that transactions and temporary tables last from one statement to the next.
type database struct {
	*dbfile.Session
	path string

	replaced  error // why the session is closed; nil while it is open
	queryOnly bool  // the one pragma that the next session inherits

	proposals   []int64 // the IDs that this connection has added, and not yet reported
	unannounced bool    // some are new, and wait for a COMMIT
	failed      bool    // a statement of the open transaction has failed

	lastProposal int64 // the newest ID without a reported outcome, even if its statement returned an error
}

// Open opens the file. Statements wait up to 30 s for the server's own writes.
func Open(path string, out io.Writer) (*Shell, error) {
	session, err := dbfile.OpenSession(context.Background(), path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s does not exist; %w", path, datadir.ErrNoCluster)
	} else if err != nil {
		return nil, err
	}
	file := &database{Session: session, path: path}
	return &Shell{file: file, out: out, Stderr: out}, nil
}

// Close closes the file and rolls back any open transaction.
func (s *Shell) Close() error {
	return errors.Join(s.closeUpgraded(), s.file.Close())
}

// Run runs SQL statements, or one dot command, and prints the results. It stops at the first error.
// Canceling ctx interrupts the statement and rolls back any open transaction.
func (s *Shell) Run(ctx context.Context, statement string) error {
	if strings.TrimSpace(statement) == "" {
		return nil
	}
	if err := s.reopenIfReplaced(ctx); err != nil {
		return err
	}
	run := s.script
	if statement = strings.TrimSpace(statement); strings.HasPrefix(statement, ".") {
		run = s.dot
	}
	defer s.useUpgraded(ctx, statement)()
	err := run(ctx, statement)
	if err != nil && ctx.Err() != nil {
		s.rollBack(ctx)
		err = interruptedError{cause: ctx.Err(), committed: s.hasLastProposal(ctx)}
	}
	if len(s.file.proposals) == 0 {
		s.file.lastProposal = 0
	}
	return err
}

type interruptedError struct {
	cause     error
	committed bool
}

func (e interruptedError) Error() string {
	if e.committed {
		return "interrupted; the writes are committed, so look in the table proposal before you retry"
	}
	return "interrupted; any open transaction was rolled back"
}

func (e interruptedError) Unwrap() error { return e.cause }

func (s *Shell) script(ctx context.Context, script string) error {
	for _, statement := range sqlquery.Split(script) {
		r, err := s.executeWithGradeViews(ctx, statement)
		if err != nil {
			err = s.explain(ctx, statement, err)
		}
		if err := errors.Join(err, s.refuseDeletions(ctx, err != nil)); err != nil {
			return err
		}
		if err := s.print(ctx, r, s.Width); err != nil {
			return err
		}
		if err := s.reportProposals(ctx); err != nil {
			return err
		}
	}
	if s.file.unannounced {
		s.file.unannounced = false
		fmt.Fprintln(s.Stderr, "The proposals are applied once they are committed.")
	}
	return nil
}

// execute runs one of the user's statements.
func (s *Shell) execute(ctx context.Context, statement string) (r result, err error) {
	if sqlquery.IsSelect(statement) {
		return s.stream(ctx, statement)
	}
	err = s.file.Write(statement, func() error {
		r, err = s.write(ctx, statement)
		return err
	})
	return r, err
}

// result has no columns if the statement is not a query.
type result struct {
	columns []string
	rows    [][]any

	isContinued, hasMore bool // of a part of a long result
}

func (s *Shell) query(ctx context.Context, statement string, args ...any) (result, error) {
	var r result
	err := sqlquery.Query(ctx, s.file.Conn, statement, func(rows *sql.Rows) (err error) {
		r.columns, err = rows.Columns()
		for err == nil && rows.Next() {
			row, into := make([]any, len(r.columns)), make([]any, len(r.columns))
			for i := range row {
				into[i] = &row[i]
			}
			r.rows, err = append(r.rows, row), rows.Scan(into...)
		}
		return err
	}, args...)
	return r, err
}

// explain adds a next step to common errors.
func (s *Shell) explain(ctx context.Context, statement string, err error) error {
	if strings.Contains(err.Error(), "only_the_server_writes_here__insert_into_proposal") {
		return errors.New("only the server writes this table; write to all_objects as .help shows, or insert into proposal")
	}
	if e, ok := errors.AsType[*sqlite.Error](err); ok && e.Code() == sqlite3.SQLITE_BUSY {
		return fmt.Errorf("%w; %s holds a write transaction open; finish it or close the program",
			err, sqlstore.WriteLockHolder(s.file.path))
	}
	return sqlhelp.Explain(ctx, s.file.Conn, statement, err)
}
