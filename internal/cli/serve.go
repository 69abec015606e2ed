package cli

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"os"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kuberow/internal/datadir"
	"kuberow/internal/server"
	"kuberow/walkthrough/page"
	"kuberow/walkthrough/screen"
	"kuberow/walkthrough/terminal"
)

func serve() *cobra.Command {
	config := server.DefaultConfig()
	level := 0 // as klog's
	var pagePort, classPort int
	var classFiles string
	var verbose bool
	c := &cobra.Command{
		Use:   "serve",
		Short: "run the cluster until interrupted",
		Example: "  kuberow serve                                       in .kuberow, which is made at the first start\n" +
			"  kuberow serve --page-port 8001                      with a page that draws what each command causes\n" +
			"  kuberow serve --data-dir second --secure-port 0     another one beside it",
		Args: NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if config.Ephemeral {
				if err := forTests(c.Flags(), &config); err != nil {
					return err
				}
			}
			if verbose {
				level = max(level, 1)
			}
			log := slog.HandlerOptions{Level: slog.LevelWarn}
			if level > 0 {
				log.Level = slog.LevelDebug
			}
			config.Logger = slog.New(slog.NewTextHandler(os.Stderr, &log))
			told := &terminal.Terminal{Out: os.Stderr, All: level > 0, Screen: screen.Of(os.Stderr)}
			config.Served, config.Overhear = told.Served, terminal.Overhear(level)
			ctx, stop := c.Context(), func() {}
			if config.Ephemeral {
				ctx, stop = server.WhileParentLives(ctx)
			}
			defer stop()
			own, err := page.Listen(ctx, "127.0.0.1", pagePort, "--page-port")
			if err != nil {
				return err
			}
			class, err := page.Listen(ctx, "", classPort, "--class-port")
			if err != nil {
				return err
			}
			return server.Run(ctx, config, func(running *server.Cluster) error {
				fmt.Fprintln(os.Stderr, running.Ready())
				told.Follow(ctx, running)
				return openPages(ctx, running, running.DataDir(), own, class, classFiles)
			})
		},
	}
	config.AddFlags(c.Flags())
	c.Flags().IntVar(&pagePort, "page-port", -1, "port on loopback of the page that shows what a command caused; 0 takes any free port, -1 turns it off")
	c.Flags().IntVar(&classPort, "class-port", -1, "port on all addresses of the same page for a class, which can only look; 0 and -1 likewise")
	c.Flags().StringVar(&classFiles, "class-files", "", "directory whose files the class gets there, at /get/, beside kuberow itself")
	c.Flags().IntVarP(&level, "v", "v", 0, "-v tells of all requests, not only of people's, and logs what happens; -v=8 also headers and bodies")
	c.Flags().BoolVar(&verbose, "verbose", false, "Same as -v")
	c.Flags().Lookup("v").NoOptDefVal = "1"
	return c
}

// forTests gives a cluster that nobody looks at, unless a flag says otherwise, a free port and no containers.
func forTests(f *pflag.FlagSet, config *server.Config) error {
	if f.Changed("data-dir") {
		return Usage("--ephemeral takes a new directory, and leaves nothing in it: give it or --data-dir")
	}
	if !f.Changed("secure-port") {
		config.SecurePort = 0
	}
	if !f.Changed("container-runtime") {
		config.ContainerRuntime = "simulated"
	}
	config.Usable = func(c *server.Cluster) { fmt.Println(c.Kubeconfig()) }
	return nil
}

// openPages opens the pages that the flags ask for.
func openPages(ctx context.Context, running *server.Cluster, dir string, own, class net.Listener, files string) error {
	c := page.Config{Store: running.Store(), Excerpt: running.Excerpt}
	if own != nil {
		db, err := datadir.OpenReadOnly(dir)
		if err != nil {
			return err
		}
		context.AfterFunc(ctx, func() { db.Close() })
		c.SQL = db
		page.Own(ctx, own, c, os.Stderr)
	}
	if class != nil {
		return page.Class(ctx, class, c, files, os.Stderr)
	}
	return nil
}
