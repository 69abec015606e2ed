package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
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

	"kuberow/internal/datadir"
	"kuberow/internal/server"
)

// A cluster of several members on one machine: each is a process of its own, so that one can be killed.

func clusterCommand() *cobra.Command {
	c := &cobra.Command{
		Use: "cluster", Short: "run a cluster of several members on this machine",
		Long: `Run a cluster of several members on this machine. Each member is a server with an API and a database of its own, in DIR/1, DIR/2 and so on; what one
acknowledges, a majority has on disk. Kill one, the leader too: the others go on.`,
		Example: "  kuberow cluster up 3 --data-dir members\n  kill -9 $(cat members/2/pid)\n  kuberow cluster start members/2",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 0 {
				return Usage("cluster can up COUNT and start DIR, and got %q", args[0])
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
		Use: "up COUNT [-- FLAGS]", Short: "run as many members until interrupted; each gets the flags, which are those of kuberow serve",
		RunE: func(c *cobra.Command, args []string) error {
			args, more := membersFlags(c, args)
			count, err := 0, error(nil)
			if len(args) == 1 {
				count, err = strconv.Atoi(args[0])
			}
			if err != nil || count < 1 || count > 7 {
				return Usage("cluster up wants the number of members, 3 or 5, and got %q", args)
			}
			members, err := server.Found(c.Context(), dir, count)
			if err != nil {
				return err
			}
			if len(members) != count {
				return Usage("%s has %d members already; start as many, or choose another --data-dir", dir, len(members))
			}
			reopened, err := server.Reopen(c.Context(), members)
			if err != nil {
				return err
			}
			for _, m := range reopened { // the members open them anew
				m.PeerListener.Close()
			}
			common := append([]string{"--container-runtime", pods}, more...)
			if lab {
				common = append(common, "--lab")
			}
			var all sync.WaitGroup
			for i, member := range members {
				port := page
				if page > 0 {
					port += i
				}
				all.Go(func() {
					err := runMember(c.Context(), member, slices.Concat(common, []string{"--page-port", strconv.Itoa(port)}), os.Stderr)
					if c.Context().Err() == nil {
						fmt.Fprintf(os.Stderr, "kuberow: member %s has ended (%v); kuberow cluster start %s starts it again\n", filepath.Base(member), err, member)
					}
				})
			}
			all.Wait()
			if c.Context().Err() == nil {
				return errors.New("all members have exited")
			}
			return nil
		},
	}
	c.Flags().StringVar(&dir, "data-dir", "members", "directory of the members' directories")
	c.Flags().StringVar(&pods, "container-runtime", "simulated", "what runs pods: docker, simulated, or auto; see kuberow serve")
	c.Flags().BoolVar(&lab, "lab", false, "let kuberow raft cut members off, pause them, and lose or delay what they say; see kuberow serve")
	c.Flags().IntVar(&page, "page-port", -1, "port on loopback of the first member's page, which shows all members' logs; the others have the next ones. 0 takes any free ports, -1 turns them off")
	return c
}

func clusterStart() *cobra.Command {
	var pods string
	var page int
	var alone bool
	c := &cobra.Command{
		Use: "start DIR/N [-- FLAGS]", Short: "run one member again until interrupted, with those flags of kuberow serve",
		RunE: func(c *cobra.Command, args []string) error {
			args, more := membersFlags(c, args)
			if len(args) != 1 {
				return Usage("cluster start wants the directory of one member, such as members/2")
			}
			if _, err := os.Stat(filepath.Join(args[0], "cluster.db")); err != nil {
				return fmt.Errorf("there is no member in %s: %w; kuberow cluster up makes some", args[0], err)
			}
			flags := []string{"--container-runtime", pods, "--page-port", strconv.Itoa(page), "--force-new-cluster=" + strconv.FormatBool(alone)}
			if lab, _ := datadir.HasLab(c.Context(), args[0]); lab { // as it was; what is wrong with the file the server says
				flags = append(flags, "--lab")
			}
			err := runMember(c.Context(), args[0], append(flags, more...), os.Stderr)
			if c.Context().Err() != nil {
				return nil
			}
			return err
		},
	}
	c.Flags().StringVar(&pods, "container-runtime", "simulated", "what runs pods: docker, simulated, or auto; see kuberow serve")
	c.Flags().IntVar(&page, "page-port", -1, "port on loopback of the member's page; 0 takes any free port, -1 turns it off")
	c.Flags().BoolVar(&alone, "force-new-cluster", false, "when most members are gone for ever: go on with this one alone; see kuberow serve")
	return c
}

// membersFlags are what stands behind --.
func membersFlags(c *cobra.Command, args []string) (own, members []string) {
	if dash := c.ArgsLenAtDash(); dash >= 0 {
		return args[:dash], args[dash:]
	}
	return args, nil
}

// runMember runs the server of a directory, writes its number into the file pid, and puts the member's name before what it says.
func runMember(ctx context.Context, dir string, flags []string, out io.Writer) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	args := append([]string{"serve", "--data-dir", dir, "--secure-port", strconv.Itoa(server.LastPort(dir))}, flags...)
	cmd := exec.CommandContext(ctx, self, args...)
	cmd.Cancel = func() error {
		if runtime.GOOS == "windows" {
			return cmd.Process.Kill()
		}
		return cmd.Process.Signal(os.Interrupt)
	}
	cmd.WaitDelay = 20 * time.Second
	said, err := cmd.StderrPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start member: %w", err)
	}
	if err := os.WriteFile(filepath.Join(dir, "pid"), fmt.Appendln(nil, cmd.Process.Pid), 0o600); err != nil {
		return err
	}
	for lines := bufio.NewScanner(said); lines.Scan(); {
		fmt.Fprintf(out, "%s: %s\n", filepath.Base(dir), strings.TrimPrefix(lines.Text(), "kuberow: "))
	}
	return cmd.Wait()
}
