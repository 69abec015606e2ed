package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"kuberow/internal/envtest"
)

func envtestCommand() *cobra.Command {
	return &cobra.Command{
		Use: "envtest", Short: "Print a KUBEBUILDER_ASSETS directory for running operator tests on kuberow",
		Args: NoArgs,
		Long: `Print a directory in which kube-apiserver, etcd and kubectl are links to kuberow. Test suites that use
controller-runtime's envtest run with it unchanged.

By default no controllers run, as with upstream envtest. ` + envtest.Controllers + `='*' runs a full cluster
with virtual nodes, so that namespaces terminate, garbage is collected and Deployments get pods. You can also list
controllers, such as 'namespace,garbage-collector'.

` + envtest.Keep + `=DIRECTORY saves each suite's cluster.db in a subdirectory named after its package. To debug a
failed test, pass that subdirectory as --data-dir to kuberow ripple, why, history or sql.`,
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
