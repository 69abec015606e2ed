package cli

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"kuberow/internal/datadir"
	"kuberow/walkthrough/screen"
	"kuberow/walkthrough/shell"
)

func sqlCommand() *cobra.Command {
	var dir string
	c := &cobra.Command{
		Use: "sql [QUERY]", Short: "ask cluster.db in SQL; without a query, statement by statement",
		Example: "  kuberow sql \"SELECT name, ready, status FROM pods\"\n  kuberow sql .help",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 1 {
				return Usage("sql takes one query, and got %d arguments: put the query into quotes", len(args))
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			s, err := shell.Open(filepath.Join(datadir.FirstDir(dir), "cluster.db"), c.OutOrStdout())
			if err != nil {
				return err
			}
			defer s.Close()
			s.Width = screen.Of(os.Stdout).Width
			if len(args) == 0 {
				return s.Talk(c.Context(), os.Stdin)
			}
			return s.Run(c.Context(), args[0])
		},
	}
	dataDir(c, &dir)
	return c
}

// SQLite3 is what the binary does when it is called sqlite3: FILE and perhaps a QUERY; options only change the form, and it has one.
func SQLite3() *cobra.Command {
	return &cobra.Command{
		Use: "sqlite3 FILE [QUERY]", DisableFlagParsing: true, SilenceUsage: true, SilenceErrors: true,
		RunE: func(c *cobra.Command, args []string) error {
			for len(args) > 0 && strings.HasPrefix(args[0], "-") {
				args = args[1:]
			}
			if len(args) == 0 {
				return Usage("sqlite3 wants a file: sqlite3 -box .kuberow/cluster.db \"SELECT * FROM pods\"")
			}
			s, err := shell.Open(args[0], c.OutOrStdout())
			if err != nil {
				return err
			}
			defer s.Close()
			if len(args) == 1 {
				return s.Talk(c.Context(), os.Stdin)
			}
			return s.Run(c.Context(), strings.Join(args[1:], " "))
		},
	}
}
