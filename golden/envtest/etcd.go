package envtest

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"kuberow/server"
	"kuberow/server/datadir"
)

// Keep names a directory to which the etcd of here copies its cluster.db when it ends: envtest deletes the data directory then.
const Keep = datadir.KeepVariable

// Etcd is what the binary does when it is called etcd.
func Etcd(args []string) *cobra.Command {
	var config server.EtcdConfig
	c := &cobra.Command{
		Use: "etcd", Short: "Run kuberow as etcd for envtest suites",
		Long: `Run kuberow etcd for envtest suites. It hands cluster.db over to kuberow's kube-apiserver while
that runs. Set ` + Keep + `=DIRECTORY to save a copy of cluster.db there on exit.`,
		SilenceUsage: true, SilenceErrors: true,
		RunE: func(c *cobra.Command, _ []string) error {
			ctx, stop := server.WhileParentLives(c.Context())
			defer stop()
			dir, err := filepath.Abs(config.DataDir)
			if err != nil {
				return fmt.Errorf("find the data directory: %w", err)
			}
			config.DataDir = dir
			config.ListenClientURLs = onLoopback(config.ListenClientURLs)
			config.AdvertiseURLs = onLoopback(config.AdvertiseURLs)
			config.Logger = slog.New(slog.NewTextHandler(c.ErrOrStderr(), &slog.HandlerOptions{Level: slog.LevelWarn}))
			if err := serveAndLend(ctx, config); err != nil {
				return err
			}
			return datadir.Keep(dir, c.ErrOrStderr())
		},
	}
	config.AddFlags(c.Flags())
	c.Flags().String("wal-dir", "", "Accepted for compatibility and ignored")
	setArgs(c, args, os.Stderr)
	return c
}
