package cli

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"kuberow/internal/base/screen"
	"kuberow/server"
	"kuberow/server/datadir"
)

// raftCommand shows what the members make of each other, and disturbs them.
func raftCommand() *cobra.Command {
	var dir string
	c := &cobra.Command{
		Use: "raft", Short: "Inspect Raft state and simulate network faults",
		Long: `Inspect Raft state and simulate network faults between members.

All commands except status and log require members started with --lab. Clients
can still connect to a partitioned member. If --data-dir is a directory created
by kuberow cluster up, a fault applies to all of its members. If it is the
directory of one member, only that member applies the fault.`,
		Example: `  kuberow cluster up 3 --lab --data-dir members
  kuberow raft status --data-dir members
  kuberow raft partition 1 --data-dir members
  kuberow raft heal --data-dir members`,
		Args: onlySubcommands("unknown raft command %q; use status, log, partition, heal, pause, resume, drop or delay"),
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	limit := 20
	log := &cobra.Command{
		Use: "log [WORD...]", Short: "Compare the Raft logs of all members",
		Long: `Print the newest Raft log entries, with one line per entry and one column per
member. Overwritten entries come from the raft_overwritten table. If words are
given, print only elections and the entries that contain one of the words.`,
		Example: "  kuberow raft log --data-dir members\n  kuberow raft log configmaps/default --data-dir members",
		RunE: func(c *cobra.Command, words []string) error {
			members, lines, err := datadir.Logs(c.Context(), dir, words, limit)
			if err != nil {
				return err
			}
			return printLogs(members, lines, c.OutOrStdout())
		},
	}
	log.Flags().IntVar(&limit, "limit", limit, "Maximum number of entries; 0 for all")
	c.PersistentFlags().StringVar(&dir, "data-dir", server.DefaultConfig().DataDir, "Data directory of the cluster or of one member")
	c.AddCommand(log, &cobra.Command{
		Use: "status", Short: "Show each member's leader and log position", Args: NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return datadir.RaftStatus(c.Context(), dir, c.OutOrStdout()) },
	}, &cobra.Command{
		Use: "partition MEMBER[,MEMBER...]...", Short: "Isolate each group of members; MEMBER is an ID or \"leader\"",
		Args: argCount(1, math.MaxInt, "raft partition requires the members to isolate, such as 1, or 1,2, or leader"),
		RunE: func(c *cobra.Command, args []string) error {
			var groups [][]string
			for _, group := range args {
				groups = append(groups, strings.Split(group, ","))
			}
			return datadir.Partition(c.Context(), dir, groups)
		},
	}, &cobra.Command{
		Use: "heal", Short: "Remove all simulated faults", Args: NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return datadir.Heal(c.Context(), dir) },
	})
	for _, t := range []struct {
		use, short string
		trouble    datadir.Trouble
		read       func(string) (int64, error) // the second argument; nil for none
		much       int64
	}{
		{"pause MEMBER", "Pause Raft processing on a member", datadir.Paused, nil, 1},
		{"resume MEMBER", "Resume a paused member", datadir.Paused, nil, 0},
		{"drop MEMBER PERCENT", "Drop a share of a member's messages, as in: drop 2 30%", datadir.Loss, percent, 0},
		{"delay MEMBER TIME", "Delay a member's messages, as in: delay 2 200ms", datadir.Delay, milliseconds, 0},
	} {
		n := len(strings.Fields(t.use)) - 1
		c.AddCommand(&cobra.Command{
			Use: t.use, Short: t.short,
			Args: argCount(n, n, "usage: kuberow raft "+t.use),
			RunE: func(c *cobra.Command, args []string) error {
				much := t.much
				if t.read != nil {
					var err error
					if much, err = t.read(args[1]); err != nil {
						return Usage("usage: kuberow raft %s; %q is not valid", t.use, args[1])
					}
				}
				return datadir.Disturb(c.Context(), dir, args[0], t.trouble, much)
			},
		})
	}
	return c
}

func printLogs(members []string, lines []datadir.LogLine, out io.Writer) error {
	row := func(index, term string, marks []string, entry string) screen.Row {
		return screen.Row{Forms: [][]string{slices.Concat([]string{index, term}, marks, []string{entry})}}
	}
	rows := []screen.Row{row("INDEX", "TERM", members, "ENTRY")}
	for _, l := range lines {
		rows = append(rows, row(strconv.FormatInt(l.Index, 10), strconv.FormatInt(l.Term, 10), l.Marks, l.Entry))
	}
	if err := screen.Table(out, screen.Of(out).Width, rows); err != nil {
		return err
	}
	_, err := fmt.Fprintf(out, "\n%s committed, as far as the member knows   %s not yet   %s overwritten\n", datadir.Committed, datadir.Uncommitted, datadir.Overwritten)
	return err
}

func percent(text string) (int64, error) {
	n, err := strconv.ParseUint(strings.TrimSuffix(text, "%"), 10, 64)
	if err == nil && n > 100 {
		err = strconv.ErrRange
	}
	return int64(n), err
}

func milliseconds(text string) (int64, error) {
	d, err := time.ParseDuration(text)
	if err == nil && d < 0 {
		err = strconv.ErrRange
	}
	return d.Milliseconds(), err
}
