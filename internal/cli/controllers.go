package cli

import (
	"github.com/spf13/cobra"

	"kuberow/internal/datadir"
)

// The commands that change something in a running server. They tell it through the file.

func controllersCommand() *cobra.Command {
	var dir string
	c := &cobra.Command{
		Use: "controllers", Short: "list the controllers of the running server, stop one, or let it go on",
		Long: `List the controllers of the running server, stop one, or let it go on. A cluster in which one part is missing shows what that part does:
without the scheduler pods wait for a node, without the kubelet they never start. One that goes on sees what it missed. A new start runs all.`,
		Example: "  kuberow controllers list\n  kuberow controllers stop scheduler\n  kuberow controllers start scheduler",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 0 {
				return Usage("controllers can list, stop NAME and start NAME, and got %q", args[0])
			}
			return nil
		},
		RunE: func(c *cobra.Command, _ []string) error {
			return datadir.Controllers(c.Context(), dir, c.OutOrStdout())
		},
	}
	serverDir(c.PersistentFlags(), &dir)
	c.AddCommand(&cobra.Command{
		Use: "list", Short: "say which controllers there are and whether they run, as without a word", Args: NoArgs, RunE: c.RunE,
	})
	for use, running := range map[string]bool{"stop": false, "start": true} {
		c.AddCommand(&cobra.Command{
			Use: use + " NAME", Short: use + " a controller, by its long or short name: deployment-controller, scheduler",
			Args: func(_ *cobra.Command, args []string) error {
				if len(args) != 1 {
					return Usage("%s wants the name of one controller; kuberow controllers list has them", use)
				}
				return nil
			},
			RunE: func(c *cobra.Command, args []string) error { return datadir.Switch(c.Context(), dir, args[0], running) },
		})
	}
	return c
}
