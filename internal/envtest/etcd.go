package envtest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"

	"github.com/spf13/cobra"

	"kuberow/internal/datadir"
	"kuberow/internal/server"
)

// Keep names a directory to which the etcd of here copies its cluster.db when it ends: envtest deletes the data directory then.
const Keep = "KUBEROW_KEEP"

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
			config.Logger = slog.New(slog.NewTextHandler(c.ErrOrStderr(), &slog.HandlerOptions{Level: slog.LevelWarn}))
			if err := serveAndLend(ctx, config); err != nil {
				return err
			}
			return keep(dir, os.Getenv(Keep), c.ErrOrStderr())
		},
	}
	config.AddFlags(c.Flags())
	setArgs(c, args, os.Stderr)
	return c
}

// keep copies the database of dir into a new directory of into, which is named after the package whose tests these are; "" is nowhere.
func keep(dir, into string, stderr io.Writer) error {
	if into == "" {
		return nil
	}
	tests, err := os.Getwd()
	if err == nil {
		err = os.MkdirAll(into, 0o700)
	}
	if err != nil {
		return fmt.Errorf("keep the database: %w", err)
	}
	for n := 1; ; n++ {
		kept := filepath.Join(into, filepath.Base(tests)+"-"+strconv.Itoa(n))
		err := os.Mkdir(kept, 0o700)
		if errors.Is(err, os.ErrExist) {
			continue
		}
		if err == nil {
			err = datadir.Copy(context.Background(), dir, kept)
		}
		if err != nil {
			return fmt.Errorf("keep the database in %s: %w", kept, err)
		}
		fmt.Fprintf(stderr, "kuberow: saved the database; inspect it with kuberow ripple --data-dir %s\n", kept)
		return nil
	}
}
