package cli

import (
	"context"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"kuberow/internal/base/screen"
	"kuberow/server/datadir"
	"kuberow/walkthrough/inspect/sqlshell"
)

func sqlCommand() *cobra.Command {
	var dir, format string
	formats := []string{"table", "csv", "spreadsheet", "json"}
	c := &cobra.Command{
		Use: "sql [QUERY]", Short: "Run a SQL query on cluster.db, or open an interactive shell",
		Long: `Run a SQL query on cluster.db. Without a query, read statements from standard input.

In the interactive shell, Tab completes names, Ctrl-C clears the line or interrupts
the query, and .help lists example queries.

-o csv prints exact values. For Excel, use -o spreadsheet, in which no value
can run as a formula.`,
		Example: `  kuberow sql "SELECT name, ready, status FROM pods"
  kuberow sql -o csv "SELECT name, restarts, age FROM pods ORDER BY age_seconds"
  kuberow sql < report.sql
  kuberow sql ".describe pods"`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 1 {
				return Usage("expected one query, got %d arguments; put the query in quotes", len(args))
			}
			if !slices.Contains(formats, format) {
				return Usage("unsupported output format %q; use table, csv, spreadsheet or json", format)
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			if slices.Equal(args, []string{".help"}) {
				sqlshell.Help(c.OutOrStdout())
				return nil
			}
			path := filepath.Join(datadir.FirstDir(dir), "cluster.db")
			datadir.WarnIfBehind(c.Context(), path)
			s, err := sqlshell.Open(path, c.OutOrStdout())
			if err != nil {
				return err
			}
			defer s.Close()
			s.ReadUpgraded(c.Context())
			s.Width = screen.Of(os.Stdout).Width
			s.Format = format
			return runSQL(c, s, nil, args)
		},
	}
	dataDir(c, &dir)
	c.Flags().StringVarP(&format, "output", "o", "table", "Output format: table, csv, spreadsheet or json")
	complete := cobra.FixedCompletions(formats, cobra.ShellCompDirectiveNoFileComp)
	_ = c.RegisterFlagCompletionFunc("output", complete) // fails only for an unknown flag
	return c
}

// runSQL runs the setup commands, then the queries or, if there are none, standard input.
func runSQL(c *cobra.Command, s *sqlshell.Shell, setup, queries []string) error {
	ctx := c.Context()
	s.Stderr = c.ErrOrStderr()
	for _, text := range slices.Concat(setup, queries) {
		if err := s.Run(ctx, text); err != nil {
			return err
		}
	}
	if len(queries) > 0 {
		return s.CheckCommitted(ctx)
	}
	if term.IsTerminal(int(os.Stdin.Fd())) { // Ctrl-C cancels the command's context, but must not exit the shell
		var stop context.CancelFunc
		ctx, stop = signal.NotifyContext(context.WithoutCancel(ctx), syscall.SIGTERM, syscall.SIGHUP)
		defer stop()
	}
	if err := s.Talk(ctx, os.Stdin); err != nil {
		return err
	}
	return s.CheckCommitted(ctx)
}

// SQLite3 is the command that runs when the binary is named sqlite3.
func SQLite3() *cobra.Command {
	return &cobra.Command{
		Use: "sqlite3 FILE [QUERY]", DisableFlagParsing: true, SilenceUsage: true, SilenceErrors: true,
		RunE: func(c *cobra.Command, args []string) error {
			a, err := parseSQLite3(args)
			if err != nil {
				return err
			}
			s, err := sqlshell.Open(a.file, c.OutOrStdout())
			if err != nil {
				return err
			}
			defer s.Close()
			s.Format = a.format
			s.NoHeader = !a.header
			s.Bail = a.bail
			return runSQL(c, s, a.setup, a.queries)
		},
	}
}

type sqlite3Args struct {
	file, format   string
	header, bail   bool
	setup, queries []string
}

var sqlite3Option = regexp.MustCompile(`^-[\w-]*$`)

// parseSQLite3 parses sqlite3's command line. It ignores other options, such as -column, that take no value.
func parseSQLite3(args []string) (a sqlite3Args, err error) {
	var operands []string
	for ; len(args) > 0; args = args[1:] {
		if !sqlite3Option.MatchString(args[0]) {
			operands = append(operands, args[0])
			continue
		}
		switch option := strings.TrimLeft(args[0], "-"); option {
		case "cmd":
			if args = args[1:]; len(args) == 0 {
				return a, Usage("-cmd requires a command")
			}
			a.setup = append(a.setup, args[0])
		case "box", "csv", "json":
			a.format = option
		case "header", "noheader":
			a.header = option == "header"
		case "bail":
			a.bail = true
		case "readonly":
			a.setup = slices.Insert(a.setup, 0, "PRAGMA query_only = 1")
		case "init", "newline", "nullvalue", "separator", "vfs":
			return a, Usage("the built-in sqlite3 does not support -%s", option)
		}
	}
	if len(operands) == 0 {
		return a, Usage(`expected a database file, as in: sqlite3 -box .kuberow/cluster.db "SELECT * FROM pods"`)
	}
	a.file = operands[0]
	a.queries = operands[1:]
	if len(a.queries) > 1 && len(strings.Fields(a.queries[0])) == 1 { // one query, typed without quotes
		a.queries = []string{strings.Join(a.queries, " ")}
	}
	return a, nil
}
