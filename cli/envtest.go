package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"kuberow/golden/envtest"
)

func envtestCommand() *cobra.Command {
	var check suiteCheck
	c := &cobra.Command{
		Use:   "envtest [--oldest-version VERSION -- COMMAND]",
		Short: "Print a KUBEBUILDER_ASSETS directory for running operator tests on kuberow",
		Long: `Print a directory in which kube-apiserver, etcd and kubectl are links to kuberow. Test suites that use
controller-runtime's envtest run with it unchanged. It is also a KUBE_API_TEST_DIR for Java's kube-api-test.

By default no controllers run, as with upstream envtest. ` + envtest.Controllers + `='*' runs a full cluster
with virtual nodes, so that namespaces terminate, garbage is collected and Deployments get pods. You can also list
controllers, such as 'namespace,garbage-collector'.

` + envtest.Keep + `=DIRECTORY saves each suite's cluster.db in a subdirectory named after its package. To debug a
failed test, pass that subdirectory as --data-dir to kuberow ripple, why, history or sql.

With --oldest-version, run COMMAND with those two variables set, and report what its requests use that this version
of Kubernetes lacks. The exit status is that of a failed command, 1 for a finding, and 2 if nothing was checked.`,
		Example: `  KUBEBUILDER_ASSETS=$(kuberow envtest) go test ./...
  ` + envtest.Keep + `=/tmp/kept KUBEBUILDER_ASSETS=$(kuberow envtest) go test ./internal/controller
  kuberow envtest --oldest-version 1.32 -- go test ./...`,
		RunE: func(c *cobra.Command, args []string) error {
			if c.Flags().Changed("oldest-version") || c.Flags().Changed("ignore") || c.ArgsLenAtDash() >= 0 {
				return check.run(c, args)
			}
			if err := NoArgs(c, args); err != nil {
				return err
			}
			dir, err := envtest.Directory()
			if err == nil {
				fmt.Fprintln(c.OutOrStdout(), dir)
			}
			return err
		},
	}
	check.addFlags(c.Flags())
	return c
}
