package cli

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"kuberow/internal/base/screen"
	"kuberow/server"
	"kuberow/walkthrough/inspect/importer"
)

type importOptions struct {
	importer.Options
	kubeconfig, context string
	follow              bool
	retainFor           string
	serve               serveOptions
}

func importCommand() *cobra.Command {
	o := importOptions{serve: serveOptions{config: server.DefaultConfig(), classPort: -1}}
	c := &cobra.Command{
		Use:   "import --data-dir DIR (--kubeconfig FILE | --context NAME | FILE...)",
		Short: "Copy another cluster, or its exported files, to query it with SQL",
		Long: `Create a read-only copy of a cluster in DIR, with its UIDs, status, ages, owners and custom resources.
The source is only read, and an existing cluster in DIR is never replaced. No controllers, containers or
webhooks run in the copy; kuberow fork turns it into a simulated cluster.

FILE is the output of kubectl get -o yaml, kubectl get -o json or kubectl cluster-info dump, a Troubleshoot
support bundle, a must-gather, a Velero backup, an etcd snapshot, the state.db of k3s or kine, or - for
standard input. It may be a directory, or a zip, tar, tar.gz or tar.xz archive. What cannot be read is
skipped and reported, and the view import_coverage lists what is unknown.

With --follow, a DIR that holds an import of the same cluster is continued, and the pause is stored as a gap.`,
		Example: "  kuberow import --data-dir prod --context prod\n" +
			"  kuberow import --data-dir prod --context prod --follow --page-port 8001\n" +
			"  kuberow import --data-dir shop --context prod --follow -n shop --exclude events --retain-for 14d\n" +
			"  kuberow import --data-dir case --include-logs support-bundle.tar.gz\n" +
			"  kubectl get all,nodes -A -o yaml | kuberow import --data-dir prod -",
		RunE: func(c *cobra.Command, args []string) error {
			o.Files = append(o.Files, args...)
			o.Stdin = c.InOrStdin()
			o.Log = c.ErrOrStderr()
			if err := o.complete(c); err != nil {
				return err
			}
			return o.serve.withPagePorts(c.Context(), func(page, _ net.Listener) error { return o.run(c, page) })
		},
	}
	f := c.Flags()
	config := &o.serve.config
	f.StringVar(&o.DataDir, "data-dir", "", "Directory for the copy (required)")
	f.StringVar(&o.kubeconfig, "kubeconfig", "", "Kubeconfig of the source")
	f.StringVar(&o.context, "context", "", "Context of the source, in --kubeconfig or else in kubectl's configuration")
	f.StringArrayVarP(&o.Files, "filename", "f", nil, "Same as a FILE argument (repeatable)")
	f.BoolVar(&o.Secrets, "include-secret-values", false, "Store the values of Secrets, unencrypted")
	f.BoolVar(&o.Logs, "include-logs", false, "Store the container logs in the files, for kubectl logs")
	f.StringSliceVarP(&o.Filter.Namespaces, "namespace", "n", nil,
		"Copy only these namespaces, and the cluster-scoped objects (default: all)")
	f.StringSliceVar(&o.Filter.Exclude, "exclude", nil, "Resource types to leave out, such as secrets,events")
	f.StringVar(&o.retainFor, "retain-for", "",
		"With --follow, keep history for this long, such as 12h or 14d, instead of a number of revisions")
	f.BoolVar(&o.follow, "follow", false, "Serve the copy and record the source's changes until interrupted")
	f.IntVar(&config.SecurePort, "secure-port", 0, "With --follow, the copy's HTTPS port (default: a free port)")
	f.IntVar(&o.serve.pagePort, "page-port", -1,
		"With --follow, the loopback port for the web UI; 0 picks a free port, -1 disables it")
	f.Int64Var(&config.RetainRevisions, "retain-revisions", config.RetainRevisions,
		"With --follow, the number of revisions to keep, up to 256 MB; -1 keeps all")
	return c
}

