package cli

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kuberow/internal/base/freeport"
	"kuberow/internal/base/process"
	"kuberow/internal/base/screen"
	"kuberow/server"
	"kuberow/server/datadir"
	"kuberow/server/localmembers"
	"kuberow/sqlstore"
)

// A cluster of several members on one machine: each is a process of its own, so that one can be killed.

func clusterCommand() *cobra.Command {
	c := &cobra.Command{
		Use: "cluster", Short: "Run several members to study Raft (for an ordinary cluster, use serve)",
		Long: `Run a multi-member cluster on this machine. Each member is a process with its own API server and
database, in DIR/1, DIR/2 and so on. The cluster stays available while a majority is running.`,
		Example: "  kuberow cluster up 3 --data-dir members\n  kill -9 $(cat members/2/pid)\n  kuberow cluster start members/2",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 0 {
				return Usage("unknown command %q for kuberow cluster; use up or start", args[0])
			}
			return nil
		},
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	c.AddCommand(clusterUp(), clusterStart())
	return c
}

func clusterUp() *cobra.Command {
	var dir, pods string
	var lab bool
	var page int
	c := &cobra.Command{
		Use: "up COUNT [-- FLAGS]", Short: "Run COUNT members until interrupted, passing FLAGS to each kuberow serve",
		RunE: func(c *cobra.Command, args []string) error {
			args, more := membersFlags(c, args)
			count, err := 0, error(nil)
			if len(args) == 1 {
				count, err = strconv.Atoi(args[0])
			}
			if err != nil || count < 1 || count > 7 {
				return Usage("cluster up requires the number of members (1 to 7, usually 3 or 5), got %q", args)
			}
			existing, err := datadir.Members(dir)
			if err != nil {
				return err
			}
			common := append([]string{"--container-runtime", memberRuntime(c, pods, existing...)}, more...)
			if lab {
				common = append(common, "--lab")
			}
			flags := make([][]string, count)
			for i := range flags {
				port := page
				if page > 0 {
					port += i
				}
				flags[i] = slices.Concat(common, []string{"--page-port", strconv.Itoa(port)})
			}
			if err := checkMembers(c.Context(), dir, flags); err != nil {
				return err
			}
			members, err := localmembers.Found(c.Context(), dir, count)
			if err != nil {
				return err
			}
			if len(members) != count {
				return Usage("%s already has %d members; use that number, or choose another --data-dir",
					dir, len(members))
			}
			reopened, err := localmembers.Reopen(c.Context(), members)
			if err != nil {
				return err
			}
			for _, m := range reopened { // the members open them anew
				if _, err := freeport.HandOver(c.Context(), m.PeerListener); err != nil {
					return err
				}
			}
			var all sync.WaitGroup
			failures := make([]error, count)
			for i, member := range members {
				all.Go(func() {
					err := runMember(c.Context(), member, flags[i], os.Stderr)
					if c.Context().Err() == nil {
						fmt.Fprintf(os.Stderr,
							"kuberow: member %s exited (%v); restart it with kuberow cluster start %s\n",
							filepath.Base(member), err, screen.QuotePath(member))
					} else {
						failures[i] = stopFailure(member, err)
					}
				})
			}
			all.Wait()
			if c.Context().Err() == nil {
				return errors.New("all members have exited")
			}
			return errors.Join(failures...)
		},
	}
	c.Flags().StringVar(&dir, "data-dir", "members", "Parent of the members' data directories")
	c.Flags().StringVar(&pods, "container-runtime", "simulated", memberRuntimeUsage)
	c.Flags().BoolVar(&lab, "lab", false,
		"Allow kuberow raft to partition or pause members and to drop or delay messages")
	c.Flags().IntVar(&page, "page-port", -1,
		"Loopback port for the first member's web UI, which shows all Raft logs; the others use the following "+
			"ports. 0 picks free ports, -1 disables it")
	return c
}

func clusterStart() *cobra.Command {
	var pods string
	var page int
	var alone bool
	c := &cobra.Command{
		Use: "start DIR/N [-- FLAGS]", Short: "Restart one member and run it until interrupted, passing FLAGS to " +
			"kuberow serve",
		RunE: func(c *cobra.Command, args []string) error {
			args, more := membersFlags(c, args)
			if len(args) != 1 {
				return Usage("cluster start requires one member's directory, such as members/2")
			}
			if _, err := os.Stat(filepath.Join(args[0], "cluster.db")); err != nil {
				return fmt.Errorf("no member found in %s: %w; create a cluster with kuberow cluster up", args[0], err)
			}
			flags := []string{
				"--container-runtime", memberRuntime(c, pods, args[0]), "--page-port", strconv.Itoa(page),
				"--force-new-cluster=" + strconv.FormatBool(alone),
			}
			if lab, _ := datadir.HasLab(c.Context(), args[0]); lab { // as it was; what is wrong with the file the server says
				flags = append(flags, "--lab")
			}
			err := runMember(c.Context(), args[0], append(flags, more...), os.Stderr)
			if c.Context().Err() != nil {
				return stopFailure(args[0], err)
			}
			return err
		},
	}
	c.Flags().StringVar(&pods, "container-runtime", "simulated", memberRuntimeUsage)
	c.Flags().IntVar(&page, "page-port", -1,
		"Loopback port for the member's web UI; 0 picks a free port, -1 disables it")
	c.Flags().BoolVar(&alone, "force-new-cluster", false,
		"Recover from permanent quorum loss by removing all other members")
	return c
}

