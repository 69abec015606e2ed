package cli

import (
	"fmt"
	"log/slog"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"
	"github.com/spf13/cobra"

	"kuberow/internal/base/clusterenv"
	"kuberow/internal/base/dbfile"
	"kuberow/server"
	"kuberow/server/datadir"
)

// The commands that look at a moment other than now, and fork, which begins there.

const moments = "a revision (37), a time (15:04:05, 2026-12-17T15:04:05Z), a duration ago (-5m) or now"

func at() *cobra.Command {
	var dir, keys string
	c := &cobra.Command{
		Use:   "at REVISION_OR_TIME -- COMMAND...",
		Short: "Run a command against an earlier state of the cluster",
		Long: `Run a command against a read-only copy of the cluster at an earlier point. Objects and their ages
appear as they did then. This works with kubectl and any other client that uses KUBECONFIG.
An installed kubectl's describe computes ages from today's time; kuberow kubectl does not.

REVISION_OR_TIME is ` + moments + `.`,
		Example: "  kuberow at 37 -- kubectl get pods\n  kuberow at -5m -- kuberow kubectl describe deployment web\n  kuberow at 14:05 -- sh",
		RunE: func(c *cobra.Command, args []string) error {
			if c.ArgsLenAtDash() != 1 || len(args) < 2 {
				return Usage("at requires a revision or time, then -- and a command: kuberow at -5m -- kubectl get pods")
			}
			return runAt(c, dir, keys, args[0], args[1:])
		},
	}
	dataDir(c, &dir)
	c.Flags().StringVar(&keys, "encryption-provider-config", "",
		"EncryptionConfiguration file, to read encrypted Secrets (default: the one that the cluster remembers)")
	return takesMoments(c)
}

// runAt serves the moment while the command runs, out of a directory that nobody else sees.
func runAt(c *cobra.Command, dir, keys, text string, command []string) error {
	ctx := c.Context()
	m, err := momentOf(c, dir, text)
	if err != nil {
		return err
	}
	if err := warnAboutMoment(c, dir, m, command); err != nil {
		return err
	}
	temporary, remove, err := dbfile.Temporary()
	if err != nil {
		return fmt.Errorf("create a temporary directory: %w", err)
	}
	defer remove()
	if err := datadir.ForkWithHistory(ctx, dir, temporary, m); err != nil {
		return err
	}
	config := server.DefaultConfig()
	config.DataDir, config.SecurePort, config.Logger = temporary, 0, slog.New(slog.DiscardHandler)
	config.EncryptionConfigFile = keys
	served, err := server.StartPast(ctx, config, m)
	if err != nil {
		return err
	}
	defer served.Stop()
	run, err := client(c, command)
	if err != nil {
		return err
	}
	cluster := clusterenv.Cluster{
		Kubeconfig: filepath.Join(temporary, "kubeconfig"), DataDir: temporary,
		CacheDir: filepath.Join(temporary, "cache"),
	}
	return runOnCopy(c, run, cluster, fmt.Sprint("at ", m.Revision))
}

// warnAboutMoment takes no command for a fork.
func warnAboutMoment(c *cobra.Command, dir string, m datadir.Moment, command []string) error {
	db, err := datadir.OpenToRead(dir)
	if err != nil {
		return err
	}
	defer db.Close()
	notices, err := noticesAt(c.Context(), db, m, command)
	printNotices(c, notices)
	// The copy of at runs no pods, so only SQL can read its files.
	if err != nil || command != nil && !strings.Contains(strings.Join(command, " "), "volume_file") {
		return err
	}
	notices, err = datadir.MomentNotices(c.Context(), db, m.Revision)
	printNotices(c, notices)
	return err
}

func momentOf(c *cobra.Command, dir, text string) (datadir.Moment, error) {
	db, err := datadir.OpenToRead(dir)
	if err != nil {
		return datadir.Moment{}, err
	}
	defer db.Close()
	return momentIn(c, db, text)
}

func momentIn(c *cobra.Command, db *sqlx.DB, text string) (datadir.Moment, error) {
	m, err := datadir.MomentOf(c.Context(), db, text)
	printNotices(c, []string{m.Notice})
	return m, err
}

// ago is an argument such as -5m. Without its unit, it would become a revision.
var ago = regexp.MustCompile(`^-[0-9.]+[^0-9.]`)

// takesMoments lets -5m be an argument, which pflag would take for three flags: it gets to see 5m, which is no other moment.
func takesMoments(c *cobra.Command) *cobra.Command {
	run, check := c.RunE, c.Args
	c.DisableFlagParsing, c.Args = true, cobra.ArbitraryArgs
	c.RunE = func(c *cobra.Command, args []string) error {
		args = slices.Clone(args)
		for i, a := range args {
			if a == "--" {
				break
			}
			if ago.MatchString(a) {
				args[i] = a[1:]
			}
		}
		if err := c.Flags().Parse(args); err != nil {
			return c.FlagErrorFunc()(c, err)
		}
		if help, _ := c.Flags().GetBool("help"); help {
			return c.Help()
		}
		args = c.Flags().Args()
		if check != nil {
			if err := check(c, args); err != nil {
				return err
			}
		}
		return run(c, args)
	}
	return c
}