func (o *importOptions) complete(c *cobra.Command) (err error) {
	for _, name := range []string{"secure-port", "page-port", "retain-revisions", "retain-for"} {
		if c.Flags().Changed(name) && !o.follow {
			return misuse(c, "--%s requires --follow", name)
		}
	}
	if err := o.Filter.Normalize(); err != nil {
		return misuse(c, "%w", err)
	}
	if c.Flags().Changed("retain-for") {
		if o.RetainFor = parseAge(o.retainFor); o.RetainFor <= 0 {
			return misuse(c, "--retain-for=%s: must be a positive duration, such as 90m, 12h or 14d", o.retainFor)
		}
		if !c.Flags().Changed("retain-revisions") {
			o.serve.config.RetainRevisions = -1
		}
	}
	switch live := o.kubeconfig != "" || o.context != ""; {
	case o.DataDir == "":
		return misuse(c, "import requires --data-dir, a directory for the copy")
	case !live && len(o.Files) == 0:
		return misuse(c, "name a source: --kubeconfig, --context or files")
	case live && len(o.Files) > 0:
		return misuse(c, "files cannot be combined with --kubeconfig or --context")
	case o.Logs && live:
		return misuse(c, "--include-logs requires files; kubectl cluster-info dump --all-namespaces exports logs")
	case o.follow && !live:
		return misuse(c, "--follow requires --kubeconfig or --context")
	case live:
		o.Source, err = importer.NewSource(o.kubeconfig, o.context)
	}
	return err
}

// parseAge reads a duration or a number of days, and returns 0 for anything else.
func parseAge(text string) time.Duration {
	days, inDays := strings.CutSuffix(text, "d")
	if !inDays {
		age, _ := time.ParseDuration(text)
		return age
	}
	n, err := strconv.ParseUint(days, 10, 16)
	if err != nil {
		return 0
	}
	return time.Duration(n) * 24 * time.Hour
}

func (o *importOptions) run(c *cobra.Command, page net.Listener) error {
	if _, err := os.Stat(filepath.Join(o.DataDir, "cluster.db")); err == nil && o.follow {
		return o.resume(c, page)
	}
	if o.follow { // reject a busy port before a long import
		if err := server.Check(c.Context(), o.serverConfig()); err != nil {
			return err
		}
	}
	restoreHeapTarget := allowGarbage()
	imported, err := importer.Import(c.Context(), o.Options)
	restoreHeapTarget()
	if err != nil && c.Context().Err() != nil {
		return errors.New("interrupted; nothing was imported")
	} else if err != nil {
		return err
	}
	out := c.OutOrStdout()
	dir := screen.QuotePath(o.DataDir)
	fmt.Fprintf(out, "Imported %d objects into %s at revision %d.\n", imported.Objects, dir, imported.Revision)
	if o.Logs {
		fmt.Fprintf(out, "Container logs stored: %d.\n", imported.Logs)
	}
	if !imported.Date.IsZero() {
		fmt.Fprintf(out, "Ages are as of %s, the estimated date of the files.\n", imported.Date.Format(time.RFC3339))
	}
	if o.follow {
		return o.serveAndFollow(c.Context(), imported, page)
	}
	fmt.Fprintf(out, "Query it with: kuberow sql --data-dir %s\n", dir)
	fmt.Fprintf(out, "Serve it with: kuberow serve --data-dir %s --secure-port 0 --page-port 0\n", dir)
	return nil
}

func (o *importOptions) resume(c *cobra.Command, page net.Listener) error {
	imported, err := importer.Reopen(c.Context(), o.Options)
	if err == nil {
		err = server.Check(c.Context(), o.serverConfig()) // the recording may still be running
	}
	if err != nil {
		return err
	}
	fmt.Fprintf(c.OutOrStdout(), "Continuing the recording in %s, which stopped at %s.\n",
		screen.QuotePath(o.DataDir), imported.Stopped.Format(time.RFC3339))
	return o.serveAndFollow(c.Context(), imported, page)
}

func (o *importOptions) serverConfig() server.Config {
	config := o.serve.config
	config.DataDir = o.DataDir
	config.ContainerRuntime = "simulated"
	config.Logger = slog.New(slog.NewTextHandler(o.Log, &slog.HandlerOptions{Level: slog.LevelWarn}))
	return config
}

func (o *importOptions) serveAndFollow(ctx context.Context, imported *importer.Copy, page net.Listener) error {
	return server.Run(ctx, o.serverConfig(), func(running *server.Cluster) error {
		fmt.Fprintln(o.Log, running.Ready())
		if err := openPages(ctx, running, o.DataDir, page, nil, ""); err != nil {
			return err
		}
		fmt.Fprintln(o.Log, "Recording changes until interrupted.")
		return imported.Follow(ctx, running.Store(), server.Raft(running))
	})
}
