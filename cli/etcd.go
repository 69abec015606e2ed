package cli

import (
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"kuberow/internal/base/screen"
	"kuberow/server"
)

func etcdCommand() *cobra.Command {
	var config server.EtcdConfig
	c := &cobra.Command{
		Use: "etcd", Short: "Run a standalone etcd v3 server backed by one SQLite file", Args: NoArgs,
		Long: `Run a standalone etcd v3 server for etcdctl, client libraries or an upstream kube-apiserver. Flags have
the same names and meanings as in etcd. You can query cluster.db while it runs and after it exits.`,
		Example: `  kuberow etcd --data-dir /tmp/store
  etcdctl put greeting hello
  kube-apiserver --etcd-servers http://127.0.0.1:2379 ...
  kuberow sql --data-dir /tmp/store "SELECT key, version, value FROM kv"`,
		RunE: func(c *cobra.Command, _ []string) error {
			stderr := c.ErrOrStderr()
			config.Logger = slog.New(slog.NewTextHandler(stderr, &slog.HandlerOptions{Level: slog.LevelWarn}))
			restoreHeapTarget := raiseHeapTarget()
			defer restoreHeapTarget()
			return server.RunEtcd(c.Context(), config, func(urls []string) {
				go adjustHeapTarget(c.Context(), restoreHeapTarget)
				database := screen.QuotePath(filepath.Join(config.DataDir, "cluster.db"))
				fmt.Fprintf(stderr, "kuberow: ready; etcdctl --endpoints %s, sqlite3 %s\n", strings.Join(urls, ","), database)
			})
		},
	}
	config.AddFlags(c.Flags())
	return c
}
