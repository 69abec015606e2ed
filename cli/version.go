package cli

import (
	"fmt"
	"runtime"

	"github.com/spf13/cobra"

	"kuberow/internal/base/screen"
	buildversion "kuberow/internal/base/version"
	"kuberow/server"
)

func version() *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version",
		Long: `Print the Kubernetes version that kuberow serves. In a terminal, a second line
names the build. kuberow --version always prints both.`,
		Args: NoArgs,
		Run: func(c *cobra.Command, _ []string) {
			fmt.Fprintln(c.OutOrStdout(), server.Version)
			if screen.Of(c.OutOrStdout()).Terminal { // scripts expect one line
				fmt.Fprintln(c.OutOrStdout(), describeBuild())
			}
		},
	}
}

func describeBuild() string {
	return fmt.Sprintf("build %s, %s, %s/%s", buildversion.String(), runtime.Version(), runtime.GOOS, runtime.GOARCH)
}
