package cli

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"kuberow/internal/server"
)

func etcdCommand() *cobra.Command {
	var config server.EtcdConfig
	c := &cobra.Command{
		Use: "etcd", Short: "run the store alone, as an etcd whose data is one SQLite file", Args: NoArgs,
		Long: `Run the store alone, without an API server. It answers what speaks to an etcd v3: etcdctl, client libraries, a genuine kube-apiserver. The flags
have the names and meanings of etcd's. While it runs and afterwards, everything is to be read in cluster.db.`,
		Example: `  kuberow etcd --data-dir /tmp/store
  etcdctl put greeting hello
  kube-apiserver --etcd-servers http://127.0.0.1:2379 ...
  kuberow sql --data-dir /tmp/store "SELECT key, version, value FROM kv"`,
		RunE: func(c *cobra.Command, _ []string) error {
			stderr := c.ErrOrStderr()
			config.Logger = slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn}))
			return server.RunEtcd(c.Context(), config, func(urls []string) {
				database := server.QuotePath(filepath.Join(config.DataDir, "cluster.db"))
				fmt.Fprintf(stderr, "kuberow: ready; etcdctl --endpoints %s, sqlite3 %s\n", strings.Join(urls, ","), database)
			})
		},
	}
	config.AddFlags(c.Flags())
	return c
}
