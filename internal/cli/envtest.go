package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"kuberow/internal/envtest"
)

func envtestCommand() *cobra.Command {
	return &cobra.Command{
		Use: "envtest", Short: "print a directory for KUBEBUILDER_ASSETS, so that the tests of operators run on kuberow", Args: NoArgs,
		Long: `Print a directory in which kube-apiserver, etcd and kubectl are this program. Any suite that uses controller-runtime's envtest runs with it, unchanged.

No controllers act, as suites expect. ` + envtest.Controllers + `='*' gives them a whole cluster of simulated nodes, in which namespaces end, garbage is
collected and Deployments have pods; 'namespace,garbage-collector' would be these two.

` + envtest.Keep + `=DIRECTORY leaves the cluster.db of each suite there, in a directory named after its package. See what a failed test did with
kuberow ripple, why, history and sql, and --data-dir.`,
		Example: `  KUBEBUILDER_ASSETS=$(kuberow envtest) go test ./...
  ` + envtest.Keep + `=/tmp/kept KUBEBUILDER_ASSETS=$(kuberow envtest) go test ./internal/controller
  kuberow why pod/web-1 --data-dir /tmp/kept/controller-1`,
		RunE: func(c *cobra.Command, _ []string) error {
			dir, err := envtest.Directory()
			if err == nil {
				fmt.Fprintln(c.OutOrStdout(), dir)
			}
			return err
		},
	}
}
