package cli

import (
	"fmt"
	"os"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"

	"kuberow/internal/server"
	"kuberow/walkthrough/screen"
)

// build names the release or commit. The Makefile sets it.
var build string

func version() *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version",
		Long: `Print the Kubernetes version that kuberow serves. In a terminal, a second line
names the build. kuberow --version always prints both.`,
		Args: NoArgs,
		Run: func(c *cobra.Command, _ []string) {
			fmt.Fprintln(c.OutOrStdout(), server.Version)
			if screen.Of(os.Stdout).Terminal { // scripts expect one line
				fmt.Fprintln(c.OutOrStdout(), describeBuild())
			}
		},
	}
}

func describeBuild() string {
	return fmt.Sprintf("build %s, %s, %s/%s", buildName(), runtime.Version(), runtime.GOOS, runtime.GOARCH)
}

// buildName falls back to the module version, which go build and go install derive from the Git checkout.
func buildName() string {
	if build != "" {
		return build
	}
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Version != "" && info.Main.Version != "(devel)" {
		return info.Main.Version
	}
	return "unknown"
}
