package cli

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"os"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kuberow/api"
	"kuberow/internal/base/screen"
	"kuberow/server"
	"kuberow/server/datadir"
	"kuberow/walkthrough/inspect/requestlog"
	"kuberow/walkthrough/inspect/webui"
)

// serveOptions holds the flags of serve.
type serveOptions struct {
	config              server.Config
	level               int // as in klog
	verbose             bool
	pagePort, classPort int
	classFiles          string
}

func serve() *cobra.Command {
	var o serveOptions
	c := &cobra.Command{
		Use:   "serve",
		Short: "Run a cluster until interrupted",
		Long: `Run a cluster until interrupted. Once it prints its ready line, connect from another terminal: run
kuberow kubectl get nodes in the same directory, or set KUBECONFIG to .kuberow/kubeconfig for any other client.

The cluster remembers the flags that describe it, such as --nodes and --encryption-provider-config, so a later start
needs none of them. To change one, pass it again; to forget it, pass its default value. Flags that describe the
process, such as ports and --controllers, are valid for one start. --deterministic must be passed at every start.

To start over, stop the server, run kuberow down --volumes if its pods ran on Docker, and delete the data directory.`,
		Example: `  kuberow serve
  kuberow serve --page-port 8001
  kuberow serve --data-dir second --secure-port 0
  kuberow serve --container-runtime none --advertise-address 192.0.2.1`,
		Args: NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if o.config.Ephemeral && c.Flags().Changed("data-dir") {
				return Usage("--ephemeral uses a temporary directory and cannot be combined with --data-dir")
			}
			return o.run(c.Context())
		},
	}
	o.addFlags(c.Flags())
	c.SetUsageFunc(func(c *cobra.Command) error {
		c.Printf("Usage:\n  %s\n\nExamples:\n%s\n%s", c.UseLine(), c.Example, server.FlagUsages(c.Flags()))
		return nil
	})
	return c
}

func (o *serveOptions) addFlags(f *pflag.FlagSet) {
	o.config = server.DefaultConfig()
	o.config.AddFlags(f)
	f.IntVar(&o.pagePort, "page-port", -1, "Loopback port for the web UI; 0 picks a free port, -1 disables it")
	f.IntVar(&o.classPort, "class-port", -1,
		"Port for a read-only web UI on all addresses, without authentication; 0 picks a free port, -1 disables it")
	f.StringVar(&o.classFiles, "class-files", "",
		"Directory of files to offer at /get/ on the class port, in addition to the kuberow binary")
	f.IntVarP(&o.level, "v", "v", 0,
		"Log verbosity: -v prints every request and debug messages; -v=8 adds headers and bodies")
	f.Lookup("v").NoOptDefVal = "1"
	f.BoolVar(&o.verbose, "verbose", false, "Same as -v")
}

func (o *serveOptions) run(ctx context.Context) error {
	if o.verbose {
		o.level = max(o.level, 1)
	}
	log := slog.HandlerOptions{Level: slog.LevelWarn}
	if o.level > 0 {
		log.Level = slog.LevelDebug
	}
	o.config.Logger = slog.New(slog.NewTextHandler(os.Stderr, &log))
	requests := &requestlog.Terminal{Out: os.Stderr, All: o.level > 0, Screen: screen.Of(os.Stderr)}
	o.config.Interactive = requests.Screen.Terminal && !o.config.Ephemeral // a test may pass its terminal on
	o.config.Overhear = requestlog.Overhear(o.level)
	o.config.Served = func(r api.Served) {
		if r.Agent != firstJoinAgent || requests.All {
			requests.Served(r)
		}
	}
	if o.config.Ephemeral {
		var stop context.CancelFunc
		ctx, stop = server.WhileParentLives(ctx)
		defer stop()
	}
	return o.withPagePorts(ctx, func(own, class net.Listener) error {
		var started *server.Cluster
		restoreHeapTarget := raiseHeapTarget()
		defer restoreHeapTarget()
		err := server.Run(ctx, o.config, func(running *server.Cluster) error {
			started = running
			if o.config.Ephemeral { // any earlier, a test would race with the creation of the nodes and views
				fmt.Println(running.Kubeconfig())
			}
			if line := server.Recalled(running); line != "" {
				fmt.Fprintln(os.Stderr, line)
			}
			if err := printFirstJoin(ctx, running, os.Stderr); err != nil && ctx.Err() == nil {
				fmt.Fprintf(os.Stderr, "kuberow: cannot print a join command (%v); try kuberow node add\n", err)
			}
			fmt.Fprintln(os.Stderr, o.readyMessage(running))
			requests.Follow(ctx, running)
			go adjustHeapTarget(ctx, restoreHeapTarget)
			return openPages(ctx, running, running.DataDir(), own, class, o.classFiles)
		})
		if started != nil && server.Leftovers(started) != "" {
			fmt.Fprintln(os.Stderr, server.Leftovers(started))
		}
		return err
	})
}

// withPagePorts checks the web UI's flags and holds its ports while run executes. A disabled port's listener is nil.
func (o *serveOptions) withPagePorts(ctx context.Context, run func(own, class net.Listener) error) error {
	if o.classPort >= 0 && o.classFiles != "" {
		if _, err := os.ReadDir(o.classFiles); err != nil {
			return fmt.Errorf("--class-files: %w", err)
		}
	}
	own, err := webui.Listen(ctx, "127.0.0.1", o.pagePort, "--page-port")
	if err != nil {
		return err
	} else if own != nil {
		defer own.Close()
	}
	class, err := webui.Listen(ctx, "", o.classPort, "--class-port")
	if err != nil {
		return err
	} else if class != nil {
		defer class.Close()
	}
	return run(own, class)
}

// openPages opens the pages that the flags ask for.
func openPages(ctx context.Context, running *server.Cluster, dir string, own, class net.Listener, files string) error {
	c := webui.Config{Store: running.Store(), Excerpt: running.Excerpt, Private: server.PrivateFiles(running)}
	if own != nil {
		db, err := datadir.OpenReadOnly(dir)
		if err != nil {
			return err
		}
		context.AfterFunc(ctx, func() { db.Close() })
		c.SQL = db
		c.Kubeconfig = running.Kubeconfig()
		webui.Own(ctx, own, c, os.Stderr)
	}
	if class != nil {
		return webui.Class(ctx, class, c, files, os.Stderr)
	}
	return nil
}