const memberRuntimeUsage = "Pod runtime: docker, simulated, none or auto; without this flag, an existing cluster " +
	"keeps its own"

// memberRuntime returns the value of --container-runtime, whose default applies only to a new cluster.
func memberRuntime(c *cobra.Command, flag string, members ...string) string {
	remembers := func(dir string) bool { return server.RemembersRuntime(c.Context(), dir) }
	if !c.Flags().Changed("container-runtime") && slices.ContainsFunc(members, remembers) {
		return "auto"
	}
	return flag
}

// membersFlags are what stands behind --.
func membersFlags(c *cobra.Command, args []string) (own, members []string) {
	if dash := c.ArgsLenAtDash(); dash >= 0 {
		return args[:dash], args[dash:]
	}
	return args, nil
}

// checkMembers rejects bad flags before a new cluster's directories are created. Existing members check their own
// directories when they start, so that one damaged member does not stop the others.
func checkMembers(ctx context.Context, dir string, flags [][]string) error {
	existing, err := datadir.Members(dir)
	if err != nil {
		return err
	}
	for i, args := range flags {
		var o serveOptions
		f := pflag.NewFlagSet("serve", pflag.ContinueOnError)
		f.SetOutput(io.Discard)
		o.addFlags(f)
		o.config.DataDir, o.config.SecurePort = filepath.Join(dir, strconv.Itoa(i+1)), 0
		o.config.ListenPeerURL = "https://127.0.0.1:0"
		if err := f.Parse(args); err != nil {
			return Usage("%w; see kuberow serve --help", err)
		} else if f.NArg() > 0 {
			return Usage("expected only flags of kuberow serve after --, got %q", f.Arg(0))
		}
		if len(existing) > 0 {
			continue
		}
		err := o.withPagePorts(ctx, func(_, _ net.Listener) error { return server.Check(ctx, o.config) })
		if err := cmp.Or(err, checkPIDFile(o.config.DataDir)); err != nil {
			return err
		}
	}
	return nil
}

// stopFailure returns an error if an interrupted member has reported one. On Windows, members are killed instead, which
// has the same exit status.
func stopFailure(dir string, err error) error {
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() == 1 && runtime.GOOS != "windows" {
		return fmt.Errorf("member %s did not stop cleanly; see its error above", filepath.Base(dir))
	}
	return nil
}

// checkPIDFile fails if the member's pid file belongs to a running server or to the user.
func checkPIDFile(dir string) error {
	path := filepath.Join(dir, "pid")
	text, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if _, err := strconv.Atoi(strings.TrimSpace(string(text))); err != nil && len(text) > 0 {
		return fmt.Errorf("%s was not written by kuberow; move it or choose another --data-dir", path)
	}
	return sqlstore.CheckUnlocked(filepath.Join(dir, "cluster.db"))
}

// runMember runs the server of a directory, writes its number into the file pid, and puts the member's name before what it says.
func runMember(ctx context.Context, dir string, flags []string, out io.Writer) error {
	if err := checkPIDFile(dir); err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	port := localmembers.LastPort(ctx, dir)
	args := append([]string{"serve", "--data-dir", dir, "--secure-port", strconv.Itoa(port)}, flags...)
	cmd := exec.Command(self, args...)
	said, err := cmd.StderrPipe()
	if err != nil {
		return err
	}
	member, err := process.Start(ctx, cmd, process.Options{Grace: 20 * time.Second})
	if err != nil {
		return fmt.Errorf("start member: %w", err)
	}
	defer member.Release()
	if err := os.WriteFile(filepath.Join(dir, "pid"), fmt.Appendln(nil, cmd.Process.Pid), 0o600); err != nil {
		stop()
		return errors.Join(err, member.Wait())
	}
	lines := bufio.NewScanner(said)
	lines.Buffer(nil, math.MaxInt) // the member would block if a long line stopped the scanner
	for lines.Scan() {
		fmt.Fprintf(out, "%s: %s\n", filepath.Base(dir), strings.TrimPrefix(lines.Text(), "kuberow: "))
	}
	return member.Wait()
}
