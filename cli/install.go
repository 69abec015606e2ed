package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"kuberow/cli/internal/gatewaycrds"
	"kuberow/internal/base/errno"
	"kuberow/server/datadir"
)

func installCommand() *cobra.Command {
	var dir string
	var printOnly bool
	c := &cobra.Command{
		Use: "install gateway-api", Short: "Add Gateway API's CRDs to a running cluster; installs nothing else",
		Long: `Create the CRDs of Gateway API's standard channel, or upgrade those that this command created.
The built-in controller then creates the GatewayClass kuberow, and serves its Gateways and HTTPRoutes.`,
		Example:   "  kuberow install gateway-api\n  kuberow kubectl get gatewayclass",
		ValidArgs: []string{"gateway-api"},
		Args: func(c *cobra.Command, args []string) error {
			if len(args) != 1 || args[0] != "gateway-api" {
				return misuse(c, "expected gateway-api, got %q", args)
			}
			return nil
		},
		RunE: func(c *cobra.Command, _ []string) error {
			if printOnly {
				_, err := fmt.Fprint(c.OutOrStdout(), gatewaycrds.Manifests)
				return err
			}
			client, err := clientOf(dir, gatewaycrds.Manager)
			if err == nil {
				err = gatewaycrds.Install(c.Context(), client, c.OutOrStdout())
			}
			if errno.ConnectionRefused(err) {
				return datadir.NotRunning(dir)
			} else if err == nil && !gatewaycrds.AwaitClass(c.Context(), client) {
				c.PrintErrln("kuberow: warning: there is no GatewayClass kuberow; the controller gateway-controller " +
					"does not run on real nodes, or if it is stopped or disabled")
			}
			return err
		},
	}
	serverDir(c.Flags(), &dir)
	c.Flags().BoolVar(&printOnly, "print", false, "Print the CRDs instead, for kubectl apply --server-side")
	return c
}
