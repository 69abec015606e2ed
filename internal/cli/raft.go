package cli

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"kuberow/internal/datadir"
	"kuberow/internal/server"
	"kuberow/walkthrough/screen"
)

// raftCommand shows what the members make of each other, and disturbs them.
func raftCommand() *cobra.Command {
	var dir string
	c := &cobra.Command{
		Use: "raft", Short: "look how the members agree, cut them off from each other, and heal them again",
		Long: `Look how the members agree, cut them off from each other, and heal them again. All but status and log wants members that were started with --lab. Clients reach
a member that is cut off as before: what it still can do is what there is to see. --data-dir is the directory of all members that kuberow cluster up runs, or
that of one: then only this one obeys.`,
		Example: `  kuberow cluster up 3 --lab --data-dir members
  kuberow raft status --data-dir members
  kuberow raft partition 1 --data-dir members      # cuts 1 off from 2 and 3
  kuberow raft heal --data-dir members`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 0 {
				return Usage("raft can status, log, partition, heal, pause, resume, drop and delay, and got %q", args[0])
			}
			return nil
		},
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	limit := 20
	log := &cobra.Command{
		Use: "log [WORD...]", Short: "print the logs of all members side by side, or what has one of the words in it",
		Long: `Print the newest entries of the logs of all members, side by side: a line is an entry, a column is a member. Of an entry that was overwritten
Raft knows nothing more; kuberow keeps it in the table raft_overwritten. With words only the entries that have one of them are printed, and the elections.`,
		Example: "  kuberow raft log --data-dir members\n  kuberow raft log configmaps/default --data-dir members",
		RunE: func(c *cobra.Command, words []string) error {
			members, lines, err := datadir.Logs(c.Context(), dir, words, limit)
			if err != nil {
				return err
			}
			return printLogs(members, lines, c.OutOrStdout())
		},
	}
	log.Flags().IntVar(&limit, "limit", limit, "most entries; 0 for all")
	c.PersistentFlags().StringVar(&dir, "data-dir", server.DefaultConfig().DataDir, "directory of the members, or of one")
	c.AddCommand(log, &cobra.Command{
		Use: "status", Short: "say who each member thinks leads, and how far its log is", Args: NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return datadir.RaftStatus(c.Context(), dir, c.OutOrStdout()) },
	}, &cobra.Command{
		Use: "partition MEMBER[,MEMBER...]...", Short: "cut members, or the one that is leader, off from the rest; several groups also from each other",
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return Usage("raft partition wants the members to cut off, such as 1, or 1,2, or leader")
			}
			var groups [][]string
			for _, group := range args {
				groups = append(groups, strings.Split(group, ","))
			}
			return datadir.Partition(c.Context(), dir, groups)
		},
	}, &cobra.Command{
		Use: "heal", Short: "undo all of it", Args: NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return datadir.Heal(c.Context(), dir) },
	})
	for _, t := range []struct {
		use, short string
		trouble    datadir.Trouble
		read       func(string) (int64, error) // the second argument; nil for none
		much       int64
	}{
		{"pause MEMBER", "have a member stand still: it neither hears nor decides", datadir.Paused, nil, 1},
		{"resume MEMBER", "let a paused member go on", datadir.Paused, nil, 0},
		{"drop MEMBER PERCENT", "lose so many of the messages from a member and to it: drop 2 30%", datadir.Loss, percent, 0},
		{"delay MEMBER TIME", "have the messages from a member and to it take so long: delay 2 200ms", datadir.Delay, milliseconds, 0},
	} {
		c.AddCommand(&cobra.Command{
			Use: t.use, Short: t.short,
			RunE: func(c *cobra.Command, args []string) error {
				if len(args) != len(strings.Fields(t.use))-1 {
					return Usage("it is kuberow raft %s", t.use)
				}
				much := t.much
				if t.read != nil {
					var err error
					if much, err = t.read(args[1]); err != nil {
						return Usage("it is kuberow raft %s, and not %q", t.use, args[1])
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
	if err := screen.Table(out, screen.Of(os.Stdout).Width, rows); err != nil {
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
